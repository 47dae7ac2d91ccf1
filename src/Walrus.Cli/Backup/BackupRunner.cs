using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Backup;

/// <summary>
/// Backs up a running cluster. Consumer offsets are saved first, then each partition's offset range, then the records. This order ensures
/// that no saved consumer offset points past the saved records. Files of an interrupted backup are reused.
/// </summary>
internal sealed class BackupRunner(RetryingClient retrying, BackupStore store, ICopyProgress progress)
{
    /// <summary>
    /// The number of partitions that are copied concurrently: enough to keep a disk busy without slowing the cluster's other clients.
    /// </summary>
    private const int PartitionsAtOnce = 4;

    /// <summary>
    /// The size at which a backup starts a new file. A file is buffered in memory until complete, because its name includes its end offset.
    /// </summary>
    private const long FileBytesMax = 32 * 1024 * 1024;

    /// <summary>Creates a backup with the timestamp <paramref name="time"/>.</summary>
    /// <exception cref="ObjectStorage.ObjectStoreException">The store cannot be written.</exception>
    /// <exception cref="WalrusException">The cluster is unavailable or rejected a request.</exception>
    public async Task<BackupManifest> RunAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var positions = await PositionsAsync(cancellationToken);
        var cluster = await retrying.RetryAsync(client => client.SaveAsync(cancellationToken), cancellationToken);
        var topics = new Dictionary<string, Extent>(StringComparer.Ordinal);
        foreach (var topic in cluster.Topics)
        {
            if (await ExtentOfAsync(topic, cancellationToken) is { } extent)
            {
                topics.Add(topic.Name, extent);
            }
        }

        progress.Expect(topics.Values.Sum(topic => topic.Missing));
        var copied = new List<BackupTopic>();
        foreach (var topic in topics.Values)
        {
            if (await CopyAsync(topic, cancellationToken) is { } whole)
            {
                copied.Add(whole);
            }
        }

