using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Finds out the state of a partition of an internal topic from what was acknowledged before, and writes that as the beginning of a new segment. What cannot be read is a reason to wait: an owner never begins with
/// less than all.
/// </summary>
/// <param name="reader">Reads the partition.</param>
/// <param name="view">Which topics there are.</param>
/// <param name="newState">A state that is whole when it begins with the partition's first record.</param>
internal sealed class StateLoader<TState>(IPartitionReader reader, IClusterView view, Func<bool, TState> newState)
    where TState : class, IPartitionState
{
    /// <summary>
    /// Reads the newest whole snapshot before <paramref name="segment"/>, and everything after it. Where nothing is before it there is nothing to know: it is the first, or an owner has its snapshot in this very
    /// segment, or an operator has given up what was lost (TRIM).
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<StateLoad<TState>> ReadAsync(PartitionMetadata chain, OwnedSegment segment, CancellationToken cancellationToken)
    {
        List<SegmentMetadata> before = [.. chain.Segments.Where(item => item.Number.Value < segment.Number.Value)];
        TState state = newState(before.Count == 0);
        int next = before.Count;
        while (next > 0 && !state.IsWhole)
        {
            SegmentMetadata start = before[--next];
            state = newState(start.Number == SegmentNumber.First);
            if (await ReplayAsync(state, segment.Partition, start, cancellationToken) is { } problem)
            {
                return StateLoad<TState>.Failed(problem);
            }
        }

        for (int i = next + 1; i < before.Count; i++)
        {
            if (await ReplayAsync(state, segment.Partition, before[i], cancellationToken) is { } problem)
            {
                return StateLoad<TState>.Failed(problem);
            }
        }

        // An earlier owner of this very life may have got some way in this segment.
        if (segment.WasWritten && await ReplayOwnAsync(state, segment, cancellationToken) is { } own)
        {
            return StateLoad<TState>.Failed(own);
        }

        return state.IsWhole ? StateLoad<TState>.Of(state) : StateLoad<TState>.Failed("no complete snapshot is left");
    }

    /// <summary>Writes all that belongs to topics that are still there as a snapshot, and waits until it is acknowledged. Null, or why it is not whole; then nothing may be served.</summary>
    public async Task<string?> WriteAsync(TState state, OwnedSegment segment, long snapshot, CancellationToken cancellationToken)
    {
        state.ForgetGone(view.State);
        Queue<Task<AppendOutcome>> appends = [];
        foreach (byte[] record in state.Snapshot(segment.Number, snapshot))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (appends.Count == Limits.CursorSnapshotPiecesInFlight && await EndAsync(appends, segment, cancellationToken) is { } early)
            {
                return early;
            }

            appends.Enqueue(segment.AppendAsync(record).AsTask());
        }

        while (appends.Count > 0)
        {
            if (await EndAsync(appends, segment, cancellationToken) is { } late)
            {
                return late;
            }
        }

        return null;
    }

    private static async Task<string?> EndAsync(Queue<Task<AppendOutcome>> appends, OwnedSegment segment, CancellationToken cancellationToken)
    {
        AppendOutcome outcome = await appends.Dequeue().WaitAsync(cancellationToken);
        return outcome.Fate != AppendFate.Acknowledged
            ? $"the snapshot was not acknowledged: {outcome.Failure?.Message ?? outcome.Fate.ToString()}"
            : segment.TryAcknowledge(outcome.Offset) ? null : "the snapshot went to another segment";
    }

    private async Task<string?> ReplayAsync(TState state, PartitionId partition, SegmentMetadata segment, CancellationToken cancellationToken)
    {
        if (segment.SealedEnd is not { } end)
        {
            return $"segment {segment.Number} is not sealed";
        }

        (Offset reached, string? problem) = await ReplayAsync(state, new SegmentId(partition, segment.Number), segment.Base, end, cancellationToken);
        return problem ?? (reached == end ? null : $"segment {segment.Number} ends at {end}, but could only be read up to {reached}");
    }

    private async Task<string?> ReplayOwnAsync(TState state, OwnedSegment segment, CancellationToken cancellationToken)
    {
        Offset acknowledged = segment.AcknowledgedEnd;
        (Offset reached, string? problem) = await ReplayAsync(
            state, new SegmentId(segment.Partition, segment.Number), segment.Base, new Offset(Limits.MetadataNumberMax), cancellationToken);
        return problem ?? (reached >= acknowledged ? null : $"segment {segment.Number} was acknowledged up to {acknowledged}, but could only be read up to {reached}");
    }

    private async Task<(Offset Reached, string? Problem)> ReplayAsync(
        TState state, SegmentId segment, Offset from, Offset end, CancellationToken cancellationToken)
    {
        while (from < end)
        {
            PartitionRead read = await ReadAsync(segment, from, cancellationToken);
            if (read.Fate == ReadFate.AtEnd)
            {
                break;
            }

            if (read.Fate != ReadFate.Entries)
            {
                return (from, $"segment {segment.Number} cannot be read at {from}: {read.Reason ?? read.Fate.ToString()}");
            }

            foreach (Entry entry in read.Entries)
            {
                if (entry.Offset != from || !state.TryApply(segment.Number, entry.Value))
                {
                    return (from, $"segment {segment.Number} has no valid record at {from}");
                }

                from = from.Next;
            }
        }

        return (from, null);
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

/// <summary>The end of a load: a state, or why there is none yet.</summary>
internal readonly record struct StateLoad<TState>(TState? State, string? Problem)
    where TState : class
{
    public static StateLoad<TState> Of(TState state) => new(state, null);

    public static StateLoad<TState> Failed(string problem) => new(null, problem);
}
