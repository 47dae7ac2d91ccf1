using System.Runtime.CompilerServices;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Queries a partition's high watermark from its local or remote leader.</summary>
internal sealed class CommittedEnds(IClusterView view, ISegmentPeers peers, TimeProvider time)
{
    private readonly LeaderConfirmation _leadership = new(view, peers, time);

    /// <summary>
    /// The segments whose leader timed out on the last high watermark query. Further queries for them make only one attempt. The key is the
    /// immutable metadata object, so an entry stops applying when the segment's metadata changes.
    /// </summary>
    private readonly ConditionalWeakTable<SegmentMetadata, SegmentMetadata> _silent = [];

    /// <summary>
    /// Returns true if the open segment's leader is confirmed to still be the leader, and therefore has every acknowledged write.
    /// </summary>
    public ValueTask<bool> IsLedAsync(PartitionId partition, CancellationToken cancellationToken) =>
        view.State.FindPartition(partition)?.Last is { } last && _leadership.IsLed(last)
            ? _leadership.HoldsAsync(partition, last, cancellationToken)
            : new ValueTask<bool>(false);

    /// <summary>
    /// Returns the partition's high watermark from its leader, or zero for a nonexistent partition. Returns null if no leader is confirmed
    /// within <see cref="ClusterTimeouts.EndWaitMax"/>. Followers are not queried, because their value could be too low. After a timeout,
    /// later calls make only one attempt, until the leader responds or the segment changes.
    /// </summary>
    public async ValueTask<Offset?> FindAsync(PartitionId partition, CancellationToken cancellationToken) =>
        (await FindEndsAsync(partition, needsStable: false, cancellationToken))?.Ends.Committed;

    /// <summary>Like <see cref="FindAsync"/>, but returns the last stable offset. It can be below the log start offset.</summary>
    public async ValueTask<Offset?> FindStableAsync(PartitionId partition, CancellationToken cancellationToken) =>
        (await FindEndsAsync(partition, needsStable: true, cancellationToken))?.Ends.Stable;

    /// <summary>
    /// Like <see cref="FindAsync"/>, but returns the last segment's number, high watermark, log end offset and last stable offset. If
    /// <paramref name="needsStable"/> is true, also waits for a new leader to recover its open transactions.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<(SegmentNumber Segment, ReplicaEnds Ends)?> FindEndsAsync(
        PartitionId partition, bool needsStable, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(ClusterTimeouts.EndWaitMax, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        SegmentMetadata? first = null;
        try
        {
            while (true)
            {
                ClusterMetadata state = view.State;
                if (state.FindPartition(partition) is not { Last: { } last })
                {
                    return (default, new ReplicaEnds(Offset.Zero, Offset.Zero, Offset.Zero));
                }

                first ??= last;
                if (await AskLeaderAsync(partition, last, either.Token) is { } ends)
                {
                    _ = _silent.Remove(last);
                    if (!needsStable || ends.Stable is not null)
                    {
                        return (last.Number, ends);
                    }
                }

                if (_silent.TryGetValue(last, out _))
                {
                    return null;
                }

                await _leadership.ChangeOrPauseAsync(state, either.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            _silent.AddOrUpdate(first!, first!); // The variable 'first' is not null, because it is assigned before any cancellable await.
            return null;
        }
    }

    private async ValueTask<ReplicaEnds?> AskLeaderAsync(
        PartitionId partition, SegmentMetadata segment, CancellationToken cancellationToken)
    {
        if (segment.SealedEnd is { } sealedEnd)
        {
            return new ReplicaEnds(sealedEnd, sealedEnd, Stable: null);
        }

        if (!_leadership.IsLed(segment) || !view.IsLive(segment.Leader.Node))
        {
            return null;
        }

        // Until the leader has skipped the offsets of lost records, a consumer that had read them would be out of range.
        Offset resumeAt = view.State.FindPartition(partition)?.Loss?.ResumeAt ?? Offset.Zero;
        SegmentId id = new(partition, segment.Number);
        return await peers.FindEndsAsync(segment.Leader.Node, id, cancellationToken) is { } ends
            && ends.Committed >= resumeAt
            && await _leadership.HoldsAsync(partition, segment, cancellationToken)
                ? ends
                : null;
    }
}
