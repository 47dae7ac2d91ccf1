using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>The status of a cursor or group request.</summary>
public enum CursorStatus
{
    /// <summary>The request succeeded, and any change is committed.</summary>
    Done = 0,

    /// <summary>No committed record is available. The position is unchanged.</summary>
    Empty = 1,

    /// <summary>
    /// No coordinator accepted the request within <see cref="ClusterTimeouts.RouteWaitMax"/>, or the read failed. Nothing changed; safe to
    /// retry.
    /// </summary>
    Unavailable = 2,

    /// <summary>
    /// The response or the write's acknowledgement was lost. The cursor may have skipped a record that no client received.
    /// </summary>
    Unknown = 3,

    /// <summary>The request was rejected and is not retriable. Nothing changed.</summary>
    Refused = 4,

    /// <summary>The topic was deleted.</summary>
    TopicGone = 5,
}

/// <summary>The response to a cursor request.</summary>
/// <param name="Status">The status.</param>
/// <param name="Position">The cursor's next offset, for a seek or position query. Null if the cursor does not exist.</param>
/// <param name="Entry">The consumed record, which no other caller receives.</param>
/// <param name="Reason">The error message, or null.</param>
public readonly record struct CursorRpcResponse(CursorStatus Status, Offset? Position = null, Entry? Entry = null, string? Reason = null)
    : INativeCoordinatorResponse<CursorRpcResponse>
{
    /// <summary>The topic was deleted.</summary>
    public static CursorRpcResponse Gone { get; } = new(CursorStatus.TopicGone, Reason: "the topic was deleted");

    /// <summary>Creates a retriable failure that had no effect.</summary>
    public static CursorRpcResponse Unmoved(string reason) => new(CursorStatus.Unavailable, Reason: reason);

    /// <summary>Creates a failure that may have taken effect.</summary>
    public static CursorRpcResponse Unknown(string reason) => new(CursorStatus.Unknown, Reason: reason);
}
