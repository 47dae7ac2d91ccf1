using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>
/// The end of a call to a group. From an owner, <see cref="CursorFate.Unavailable"/> means that nothing was done and that the call may be retried. Dispose one
/// with entries when their values are no longer used; otherwise they are left to the collector.
/// </summary>
/// <param name="Fate">How it ended; empty when there was nothing to hand out, or no group to describe.</param>
/// <param name="Reason">Which node failed and why, as text; null when done or empty.</param>
public readonly record struct GroupAnswer(CursorFate Fate, string? Reason = null) : IOwnerAnswer<GroupAnswer>, IDisposable
{
    /// <summary>Entries that were handed out, in the order of each partition. Their values are lent until <see cref="Dispose"/>.</summary>
    public ImmutableArray<GroupDelivery> Deliveries { get; init; } = [];

    /// <summary>Holds the values of the entries, until the answer's receiver disposes it; null when they are the answer's own.</summary>
    internal ValueHolds? Holds { get; init; }

    /// <summary>Which receipts, by their place in the question, say nothing any more.</summary>
    public ImmutableArray<int> Late { get; init; } = [];

    /// <summary>Where the group is in each partition of which its owner knows something; it is at the start of the others.</summary>
    public ImmutableArray<GroupPlace> Places { get; init; } = [];

    /// <summary>The groups of a topic.</summary>
    public ImmutableArray<CursorName> Names { get; init; } = [];

    /// <summary>Done, and nothing to say.</summary>
    public static GroupAnswer Done { get; } = new(CursorFate.Done);

    /// <summary>There is nothing.</summary>
    public static GroupAnswer Empty { get; } = new(CursorFate.Empty);

    /// <summary>The topic was deleted.</summary>
    public static GroupAnswer Gone { get; } = new(CursorFate.TopicGone, "the topic was deleted");

    /// <summary>Nothing was done, because this node is the owner no longer.</summary>
    public static GroupAnswer Changing { get; } = Unmoved("the group's owner is changing");

    /// <summary>Nothing was done, because a quorum did not confirm that this node is still the owner.</summary>
    internal static GroupAnswer Unconfirmed { get; } = Unmoved("the group's owner cannot confirm that it still owns the group");

    /// <summary>Nothing was done, because the call's turn came too late.</summary>
    public static GroupAnswer Abandoned { get; } = Unmoved("the caller stopped waiting");

    /// <summary>Nothing was done.</summary>
    public static GroupAnswer Unmoved(string reason) => new(CursorFate.Unavailable, reason);

    /// <summary>The outcome is unknown.</summary>
    public static GroupAnswer Unknown(string reason) => new(CursorFate.Unknown, reason);

    /// <summary>Not done, and not to be tried again as it is.</summary>
    public static GroupAnswer Refused(string reason) => new(CursorFate.Refused, reason);

    /// <summary>Gives the values back, of this and of every copy of it. Any number of times.</summary>
    public void Dispose() => Holds?.Dispose();
}
