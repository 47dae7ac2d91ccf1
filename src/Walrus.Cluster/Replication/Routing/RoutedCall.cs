using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>A request being routed to a leader or coordinator, with its retry state.</summary>
internal abstract class RoutedCall
{
    /// <summary>The submission sequence number. Lower numbers are retried first.</summary>
    public long Ticket { get; set; }

    /// <summary>True once the request has been in a retry queue.</summary>
    public bool HasWaited { get; set; }

    /// <summary>The timestamp of submission.</summary>
    public long StartedAt { get; set; }

    /// <summary>The time spent in long polls, which does not count against the routing deadline.</summary>
    public TimeSpan Waited { get; protected set; }

    /// <summary>The time until the routing deadline.</summary>
    public TimeSpan TimeLeft(TimeProvider time) => ClusterTimeouts.RouteWaitMax + Waited - time.GetElapsedTime(StartedAt);

    /// <summary>The timeout of one attempt: the remaining time, but at least <see cref="ClusterTimeouts.RouteAnswerMin"/>.</summary>
    public TimeSpan AttemptTimeout(TimeProvider time)
    {
        TimeSpan left = TimeLeft(time);
        return left > ClusterTimeouts.RouteAnswerMin ? left : ClusterTimeouts.RouteAnswerMin;
    }

    /// <summary>The memory charged to the retry queue.</summary>
    public abstract int Bytes { get; }

    /// <summary>True if the caller has cancelled.</summary>
    public abstract bool IsAbandoned { get; }

    /// <summary>True if the request must fail now instead of waiting in a retry queue.</summary>
    public virtual bool MustNotWait => false;

    /// <summary>
    /// Tries once to deliver the request. Requests are sent in call order, even if the caller does not await each one. Returns null if the
    /// request is complete, or the reason to retry. Must not throw.
    /// </summary>
    public abstract Task<RetryReason?> TryAsync(TimeSpan timeout);

    /// <summary>Fails the request without another attempt.</summary>
    public abstract void GiveUp(string reason);
}

/// <summary>Why an attempt must be retried, and which events trigger the retry.</summary>
/// <param name="Seen">The metadata used for routing. A change triggers a retry.</param>
/// <param name="Reason">The error message.</param>
/// <param name="Unlinked">The disconnected target, if any. A reconnect triggers a retry.</param>
internal sealed record RetryReason(ClusterMetadata Seen, string Reason, NodeId Unlinked = default)
{
    /// <summary>The earlier requests or the leader initialization that this request waits for, if any.</summary>
    public Task? Before { get; init; }

    /// <summary>
    /// True if an event will signal when a retry can succeed. The request then uses the longest backoff instead of retrying frequently.
    /// </summary>
    public bool IsSignalled { get; init; }

    /// <summary>True if the partition lacks a leader or followers, in contrast to a planned pause such as a rollover.</summary>
    public bool IsOutage { get; init; }

    /// <summary>The pipeline of forwarded appends that counts this request as in flight until its retry is queued.</summary>
    public AppendRun? Run { get; init; }
}
