using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>
/// The response to a group request. The status is Empty if there are no records or the group does not exist. Dispose a response with
/// records to release their pooled buffers.
/// </summary>
public readonly record struct GroupAnswer(CursorFate Fate, string? Reason = null) : IOwnerAnswer<GroupAnswer>, IDisposable
{
    /// <summary>The delivered records, ordered per partition. Their values are valid until <see cref="Dispose"/>.</summary>
    public ImmutableArray<GroupDelivery> Deliveries { get; init; } = [];

    /// <summary>References to the pooled buffers of the values, or null if the values are not pooled.</summary>
    internal ValueHolds? Holds { get; init; }

    /// <summary>The indexes of the request's stale receipts.</summary>
    public ImmutableArray<int> Late { get; init; } = [];

    /// <summary>The group's position per partition. Omitted partitions are at their start.</summary>
    public ImmutableArray<GroupPlace> Places { get; init; } = [];

    /// <summary>The groups of a topic.</summary>
    public ImmutableArray<CursorName> Names { get; init; } = [];

    /// <summary>A success without data.</summary>
    public static GroupAnswer Done { get; } = new(CursorFate.Done);

    /// <summary>No records are available, or the group does not exist.</summary>
    public static GroupAnswer Empty { get; } = new(CursorFate.Empty);

    /// <summary>The topic was deleted.</summary>
    public static GroupAnswer Gone { get; } = new(CursorFate.TopicGone, "the topic was deleted");

    /// <summary>A retriable failure: this node is no longer the coordinator.</summary>
    public static GroupAnswer Changing { get; } = Unmoved("the group's coordinator is changing");

    /// <summary>A retriable failure: a quorum did not confirm this node as the coordinator.</summary>
    internal static GroupAnswer Unconfirmed { get; } = Unmoved("the group's coordinator cannot confirm that it still owns the group");

    /// <summary>The request was cancelled before it started.</summary>
    public static GroupAnswer Abandoned { get; } = Unmoved("the caller stopped waiting");

    /// <summary>Creates a retriable failure that had no effect.</summary>
    public static GroupAnswer Unmoved(string reason) => new(CursorFate.Unavailable, reason);

    /// <summary>Creates a failure that may have taken effect.</summary>
    public static GroupAnswer Unknown(string reason) => new(CursorFate.Unknown, reason);

    /// <summary>Creates a non-retriable failure.</summary>
    public static GroupAnswer Refused(string reason) => new(CursorFate.Refused, reason);

    /// <summary>Releases the value buffers, for all copies of this struct. Idempotent.</summary>
    public void Dispose() => Holds?.Dispose();
}
