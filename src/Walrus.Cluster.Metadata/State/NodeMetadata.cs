namespace Walrus.Cluster.Metadata;

/// <summary>A node's administrative status, independent of whether it is reachable.</summary>
public enum NodeStatus
{
    /// <summary>Registered, but not eligible for segments until it has caught up.</summary>
    Joining = 0,

    /// <summary>An active member, eligible to lead and replicate segments.</summary>
    Alive = 1,

    /// <summary>Still serving, but gets no new segments and transfers its leaderships.</summary>
    Draining = 2,

    /// <summary>Permanently removed. Old segments may still reference the node.</summary>
    Removed = 3,
}

/// <summary>A node of the cluster.</summary>
public sealed record NodeMetadata
{
    /// <summary>Maximum length of a node name.</summary>
    public const int NodeNameCharsMax = 64;

    /// <summary>The node ID.</summary>
    public required NodeId Id { get; init; }

    /// <summary>The ID of the node's data directory.</summary>
    public required StoreId Store { get; init; }

    /// <summary>How many times the node's data directory has been replaced, for example after a disk failure.</summary>
    public long StoreNumber { get; init; }

    /// <summary>The latest registered incarnation.</summary>
    public required Incarnation Incarnation { get; init; }

    /// <summary>The administrative status.</summary>
    public required NodeStatus Status { get; init; }

    /// <summary>
    /// The display name: 1 to <see cref="NodeNameCharsMax"/> printable ASCII characters without spaces. Need not be unique.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>The address advertised to clients.</summary>
    public required NodeAddress ClientAddress { get; init; }

    /// <summary>The address advertised to other nodes.</summary>
    public required NodeAddress PeerAddress { get; init; }

    /// <summary>The node's client listeners other than <see cref="ClientAddress"/>. Stored from format level 2.</summary>
    public AdvertisedListeners Listeners { get; init; } = AdvertisedListeners.None;

    /// <summary>The node's zone (<c>--rack</c>), or null. It has the syntax of <see cref="Name"/>. Stored from format level 3.</summary>
    public string? Rack { get; init; }

    /// <summary>
    /// True if the node registered before the cluster secret was created, and has not yet confirmed that it has stored the secret.
    /// </summary>
    public bool LacksSecret { get; init; }

    /// <summary>The node ID with its latest incarnation.</summary>
    public NodeIncarnation CurrentIncarnation => new(Id, Incarnation);

    /// <summary>True if the text is a valid node name.</summary>
    public static bool IsName(string name) =>
        name.Length is > 0 and <= NodeNameCharsMax && !name.AsSpan().ContainsAnyExceptInRange('!', '~');
}

/// <summary>
/// Identifies one run of a node, from a start to the next restart. The right to lead a segment or run a failover belongs to one
/// incarnation, and is lost when the node restarts.
/// </summary>
public readonly record struct NodeIncarnation(NodeId Node, Incarnation Incarnation)
{
    /// <summary>No node.</summary>
    public static NodeIncarnation None => default;

    /// <summary>True for <see cref="None"/>.</summary>
    public bool IsNone => Node.IsNone;

    /// <summary>Formats the value as <c>node.incarnation</c>.</summary>
    public override string ToString() => $"{Node}.{Incarnation}";
}

/// <summary>The unique ID of a data directory. Distinguishes a restarted node from another node with a duplicate node ID.</summary>
public readonly record struct StoreId(Guid Value)
{
    /// <summary>Formats the ID as a hyphenated GUID.</summary>
    public override string ToString() => Value.ToString("D");
}
