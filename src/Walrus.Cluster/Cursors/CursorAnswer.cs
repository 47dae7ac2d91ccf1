using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>How a call to a shared cursor ended.</summary>
public enum CursorFate
{
    /// <summary>It is done, and the move is acknowledged.</summary>
    Done = 0,

    /// <summary>There is no committed entry at the cursor; it did not move.</summary>
    Empty = 1,

    /// <summary>
    /// Nothing was moved: no owner accepted the call within <see cref="Limits.RouteWaitMax"/>, or the entries could not be read. Safe to retry.
    /// </summary>
    Unavailable = 2,

    /// <summary>The cursor may have moved past an entry that no caller received: the answer or the acknowledgement of the move was lost.</summary>
    Unknown = 3,

    /// <summary>Nothing was moved, and trying again changes nothing; the reason says why.</summary>
    Refused = 4,

    /// <summary>The topic was deleted.</summary>
    TopicGone = 5,
}

/// <summary>
/// The end of a call to a cursor. From an owner, <see cref="CursorFate.Unavailable"/> means that nothing was done and that the call may be retried.
/// </summary>
/// <param name="Fate">How it ended.</param>
/// <param name="Position">The next offset that the cursor hands out, when that was set or asked for; null when there is no such cursor.</param>
/// <param name="Entry">The entry that the cursor moved past, when one was asked for. No other caller gets it.</param>
/// <param name="Reason">Which node failed and why, as text; null when done or empty.</param>
public readonly record struct CursorAnswer(CursorFate Fate, Offset? Position = null, Entry? Entry = null, string? Reason = null) : IOwnerAnswer<CursorAnswer>
{
    /// <summary>The topic was deleted.</summary>
    public static CursorAnswer Gone { get; } = new(CursorFate.TopicGone, Reason: "the topic was deleted");

    /// <summary>Nothing was done.</summary>
    public static CursorAnswer Unmoved(string reason) => new(CursorFate.Unavailable, Reason: reason);

    /// <summary>The outcome is unknown.</summary>
    public static CursorAnswer Unknown(string reason) => new(CursorFate.Unknown, Reason: reason);
}
