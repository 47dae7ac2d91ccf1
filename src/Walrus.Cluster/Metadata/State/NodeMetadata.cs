namespace Walrus.Cluster;

/// <summary>What the cluster has decided about a node. Whether it answers at the moment is not metadata.</summary>
public enum NodeStatus
{
    /// <summary>Registered; gets neither leadership nor replicas before it has caught up and says so.</summary>
    Joining = 0,

    /// <summary>Takes part.</summary>
    Alive = 1,

    /// <summary>Serves what it has, gets nothing new, and hands on what it leads.</summary>
    Draining = 2,

    /// <summary>Gone for ever: its id is refused. Old segments may still name it.</summary>
    Removed = 3,
}

/// <summary>A node of the cluster.</summary>
public sealed record NodeMetadata
{
    /// <summary>Its id.</summary>
    public required NodeId Id { get; init; }

    /// <summary>Its data directory.</summary>
    public required StoreId Store { get; init; }

    /// <summary>
    /// Which of the stores that it has had <see cref="Store"/> is, from 0: one more each time that one was lost and an empty one took its place.
    /// </summary>
    public long StoreNumber { get; init; }

    /// <summary>Its newest registered start.</summary>
    public required Incarnation Incarnation { get; init; }

    /// <summary>What was decided about it.</summary>
    public required NodeStatus Status { get; init; }

    /// <summary>How people call it: 1 to <see cref="Limits.NodeNameCharsMax"/> printable ASCII characters without spaces. Need not be unique.</summary>
    public required string Name { get; init; }

    /// <summary>Where clients reach it.</summary>
    public required NodeAddress ClientAddress { get; init; }

    /// <summary>Where other nodes reach it.</summary>
    public required NodeAddress PeerAddress { get; init; }

    /// <summary>Its client listeners other than <see cref="ClientAddress"/>. Stored from level 2.</summary>
    public AdvertisedListeners Listeners { get; init; } = AdvertisedListeners.None;

    /// <summary>True if the node is older than the cluster secret and has not confirmed yet that it stored it.</summary>
    public bool LacksSecret { get; init; }

    /// <summary>The node as it is since its newest start.</summary>
    public NodeLife Life => new(Id, Incarnation);

    /// <summary>True for what <see cref="Name"/> may be.</summary>
    public static bool IsName(string name) =>
        name.Length is > 0 and <= Limits.NodeNameCharsMax && !name.AsSpan().ContainsAnyExceptInRange('!', '~');
}

/// <summary>
/// A node from one start to the next: what leads a segment, and what coordinates a seal. A restarted node is another life and inherits neither.
/// </summary>
public readonly record struct NodeLife(NodeId Node, Incarnation Incarnation)
{
    /// <summary>No node.</summary>
    public static NodeLife None => default;

    /// <summary>True for <see cref="None"/>.</summary>
    public bool IsNone => Node.IsNone;

    /// <summary>Node and incarnation with a dot between them.</summary>
    public override string ToString() => $"{Node}.{Incarnation}";
}

/// <summary>
/// Names a node's data directory: made once, when the directory is. Tells a restarted node from another one that was given its id by mistake.
/// </summary>
public readonly record struct StoreId(Guid Value)
{
    /// <summary>Hexadecimal digits with hyphens.</summary>
    public override string ToString() => Value.ToString("D");
}
