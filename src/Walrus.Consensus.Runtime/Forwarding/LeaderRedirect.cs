namespace Walrus.Consensus.Runtime;

/// <summary>What to do after a try.</summary>
internal enum RedirectStep
{
    /// <summary>Its end is the end of the whole.</summary>
    End = 0,

    /// <summary>Try again at once.</summary>
    Again = 1,

    /// <summary>Try again after a pause, or when the leader has changed.</summary>
    Pause = 2,
}

/// <summary>
/// Which node to ask, and whether to ask again, for one proposal or read. Pure. What may have been carried out is never repeated, unless it is idempotent.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="isRepeatable">True for what does no harm twice: a read.</param>
internal sealed class LeaderRedirect(NodeId self, bool isRepeatable)
{
    private NodeId _named;
    private int _hops;

    /// <summary>The node to ask next: this one when it leads or was named, else the reported leader; <see cref="NodeId.None"/> when there is none.</summary>
    public NodeId Next(RaftStatus status)
    {
        NodeId named = _named;
        _named = NodeId.None;
        return !named.IsNone ? named : status.IsLeader ? self : status.Leader;
    }

    /// <summary>What to do when <paramref name="asked"/> has answered.</summary>
    public RedirectStep After(NodeId asked, in RaftAnswer answer)
    {
        switch (answer.End)
        {
            case RaftEnd.Done or RaftEnd.TooLarge:
            case RaftEnd.Unknown when !isRepeatable:
            case RaftEnd.Stopped when asked == self:
                return RedirectStep.End;
            case RaftEnd.NotLeader when !answer.Leader.IsNone && answer.Leader != asked && _hops < Limits.ForwardHopsMax:
                _named = answer.Leader;
                _hops++;
                return RedirectStep.Again;
            default:
                _hops = 0;
                return RedirectStep.Pause;
        }
    }
}
