using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>Copies one partition's part of a cut into backup files.</summary>
internal sealed class PartitionBackup(BackupContext context, SavedTopicDocument topic, int number, PartitionLayout layout)
{
    /// <summary>
    /// The size at which a backup starts a new file. A file is buffered in memory until complete, because its name includes its end offset.
    /// </summary>
    private const long FileBytesMax = 32 * 1024 * 1024;

    private readonly PartitionCutDocument _cut = context.Cut.Topics[topic.Id][number];
    private PartitionLayout _layout = layout;

    /// <summary>The offset from which a failover removed records of the cut, or null.</summary>
    private long? _truncatedAt;

    public bool IsCompacted => _layout.Described.Compaction is not null;

    /// <summary>The number of offsets that no existing file covers.</summary>
    public long Missing => BackupPlan.Of(Wanted, _layout.Files).Missing.Sum(static run => run.Segment.End - run.First);

    /// <summary>After <see cref="RunAsync"/>: why the copy does not match the cut, or null if it does.</summary>
    public string? Conflict =>
        _truncatedAt is { } offset ? $"{Name} was truncated at offset {offset} during the backup"
        : _layout.CompactedEnd > _cut.Stable ? $"{Name} was compacted with newer records during the backup"
        : context.Cut.HasUnreadBelow(topic.Id, number, _layout.Start) ? $"{Deletion}, which is past a saved consumer offset"
        : topic.IsSchedule && Deletion is not null ? $"{Deletion}, and those records may have been pending"
        : null;

    /// <summary>After <see cref="RunAsync"/>: describes the records of the cut that were deleted before they were copied, if any.</summary>
    public string? Deletion =>
        Math.Min(_layout.Start, _cut.End) > _cut.Start ? $"{Name} was deleted up to offset {_layout.Start} during the backup" : null;

    private string Name => $"partition {number} of topic '{topic.Name}'";

    private PartitionCutDocument Range =>
        _layout.Adjust(_truncatedAt is { } end ? _cut with { Stable = Math.Min(_cut.Stable, end), End = end } : _cut);

    private IEnumerable<WantedSegment> Wanted => WantedSegment.Of(context.Cut.Cluster.ClusterId, Range, _layout.Described.Segments);

    /// <summary>Copies the missing ranges, and plans again whenever the segments change.</summary>
    /// <exception cref="UnknownTopicException">The topic was deleted.</exception>
    public async Task<BackupPartition> RunAsync(CancellationToken cancellationToken)
    {
        List<BackupRun>? runs;
        do
        {
            runs = await TryCopyAsync(cancellationToken);
        }
        while (runs is null);

        var copied = new BackupPartition(number, Range.Start, Range.End, [.. runs.OrderBy(static run => (run.First, run.Segment))]);
        return copied.FirstMissing is not { } gap ? copied : throw new BackupException(
            $"{Name} changed at offset {gap} while it was copied: run the backup again; earlier backups are unchanged");
    }

    /// <summary>Returns the files of the whole range, or null if the layout has changed.</summary>
    private async Task<List<BackupRun>?> TryCopyAsync(CancellationToken cancellationToken)
    {
        var plan = BackupPlan.Of(Wanted, _layout.Files);
        await CheckReuseAsync(plan, cancellationToken);
        if (await TryScanAsync(cancellationToken) is not { } filter)
        {
            return null;
        }

        var runs = new List<BackupRun>(plan.Retained);
        foreach (var missing in plan.Missing)
        {
            for (var at = missing.First; at < missing.Segment.End; at = runs[^1].End)
            {
                if (await TryWriteFileAsync(missing.Segment, at, filter, cancellationToken) is not { } run)
                {
                    return null;
                }

                runs.Add(run);
            }
        }

        return runs;
    }

    /// <summary>A cluster that was reset to a disk snapshot keeps its ID, and gives its offsets to other records.</summary>
    private async Task CheckReuseAsync(BackupPlan plan, CancellationToken cancellationToken)
    {
        var (start, stable, _) = Range;
        if (plan.Retained.LastOrDefault(run => run.End <= stable) is not { } newest)
        {
            return;
        }

        var saved = new BackupPartition(number, Math.Max(newest.First, start), newest.End, [newest]);
        var sample = new RecordSample(context.Retrying, context.Store.Objects, topic.Uuid);
        if (await sample.FindMismatchAsync(saved, new TopicName(topic.Name), new TopicId(topic.Id), cancellationToken) is { } offset)
        {
            throw new BackupException(
                $"{context.Store.Location} holds another record at offset {offset} of {Name} than the cluster, as after a reset to a disk "
                    + $"snapshot: back up to a new location; earlier backups are unchanged");
        }
    }