        var kept = copied.ToDictionary(topic => topic.Saved.Id);
        var manifest = new BackupManifest(
            BackupManifest.CurrentVersion,
            time,
            cluster with { Topics = [] },
            new PositionsDocument(
                [.. positions.Cursors.Where(item => kept.ContainsKey(item.Id))],
                [.. positions.Groups.Where(item => kept.ContainsKey(item.Id))],
                [.. positions.KafkaGroups.Where(item => kept.ContainsKey(item.Id))]),
            copied)
        {
            // Copy the schema registry after the records, so that the backup includes every schema that its records refer to.
            Registry = cluster.Level < 2
                ? null
                : await retrying.RetryAsync(client => RegistryTransfer.ReadAsync(client, cancellationToken), cancellationToken),
        };
        await store.SaveAsync(manifest, cancellationToken);
        return manifest;
    }

    private async Task<PositionsDocument> PositionsAsync(CancellationToken cancellationToken)
    {
        var cursors = new List<SavedCursorDocument>();
        var groups = new List<SavedGroupDocument>();
        var commits = new List<SavedCommitDocument>();
        var shares = (await retrying.RetryAsync(client => client.SaveAsync(cancellationToken), cancellationToken)).Shares;
        for (var share = 0; share < shares; share++)
        {
            var number = share;
            var some = await retrying.RetryAsync(client => client.SavePositionsAsync(number, cancellationToken), cancellationToken);
            cursors.AddRange(some.Cursors);
            groups.AddRange(some.Groups);
            commits.AddRange(some.KafkaGroups);
        }

        return new PositionsDocument(cursors, groups, commits);
    }

    /// <summary>Returns a topic's offset ranges and backup plans, or null if it was deleted.</summary>
    private async Task<Extent?> ExtentOfAsync(SavedTopicDocument topic, CancellationToken cancellationToken)
    {
        try
        {
            var state = await retrying.RetryAsync(client => client.KnownStateAsync(topic.Name, cancellationToken), cancellationToken);
            var description = await retrying.RetryAsync(client => client.DescribeAsync(topic.Name, cancellationToken), cancellationToken);
            if (state.Id.Value != topic.Id || description.Id != topic.Id)
            {
                return null; // The topic was recreated. The next backup will include it.
            }

            var there = (await store.FilesOfAsync(topic.Uuid, cancellationToken)).ToLookup(file => file.Partition, file => file.Run);
            return new Extent(
                topic,
                [
                    .. state.Partitions.Zip(
                        description.Partitions,
                        (partition, chain) => PartitionExtent.Of(partition, chain, [.. there[partition.Partition]])),
                ]);
        }
        catch (UnknownTopicException)
        {
            return null;
        }
    }

    private async Task<BackupTopic?> CopyAsync(Extent topic, CancellationToken cancellationToken)
    {
        var partitions = new BackupPartition[topic.Partitions.Count];
        try
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = PartitionsAtOnce, CancellationToken = cancellationToken };
            await Parallel.ForAsync(
                0,
                partitions.Length,
                options,
                async (number, token) => partitions[number] = await CopyAsync(topic.Saved, topic.Partitions[number], token));
            return new BackupTopic(topic.Saved, partitions);
        }
        catch (UnknownTopicException)
        {
            return null;
        }
    }

    private async Task<BackupPartition> CopyAsync(SavedTopicDocument topic, PartitionExtent partition, CancellationToken cancellationToken)
    {
        var runs = new List<BackupRun>(partition.Plan.Kept);
        var (start, end) = (partition.Start, partition.End);
        foreach (var missing in partition.Plan.Missing)
        {
            var at = Math.Max(missing.First, start);
            while (at < Math.Min(missing.Segment.End, end))
            {
                var place =
                    new Place(topic, partition.Number, missing.Segment, partition.BaseOf(missing.Segment), at, partition.HasTransactions);
                var step = await retrying.RetryAsync(client => StepAsync(client, place, cancellationToken), cancellationToken);
                if (step.Compacted is { } compacted)
                {
                    // Compaction replaced the segment during the copy. Restart the partition, because the files copied so far could hold
                    // values whose tombstones compaction has now removed.
                    return await CopyAsync(topic, compacted, cancellationToken);
                }

                if (step.Run is { } run)
                {
                    runs.Add(run);
                    at = run.End;
                }
                else if (step.Start > at)
                {
                    at = start = step.Start;
                }
                else
                {
                    end = at;
                }
            }
        }

        BackupRun[] ordered = [.. runs.Where(run => run.End > start).OrderBy(run => run.First).ThenBy(run => run.Segment)];
        var whole = new BackupPartition(partition.Number, start, Math.Max(end, ordered is [.., var last] ? last.End : start), ordered);
        return whole.FirstMissing is not { } gap ? whole
            : throw new BackupException(
                $"partition {partition.Number} of topic '{topic.Name}' changed at offset {gap} while it was copied: run the backup again; "
                    + $"earlier backups are unchanged");
    }

    /// <summary>
    /// Copies the next backup file. If the expected record is missing, checks whether retention, compaction or truncation after a failover
    /// removed it. If not, the node is lagging, and this method throws a retriable exception.
    /// </summary>
    private async Task<Step> StepAsync(WalrusClient client, Place place, CancellationToken cancellationToken)
    {
        if (await CopyAsync(place, cancellationToken) is { } run)
        {
            return new Step(run, Start: 0);
        }

        var state = (await client.KnownStateAsync(place.Topic.Name, cancellationToken)).Partitions[place.Partition];
        var described = (await client.DescribeAsync(place.Topic.Name, cancellationToken)).Partitions[place.Partition];
        var (start, segments) = (state.StartOffset, described.Segments);
        if (described.Compaction?.LastPass?.Segment > place.Segment.Number)
        {
            var files = await store.FilesOfAsync(place.Topic.Uuid, cancellationToken);
            BackupRun[] there = [.. files.Where(file => file.Partition == place.Partition).Select(file => file.Run)];
            return new Step(Run: null, start) { Compacted = PartitionExtent.Of(state, described, there) };
        }

        return start > place.First || segments.Any(next => next.Segment > place.Segment.Number && next.Base <= place.First)
            ? new Step(Run: null, start)
            : throw new RequestTimeoutException(
                $"Backup failed: partition {place.Partition} of topic {place.Topic.Name} returned no entry at offset {place.First}, "
                    + $"which is before its end offset. Run the backup again.",
                isOutcomeUnknown: false);
    }

    /// <summary>Copies entries into a new file. Returns null if the start position has no entry.</summary>
    private async Task<BackupRun?> CopyAsync(Place place, CancellationToken cancellationToken)
    {
        var segment = new PortableSegment(
            place.Topic.Uuid,
            new PartitionNumber(place.Partition),
            new SegmentNumber(place.Segment.Number),
            new SegmentEpoch(place.Segment.Epoch),
            new Offset(place.First));
        var builder = new PortableSegmentBuilder(segment);
        var header = new byte[PortableSegment.HeaderBytes];
        segment.Write(header);
        List<ReadOnlyMemory<byte>> file = [header];
        var coming = ReadAsync(place, place.First, cancellationToken);
        while (await coming is { } batches)
        {
            var before = builder.End;
            if (!builder.TryAdd(batches.Span))
            {
                throw new ProtocolViolationException(
                    $"The broker's entries of topic {place.Topic.Name} after offset {before} are corrupt.");
            }

            var isOver = builder.End.Value >= place.Segment.End || builder.BatchBytes >= FileBytesMax;
            coming = isOver ? Task.FromResult<ReadOnlyMemory<byte>?>(null) : ReadAsync(place, builder.End.Value, cancellationToken);
            file.Add(batches);
            progress.Add(builder.End - before, batches.Length);
        }

        if (builder.Entries == 0)
        {
            return null;
        }

        file.Add(builder.Complete());
        await store.Objects.PutAsync(BackupStore.KeyOf(segment, builder.End), file.ToAsyncEnumerable(), cancellationToken);
        return new BackupRun(
            place.Segment.Number, place.Segment.Epoch, place.First, builder.End.Value, file.Sum(static part => part.Length));
    }

    private async Task<ReadOnlyMemory<byte>?> ReadAsync(Place place, long offset, CancellationToken cancellationToken)
    {
        try
        {
            var request = new BlockRequest(
                new TopicName(place.Topic.Name),
                new TopicId(place.Topic.Id),
                place.Partition,
                new SegmentNumber(place.Segment.Number),
                offset - place.Base,
                Limits.SegmentPieceBytesMax,
                place.HasTransactions);
            return await retrying.RetryAsync(client => client.ReadBatchesAsync(request, cancellationToken), cancellationToken);
        }
        catch (ServerErrorException gone) when (gone.Code == ServerErrorCode.UnknownSegment)
        {
            return null;
        }
    }

    private sealed record Place(
        SavedTopicDocument Topic, int Partition, WantedSegment Segment, long Base, long First, bool HasTransactions);

    /// <summary>The result of one copy step: the new backup file, or null and the current log start offset if nothing was copied.</summary>
    private sealed record Step(BackupRun? Run, long Start)
    {
        /// <summary>The partition's new offset range and copy plan if compaction has replaced the segment; otherwise null.</summary>
        public PartitionExtent? Compacted { get; init; }
    }

    /// <summary>A topic to back up, with the offset range and copy plan of each partition.</summary>
    private sealed record Extent(SavedTopicDocument Saved, IReadOnlyList<PartitionExtent> Partitions)
    {
        public long Missing => Partitions.Sum(partition => partition.Plan.Missing.Sum(run => run.Segment.End - run.First));
    }

    /// <summary>A partition to back up: its offset range, its segments and the plan of what to copy.</summary>
    private sealed record PartitionExtent(
        int Number, long Start, long End, IReadOnlyList<DescribedSegmentDocument> Segments, BackupPlan Plan)
    {
        public bool HasTransactions { get; private init; }

        public static PartitionExtent Of(
            PartitionState partition, DescribedPartitionDocument described, IReadOnlyCollection<BackupRun> there)
        {
            var segments = described.Segments;

            // Compaction may have run between the STATE and DESCRIBE requests, and removed records whose newer values lie past the end
            // offset that STATE returned. Extend the backup to the end of the compacted range, so that it includes those newer values.
            var end = partition.StableOffset is { } stable
                ? Math.Max(stable, described.Compaction?.CleanEnd ?? 0)
                : Math.Max(partition.EndOffset!.Value, segments[^1].Base);

            // A segment ends where the next begins. Entries after the recorded end are left for the next backup.
            var wanted = segments.Select((segment, index) => new WantedSegment(
                segment.Segment,
                segment.Epoch,
                Math.Max(segment.Base, partition.StartOffset),
                Math.Min(index + 1 < segments.Count ? segments[index + 1].Base : end, end)));
            return new PartitionExtent(partition.Partition, partition.StartOffset, end, segments, BackupPlan.Of(wanted, there))
            {
                HasTransactions = partition.StableOffset is not null,
            };
        }

        public long BaseOf(WantedSegment segment) => Segments.First(item => item.Segment == segment.Number).Base;
    }
}
