using System.Buffers;
using Walrus.Client;
using Walrus.ObjectStorage;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>
/// Appends one partition of a backup to a topic, as an idempotent producer, and checks that every record gets its original offset.
/// <paramref name="maySkip"/> allows offset gaps between batches, which requires format level 2.
/// </summary>
internal sealed class PartitionRestore(IObjectStore store, BackupTopic topic, BackupPartition partition, TopicName target, bool maySkip)
{
    private const int BatchBytes = 512 * 1024;

    /// <summary>
    /// The start offset with which the new partition must be created. This is normally the backup's log start offset. If no record has that
    /// offset and gaps between batches are not allowed, it is one lower: the first batch then begins with a placeholder record and contains
    /// the gap.
    /// </summary>
    public long FirstOffset { get; private set; } = partition.Start;

    /// <summary>Null below format level 4, where a node may serve the restore's codec to a consumer that cannot read it.</summary>
    public BatchCompressor? Compressor { get; init; }

    /// <summary>Determines <see cref="FirstOffset"/>. Must precede all other calls.</summary>
    /// <exception cref="BackupException">The first file is corrupt.</exception>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var startsInGap = !maySkip && partition.Start > 0 && (await ReadAsync(partition.Start, cancellationToken)
            .SelectMany(static batch => batch.Records)
            .FirstOrDefaultAsync(record => record.Offset.Value >= partition.Start, cancellationToken)).Offset.Value > partition.Start;
        FirstOffset = partition.Start - (startsInGap ? 1 : 0);
    }

    /// <summary>
    /// True if an interrupted restore could have left the partition in this state. A higher start offset is accepted for a fully restored
    /// partition, because retention may have deleted its oldest records.
    /// </summary>
    public bool CanResume(PartitionState state) => state.StartOffset == FirstOffset
        ? state.EndOffset <= partition.End
        : state.StartOffset > FirstOffset && state.EndOffset == partition.End;

    /// <summary>Checks that the partition's first and last record are those of the backup.</summary>
    /// <exception cref="BackupException">The partition has other records.</exception>
    public async Task CheckRestoredAsync(RetryingClient cluster, TopicState present, CancellationToken cancellationToken)
    {
        var (state, sample) = (present.Partitions[partition.Partition], new RecordSample(cluster, store, topic.Saved.Uuid));
        var start = Math.Max(state.StartOffset, partition.Start);
        foreach (var from in state.EndOffset > start ? new[] { start, state.EndOffset.Value - 1 } : [])
        {
            if (await sample.FindMismatchAsync(partition with { Start = from }, target, present.Id, cancellationToken) is { } offset)
            {
                throw new BackupException(
                    $"partition {partition.Partition} of topic '{target}' has another record at offset {offset} than the backup, so "
                        + $"--resume cannot continue it: use --as NAME, or run `topics delete {target}`; nothing was changed");
            }
        }
    }

    /// <summary>
    /// Appends the backup's records from offset <paramref name="logEnd"/> on. Null appends all records. With the topic's
    /// <paramref name="id"/>, which requires format level 3, the broker rejects a batch that would get other offsets.
    /// </summary>
    public async Task RunAsync(
        RetryingClient cluster, long? logEnd, TopicId? id, ICopyProgress progress, CancellationToken cancellationToken)
    {
        var from = logEnd ?? FirstOffset;
        progress.Add(partition.CountRecordsBefore(from), 0);
        var grant = await cluster.RetryAsync(client => client.NewProducerAsync(cancellationToken), cancellationToken);
        var batches = new BatchRegrouper(from, partition.End, new ProducerStamp(grant.Id, grant.Epoch, SequenceNumber.First), BatchBytes)
        {
            NeedsPlaceholder = from < partition.Start,
            MaySkip = maySkip,
        };
        await foreach (var (batch, _) in ReadAsync(from, cancellationToken))
        {
            if (!batches.TryAdd(batch.Span))
            {
                throw GapError();
            }

            await SendAsync(ProducerLimits.BatchesInFlightMax);
        }

        if (!batches.TryFinish())
        {
            throw GapError();
        }

        await SendAsync(1);
        if (FirstOffset < partition.Start)
        {
            await cluster.RetryAsync(client => DeletePlaceholderAsync(client, cancellationToken), cancellationToken);
        }

        async Task SendAsync(int countMin)
        {
            while (batches.Completed.Count >= countMin)
            {
                await cluster.RetryAsync(
                    client => AppendAsync(client, id, batches.Completed, progress, cancellationToken), cancellationToken);
            }
        }
    }

    private BackupException GapError() => new(
        $"partition {partition.Partition} of topic '{topic.Saved.Name}' has an offset gap that cannot be restored: "
        + (maySkip ? "use the walrus-cli that wrote the backup" : "raise the cluster to format level 2 with `cluster level 2`"));

    private IAsyncEnumerable<(ReadOnlyMemory<byte> Bytes, IReadOnlyList<BatchRecord> Records)> ReadAsync(
        long offset, CancellationToken cancellationToken) =>
        SegmentFile.ReadRecordsAsync(store, topic.Saved.Uuid, partition, offset, cancellationToken);

    /// <summary>
    /// Sends as many queued batches as a producer may have in flight. Unacknowledged batches stay in the queue, so a retry sends them
    /// again.
    /// </summary>
    private async Task AppendAsync(
        WalrusClient client, TopicId? id, Queue<RegroupedBatch> queue, ICopyProgress progress, CancellationToken cancellationToken)
    {
        var inFlight = queue.Take(ProducerLimits.BatchesInFlightMax).Select(batch =>
        {
            var frame = new ArrayBufferWriter<byte>();
            if (id is { } known)
            {
                var condition = new AppendCondition(known, new Offset(batch.First - batch.Skipped), IsMirrored: false);
                var bytes = Compressor is null ? batch.Bytes : Compressor.Compress(batch.Bytes, new byte[batch.Bytes.Length]);
                RequestWriter.WriteAppendAt(frame, target, partition.Partition, condition, bytes);
            }
            else
            {
                RequestWriter.WriteAppend(frame, target, partition.Partition, batch.Bytes);
            }

            return client.AppendAsync(target, frame.WrittenMemory, cancellationToken);
        }).ToArray();
        await ((Task)Task.WhenAll(inFlight)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var append in inFlight)
        {
            if (append.Exception?.InnerException is ServerErrorException { Code: ServerErrorCode.ConditionFailed })
            {
                throw new BackupException(
                    $"topic '{target}' changed before offset {queue.Peek().First} was restored: stop other producers of this topic, "
                    + $"then delete the topic and restore it again");
            }

            var stored = await append;
            var batch = queue.Dequeue();
            if (stored.Offset != batch.First)
            {
                throw new BackupException(
                    $"the record with offset {batch.First} of topic '{target}' was restored at offset {stored.Offset}: stop other "
                    + $"producers of this topic, then delete the topic and restore it again");
            }

            progress.Add(Math.Min(batch.Count, batch.End - partition.Start), batch.Bytes.Length);
        }
    }

    private async Task DeletePlaceholderAsync(WalrusClient client, CancellationToken cancellationToken)
    {
        var segments = (await client.DescribeAsync(target.Value, cancellationToken)).Partitions[partition.Partition].Segments;
        if (segments.LastOrDefault(segment => segment.Base == FirstOffset) is { } first)
        {
            await client.TrimAsync(target, partition.Partition, first.Segment, index: 1, cancellationToken);
        }
    }
}
