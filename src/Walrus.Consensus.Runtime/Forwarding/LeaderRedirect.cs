namespace Walrus.Consensus.Runtime;

/// <summary>What to do after an attempt to forward a request to the Raft leader.</summary>
internal enum RedirectStep
{
    /// <summary>Return this attempt's result to the caller.</summary>
    End = 0,

    /// <summary>Try again at once.</summary>
    Again = 1,

    /// <summary>Try again after a pause, or when the leader has changed.</summary>
    Pause = 2,
}

/// <summary>
/// The retry policy of one proposal or read. A request that may have been executed is retried only if it is idempotent
/// (<paramref name="isRepeatable"/>).
/// </summary>
internal sealed class LeaderRedirect(NodeId self, bool isRepeatable)
{
    /// <summary>Maximum consecutive leader redirects followed without backoff.</summary>
    public const int ForwardHopsMax = 3;

    private NodeId _named;
    private int _hops;

    /// <summary>Returns the next target: the hinted leader, else the known leader, else <see cref="NodeId.None"/>.</summary>
    public NodeId Next(RaftStatus status)
    {
        NodeId named = _named;
        _named = NodeId.None;
        return !named.IsNone ? named : status.IsLeader ? self : status.Leader;
    }

    /// <summary>Decides whether to retry after a response from <paramref name="asked"/>.</summary>
    public RedirectStep After(NodeId asked, in RaftResult response)
    {
        switch (response.End)
        {
            case RaftOutcome.Done or RaftOutcome.TooLarge:
            case RaftOutcome.Unknown when !isRepeatable:
            case RaftOutcome.Stopped when asked == self:
                return RedirectStep.End;
            case RaftOutcome.NotLeader when !response.Leader.IsNone && response.Leader != asked && _hops < ForwardHopsMax:
                _named = response.Leader;
                _hops++;
                return RedirectStep.Again;
            default:
                _hops = 0;
                return RedirectStep.Pause;
        }
    }
}
