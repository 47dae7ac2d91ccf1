using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>A call on its way to the one node that may carry it out. Completes itself; tried again for as long as nothing was done.</summary>
internal abstract class RoutedCall
{
    /// <summary>Its place among the calls that this node was asked for: those with lower numbers go first.</summary>
    public long Ticket { get; set; }

    /// <summary>Whether it has its place among those that wait, or had it.</summary>
    public bool HasWaited { get; set; }

    /// <summary>When it was asked for, as the clock's timestamp.</summary>
    public long StartedAt { get; set; }

    /// <summary>
    /// How much of the time since then it spent in a wait that it asked for, at a node that had accepted it. That does not count as time without a leader.
    /// </summary>
    public TimeSpan Waited { get; protected set; }

    /// <summary>How much longer it may look for a node that accepts it.</summary>
    public TimeSpan TimeLeft(TimeProvider time) => Limits.RouteWaitMax + Waited - time.GetElapsedTime(StartedAt);

    /// <summary>How long an attempt waits for its answer: until that time is over, but long enough for one that comes.</summary>
    public TimeSpan AnswerTime(TimeProvider time)
    {
        TimeSpan left = TimeLeft(time);
        return left > Limits.RouteAnswerMin ? left : Limits.RouteAnswerMin;
    }

    /// <summary>Memory that it holds while it waits.</summary>
    public abstract int Bytes { get; }

    /// <summary>True when the caller has stopped waiting: it need not be tried.</summary>
    public abstract bool IsAbandoned { get; }

    /// <summary>
    /// Tries it once. What decides its order is done before this returns its task. Null when the call has completed, in whatever way; else nothing was
    /// done, and it may be tried again. Throws nothing.
    /// </summary>
    /// <param name="timeout">How long another node's answer is waited for.</param>
    public abstract Task<RetryReason?> TryAsync(TimeSpan timeout);

    /// <summary>Completes it as not done.</summary>
    public abstract void GiveUp(string reason);
}

/// <summary>Why an attempt did nothing, and what may change that.</summary>
/// <param name="Seen">The metadata by which the way was chosen: a newer one is a reason to try again.</param>
/// <param name="Reason">Which node did not accept the call and why, as text.</param>
/// <param name="Unlinked">The node that no connection leads to; its return is a reason to try again. None when that is not the cause.</param>
internal sealed record RetryReason(ClusterMetadata Seen, string Reason, NodeId Unlinked = default)
{
    /// <summary>Completes when what was sent before has come to an end, if that is the cause.</summary>
    public Task? Before { get; init; }

    /// <summary>The run that the call was sent with. To be left when the call has its place among those that wait: then later ones may go.</summary>
    public AppendRun? Run { get; init; }
}
