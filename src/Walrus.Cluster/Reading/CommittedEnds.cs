using System.Runtime.CompilerServices;

namespace Walrus.Cluster;

/// <summary>Finds out how much of a partition readers see, wherever its open segment is led.</summary>
internal sealed class CommittedEnds(IClusterView view, ISegmentPeers peers, TimeProvider time)
{
    private readonly LeaderTail _word = new(view, peers, time);

    /// <summary>Segments whose end a caller has waited for in vain, keyed by their metadata record: a segment that is removed or changed drops out.</summary>
    private readonly ConditionalWeakTable<SegmentMetadata, SegmentMetadata> _silent = [];

    /// <summary>
    /// Whether a partition's open segment was led by one leader alone when this was asked: then everything that was acknowledged in it until then is known to
    /// that leader. False also when that cannot be established.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ValueTask<bool> IsLedAsync(PartitionId partition, CancellationToken cancellationToken) =>
        view.State.FindPartition(partition)?.Last is { } last && _word.IsLed(last) ? _word.HoldsAsync(partition, last, cancellationToken) : new ValueTask<bool>(false);

    /// <summary>
    /// The offset after the last committed entry, as the open segment's leader reports and confirms it; zero for a partition that does not exist. Null when it
    /// is not known within <see cref="Limits.EndWaitMax"/>: followers may know less than was acknowledged, and a caller that took that for the end would lose
    /// or repeat entries. After that, null without waiting until the leader answers again or the segment has changed, because other partitions queue behind
    /// this call.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<Offset?> FindAsync(PartitionId partition, CancellationToken cancellationToken) =>
        (await FindEndsAsync(partition, cancellationToken))?.Committed;

    /// <summary>Like <see cref="FindAsync"/>, and also returns the leader's log end, which includes uncommitted entries.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<(Offset Committed, Offset LogEnd)?> FindEndsAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        using CancellationTokenSource patience = new(Limits.EndWaitMax, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        SegmentMetadata? first = null;
        try
        {
            while (true)
            {
                ClusterMetadata state = view.State;
                if (state.FindPartition(partition) is not { Last: { } last })
                {
                    return (Offset.Zero, Offset.Zero);
                }

                first ??= last;
                if (await AskLeaderAsync(partition, last, either.Token) is { } end)
                {
                    _ = _silent.Remove(last);
                    return end;
                }

                if (_silent.TryGetValue(last, out _))
                {
                    return null;
                }

                await _word.ChangeOrPauseAsync(state, either.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            _silent.AddOrUpdate(first!, first!); // It is there: only questions and pauses can be cancelled.
            return null;
        }
    }

    private async ValueTask<(Offset Committed, Offset LogEnd)?> AskLeaderAsync(
        PartitionId partition, SegmentMetadata segment, CancellationToken cancellationToken)
    {
        if (segment.SealedEnd is { } sealedEnd)
        {
            return (sealedEnd, sealedEnd);
        }

        if (!_word.IsLed(segment) || !view.IsLive(segment.Leader.Node))
        {
            return null;
        }

        // Asked for entries beyond all, it answers with how far it is.
        ReadRequest beyond = new(new SegmentId(partition, segment.Number), new Offset(Limits.MetadataNumberMax), null, 1);
        using SegmentPiece? piece = await peers.ReadAsync(segment.Leader.Node, beyond, cancellationToken);
        return piece?.Header.Fate == CopyFate.AtEnd && await _word.HoldsAsync(partition, segment, cancellationToken)
            ? (piece.Header.Committed, piece.Header.End)
            : null;
    }
}
