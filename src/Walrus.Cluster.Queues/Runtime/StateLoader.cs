using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Rebuilds coordinator state from an internal partition, and writes it as a snapshot at the start of a new segment. Fails if anything is
/// unreadable, so that a coordinator never starts with partial state.
/// </summary>
internal sealed class StateLoader<TState>(IPartitionReader reader, IClusterView view, Func<bool, TState> newState)
    where TState : class, IPartitionState
{
    /// <summary>An upper bound for what the log stores with each record.</summary>
    private const int RecordOverheadBytes = 128;

    /// <summary>
    /// Replays the latest complete snapshot before <paramref name="segment"/>, and all later records. Starts from an empty state if there
    /// are no earlier segments, for example because an operator has trimmed them.
    /// </summary>
    /// <exception cref="IOException">Part of the log is currently unreadable.</exception>
    public async Task<TState> ReadAsync(PartitionMetadata metadata, OwnedSegment segment, CancellationToken cancellationToken)
    {
        List<SegmentMetadata> before = [.. metadata.Segments.Where(item => item.Number.Value < segment.Number.Value)];
        TState state = newState(before.Count == 0);
        int next = before.Count;
        while (next > 0 && !state.IsWhole)
        {
            SegmentMetadata start = before[--next];
            state = newState(start.Number == SegmentNumber.First);
            await ReplayAsync(state, segment.Partition, start, cancellationToken);
        }

        for (int i = next + 1; i < before.Count; i++)
        {
            await ReplayAsync(state, segment.Partition, before[i], cancellationToken);
        }

        // An earlier coordinator on this node may already have written to this segment.
        if (segment.WasWritten)
        {
            Offset acknowledged = segment.AcknowledgedEnd;
            Offset reached = await ReplayAsync(
                state,
                new SegmentId(segment.Partition, segment.Number),
                segment.Base,
                new Offset(Offset.NumberMax),
                cancellationToken);
            if (reached < acknowledged)
            {
                throw new IOException(
                    $"segment {segment.Number} was acknowledged up to offset {acknowledged}, but could only be read up to {reached}");
            }
        }

        return state.IsWhole
            ? state
            : throw new IOException("the consumer groups cannot be loaded: the offsets topic has no complete snapshot of them");
    }

    /// <summary>Writes a snapshot of the state, omitting deleted topics, and waits until it is acknowledged.</summary>
    /// <exception cref="IOException">The snapshot is incomplete, so the coordinator must not start.</exception>
    public async Task WriteAsync(TState state, OwnedSegment segment, long snapshot, CancellationToken cancellationToken)
    {
        state.RemoveDeletedTopics(view.State);
        segment.Snapshot = default;
        Queue<Task<AppendOutcome>> appends = [];
        using IEnumerator<byte[]> records = state.Snapshot(segment.Number, snapshot).GetEnumerator();
        for (bool hasMore = records.MoveNext(); hasMore;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            byte[] record = records.Current;
            hasMore = records.MoveNext();

            // Send a large record only after the earlier appends have finished. While a new segment's log is still being created, its
            // leader buffers only a limited number of bytes.
            bool isLarge = record.Length > OpeningQueue.ReplicationOpeningBytesMax / CoordinatorLimits.CursorSnapshotPiecesInFlight;
            bool couldHideGap = !hasMore && !state.DetectsSnapshotGaps;
            await DrainToAsync(couldHideGap || isLarge ? 0 : CoordinatorLimits.CursorSnapshotPiecesInFlight - 1);
            segment.Snapshot = (segment.Snapshot.Entries + 1, segment.Snapshot.Bytes + record.Length + RecordOverheadBytes);
            appends.Enqueue(segment.AppendAsync(record).AsTask());
        }

        await DrainToAsync(0);

        async Task DrainToAsync(int inFlight)
        {
            while (appends.Count > inFlight)
            {
                Acknowledge(segment, await appends.Dequeue().WaitAsync(cancellationToken));
            }
        }
    }

    private static void Acknowledge(OwnedSegment segment, in AppendOutcome outcome)
    {
        if (!segment.TryAcknowledge(outcome))
        {
            throw new IOException(outcome.Status == AppendStatus.Acknowledged
                ? "the segment rolled over while the coordinator's state snapshot was being written"
                : $"the snapshot was not acknowledged: {outcome.Failure?.Message ?? outcome.Status.ToString()}");
        }
    }

    private async Task ReplayAsync(TState state, PartitionId partition, SegmentMetadata segment, CancellationToken cancellationToken)
    {
        Offset end = segment.SealedEnd ?? throw new IOException($"segment {segment.Number} is not sealed");
        Offset reached = await ReplayAsync(state, new SegmentId(partition, segment.Number), segment.Base, end, cancellationToken);
        if (reached != end)
        {
            throw new IOException($"segment {segment.Number} ends at offset {end}, but could only be read up to {reached}");
        }
    }

    /// <summary>Replays a range and returns the offset reached.</summary>
    private async Task<Offset> ReplayAsync(TState state, SegmentId segment, Offset from, Offset end, CancellationToken cancellationToken)
    {
        while (from < end && await ReadAsync(segment, from, cancellationToken) is { Status: not PartitionReadStatus.AtEnd } read)
        {
            if (read.Status != PartitionReadStatus.Entries)
            {
                throw new IOException($"segment {segment.Number} cannot be read at offset {from}: {read.Reason ?? read.Status.ToString()}");
            }

            foreach (Entry entry in read.Entries)
            {
                if (entry.Offset != from || !state.TryApply(segment.Number, entry.Value))
                {
                    throw new IOException(
                        $"segment {segment.Number} of the offsets topic has a corrupt consumer group record at offset {from}");
                }

                from = from.Next;
            }
        }

        return from;
    }

    private async Task<PartitionRead> ReadAsync(SegmentId segment, Offset from, CancellationToken cancellationToken)
    {
        try
        {
            return await reader.ReadSegmentAsync(segment, from, PartitionReader.CursorLoadReadBytes, cancellationToken);
        }
        catch (StorageException e)
        {
            return new PartitionRead(PartitionReadStatus.Unavailable, [], default, e.Message);
        }
    }
}
