using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The response to a group request. The status is Empty if there are no records or the group does not exist. Dispose a response with
/// records to release their pooled buffers.
/// </summary>
public readonly record struct QueueRpcResponse(CursorStatus Status, string? Reason = null)
    : INativeCoordinatorResponse<QueueRpcResponse>, IDisposable
{
    /// <summary>The delivered records, ordered per partition. Their values are valid until <see cref="Dispose"/>.</summary>
    public ImmutableArray<QueueDelivery> Deliveries { get; init; } = [];

    /// <summary>References to the pooled buffers of the values, or null if the values are not pooled.</summary>
    internal ValueHolds? Holds { get; init; }

    /// <summary>
    /// The indexes of the request's delivery receipts that were ignored as stale, for example because the record was redelivered.
    /// </summary>
    public ImmutableArray<int> Late { get; init; } = [];

    /// <summary>The group's position per partition. In an omitted partition, the group is at the log start.</summary>
    public ImmutableArray<GroupPartitionProgress> Places { get; init; } = [];

    /// <summary>The groups of a topic.</summary>
    public ImmutableArray<CursorName> Names { get; init; } = [];

    /// <summary>For ListFinished: the acknowledged offsets, in ascending order.</summary>
    internal ImmutableArray<OffsetRange> Finished { get; init; } = [];

    /// <summary>For ListRetries.</summary>
    internal ImmutableArray<RetryingRecord> Retries { get; init; } = [];

    /// <summary>A success without data.</summary>
    public static QueueRpcResponse Done { get; } = new(CursorStatus.Done);

    /// <summary>No records are available, or the group does not exist.</summary>
    public static QueueRpcResponse Empty { get; } = new(CursorStatus.Empty);

    /// <summary>The topic was deleted.</summary>
    public static QueueRpcResponse Gone { get; } = new(CursorStatus.TopicGone, "the topic was deleted");

    /// <summary>A retriable failure: this node is no longer the coordinator.</summary>
    public static QueueRpcResponse Changing { get; } = Unmoved("the group's coordinator is changing");

    /// <summary>A retriable failure: a quorum did not confirm this node as the coordinator.</summary>
    internal static QueueRpcResponse Unconfirmed { get; } = Unmoved("the node cannot confirm that it is still the group's coordinator");

    /// <summary>A share consumer must first create the group at its start offsets.</summary>
    internal static QueueRpcResponse NotCreated { get; } = Rejected("the share group has no start offsets in the topic");

    /// <summary>The request was cancelled before it started.</summary>
    public static QueueRpcResponse Abandoned { get; } = Unmoved("the caller stopped waiting");

    /// <summary>Creates a retriable failure that had no effect.</summary>
    public static QueueRpcResponse Unmoved(string reason) => new(CursorStatus.Unavailable, reason);

    /// <summary>Creates a failure that may have taken effect.</summary>
    public static QueueRpcResponse Unknown(string reason) => new(CursorStatus.Unknown, reason);

    /// <summary>Creates a non-retriable failure.</summary>
    public static QueueRpcResponse Rejected(string reason) => new(CursorStatus.Refused, reason);

    /// <summary>Releases the value buffers, for all copies of this struct. Idempotent.</summary>
    public void Dispose() => Holds?.Dispose();
}
