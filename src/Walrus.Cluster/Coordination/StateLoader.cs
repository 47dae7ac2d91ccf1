using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Finds out the state of a partition of an internal topic from what was acknowledged before, and writes that as the beginning of a new segment. What cannot be
/// read is a reason to wait: an owner never begins with less than all.
/// </summary>
/// <param name="reader">Reads the partition.</param>
/// <param name="view">Which topics there are.</param>
/// <param name="newState">A state that is whole when it begins with the partition's first record.</param>
internal sealed class StateLoader<TState>(IPartitionReader reader, IClusterView view, Func<bool, TState> newState)
    where TState : class, IPartitionState
{
    /// <summary>
    /// Reads the newest whole snapshot before <paramref name="segment"/>, and everything after it. Where nothing is before it there is nothing to know: it is
    /// the first, or an owner has its snapshot in this very segment, or an operator has given up what was lost (TRIM).
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="IOException">Something cannot be read, at least not now.</exception>
    public async Task<TState> ReadAsync(PartitionMetadata chain, OwnedSegment segment, CancellationToken cancellationToken)
    {
        List<SegmentMetadata> before = [.. chain.Segments.Where(item => item.Number.Value < segment.Number.Value)];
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

        // An earlier owner of this very life may have got some way in this segment.
        if (segment.WasWritten)
        {
            Offset acknowledged = segment.AcknowledgedEnd;
            Offset reached = await ReplayAsync(state, new SegmentId(segment.Partition, segment.Number), segment.Base, new Offset(Limits.MetadataNumberMax), cancellationToken);
            if (reached < acknowledged)
            {
                throw new IOException($"segment {segment.Number} was acknowledged up to {acknowledged}, but could only be read up to {reached}");
            }
        }

        return state.IsWhole ? state : throw new IOException("no complete snapshot is left");
    }

    /// <summary>Writes all that belongs to topics that are still there as a snapshot, and waits until it is acknowledged.</summary>
    /// <exception cref="IOException">The snapshot is not whole: nothing may be served.</exception>
    public async Task WriteAsync(TState state, OwnedSegment segment, long snapshot, CancellationToken cancellationToken)
    {
        state.ForgetGone(view.State);
        Queue<Task<AppendOutcome>> appends = [];
        using IEnumerator<byte[]> records = state.Snapshot(segment.Number, snapshot).GetEnumerator();
        for (bool hasMore = records.MoveNext(); hasMore;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            byte[] record = records.Current;
            hasMore = records.MoveNext();

            // A large record waits for those before it: a segment that is still opening buffers only a limited number of bytes.
            bool isLarge = record.Length > Limits.ReplicationOpeningBytesMax / Limits.CursorSnapshotPiecesInFlight;
            bool couldHideGap = !hasMore && !state.DetectsSnapshotGaps;
            await DrainToAsync(couldHideGap || isLarge ? 0 : Limits.CursorSnapshotPiecesInFlight - 1);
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
            throw new IOException(outcome.Fate == AppendFate.Acknowledged
                ? "the snapshot went to another segment"
                : $"the snapshot was not acknowledged: {outcome.Failure?.Message ?? outcome.Fate.ToString()}");
        }
    }

    private async Task ReplayAsync(TState state, PartitionId partition, SegmentMetadata segment, CancellationToken cancellationToken)
    {
        Offset end = segment.SealedEnd ?? throw new IOException($"segment {segment.Number} is not sealed");
        Offset reached = await ReplayAsync(state, new SegmentId(partition, segment.Number), segment.Base, end, cancellationToken);
        if (reached != end)
        {
            throw new IOException($"segment {segment.Number} ends at {end}, but could only be read up to {reached}");
        }
    }

    /// <summary>Returns how far it came.</summary>
    private async Task<Offset> ReplayAsync(TState state, SegmentId segment, Offset from, Offset end, CancellationToken cancellationToken)
    {
        while (from < end && await ReadAsync(segment, from, cancellationToken) is { Fate: not ReadFate.AtEnd } read)
        {
            if (read.Fate != ReadFate.Entries)
            {
                throw new IOException($"segment {segment.Number} cannot be read at {from}: {read.Reason ?? read.Fate.ToString()}");
            }

            foreach (Entry entry in read.Entries)
            {
                if (entry.Offset != from || !state.TryApply(segment.Number, entry.Value))
                {
                    throw new IOException($"segment {segment.Number} has no valid record at {from}");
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
            return await reader.ReadSegmentAsync(segment, from, Limits.CursorLoadReadBytes, cancellationToken);
        }
        catch (StorageException e)
        {
            return new PartitionRead(ReadFate.Unavailable, [], default, e.Message);
        }
    }
}