    /// <summary>Finds the transactions above the last stable offset. Returns null if the layout has changed.</summary>
    private async Task<CutFilter?> TryScanAsync(CancellationToken cancellationToken)
    {
        var filter = new CutFilter(Range.End);
        foreach (var segment in Wanted.Where(static segment => !segment.IsStable))
        {
            for (var at = segment.First; at < segment.End;)
            {
                if (await TryReadAsync(segment, at, cancellationToken) is not { } batches)
                {
                    return null;
                }

                batches.ForEach(batch => filter.Scan(batch.Bytes.Span));
                at = batches[^1].End;
            }
        }

        return filter;
    }

    /// <summary>Copies records from <paramref name="first"/> on into one file. Returns null if the layout has changed.</summary>
    private async Task<BackupRun?> TryWriteFileAsync(
        WantedSegment wanted, long first, CutFilter filter, CancellationToken cancellationToken)
    {
        var run = new BackupRun(wanted.Number, wanted.Epoch, first, End: first, Bytes: 0);
        var segment = run.Of(topic.Uuid, number);
        var builder = new PortableSegmentBuilder(segment);
        var header = new byte[PortableSegment.HeaderBytes];
        segment.Write(header);
        List<ReadOnlyMemory<byte>> file = [header];
        var end = first;
        while (end < wanted.End && builder.BatchBytes < FileBytesMax)
        {
            if (await TryReadAsync(wanted, end, cancellationToken) is not { } batches)
            {
                return null;
            }

            var kept = ReadBatch.Join(batches.FindAll(one => one.First < wanted.End && (wanted.IsStable || filter.Keeps(one.Bytes.Span))));
            Add(kept);
            var reached = Math.Min(batches[^1].End, wanted.End);
            context.Progress.Add(reached - end, kept.Length);
            end = reached;
        }

        if (builder.End.Value < end)
        {
            Add(RecordBatchWriter.Placeholder(end - 1));
        }

        file.Add(builder.Complete());
        run = run with { End = builder.End.Value, Bytes = file.Sum(static part => part.Length), Records = builder.Entries };
        await context.Store.PutAsync(topic.Uuid, number, run, file, cancellationToken);
        return run;

        void Add(ReadOnlyMemory<byte> batches) => file.Add(builder.TryAdd(batches.Span) ? batches : throw Corrupt(builder.End.Value));
    }

    /// <summary>
    /// Reads at least one batch. If retention, compaction or a failover has removed the offset from its segment, updates the layout and
    /// returns null.
    /// </summary>
    private async Task<List<ReadBatch>?> TryReadAsync(WantedSegment segment, long offset, CancellationToken cancellationToken)
    {
        await context.Lease.RenewAsync(cancellationToken);
        var request = new BlockRequest(
            new TopicName(topic.Name), new TopicId(topic.Id), number, new SegmentNumber(segment.Number), offset - segment.Base,
            PortableSegment.PieceBytesMax, SkipsHidden: true) { ReadsUncommitted = !segment.IsStable, ReadsRetries = context.HasRetries };
        return await context.Retrying.RetryAsync(ReadAsync, cancellationToken);

        async Task<List<ReadBatch>?> ReadAsync(WalrusClient client)
        {
            if (await ReadBatch.FetchAsync(client, request, cancellationToken) is { } bytes)
            {
                return ReadBatch.TrySplit(bytes) is [.., var last] batches && last.End > offset ? batches : throw Corrupt(offset);
            }

            var current = (await PartitionLayout.ReadAsync(context, topic, cancellationToken))[number];
            if (current.Has(segment.Number, offset))
            {
                // The node lags behind the leader.
                throw new RequestTimeoutException(
                    $"Backup failed: {Name} returned no record at offset {offset}, which is before its end offset. Run the backup again.",
                    isOutcomeUnknown: false);
            }

            _layout = current;
            if (offset >= Math.Max(current.Start, current.CompactedEnd))
            {
                _truncatedAt = Math.Min(offset, _cut.End);
            }

            return null;
        }
    }

    private ProtocolViolationException Corrupt(long offset) => new($"The broker's records of {Name} after offset {offset} are corrupt.");
}
