using Walrus.Peers;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// Registers a starting node's identity and addresses. A new node, or an active node with a replaced disk, becomes
/// <see cref="NodeStatus.Joining"/>. Changing an existing registration requires a higher incarnation (start counter).
/// </summary>
public sealed record RegisterNode : MetadataCommand
{
    /// <summary>The cluster to join. A mismatch is rejected.</summary>
    public required ClusterId Cluster { get; init; }

    /// <summary>
    /// The node ID. With <see cref="NodeId.None"/>, the node is looked up by <see cref="Store"/>, and gets a new ID if it is not found.
    /// </summary>
    public required NodeId Node { get; init; }

    /// <summary>
    /// The ID of the node's data directory. If the node is registered with another one, the command is rejected as a duplicate node ID.
    /// </summary>
    public required StoreId Store { get; init; }

    /// <summary>
    /// True if this data directory replaces the node's registered one, which is known to be lost. <see cref="Incarnation"/> must still be
    /// higher than the registered incarnation, which a rejection reports.
    /// </summary>
    public bool ReplacesStore { get; init; }

    /// <summary>The node's start counter, from 1.</summary>
    public required Incarnation Incarnation { get; init; }

    /// <summary>The display name; see <see cref="NodeMetadata.IsName"/>.</summary>
    public required string Name { get; init; }

    /// <summary>The address advertised to clients.</summary>
    public required NodeAddress ClientAddress { get; init; }

    /// <summary>The address advertised to other nodes.</summary>
    public required NodeAddress PeerAddress { get; init; }
}

/// <summary>Makes a joining node that has caught up eligible for segments. A stale incarnation is rejected.</summary>
public sealed record ActivateNode(NodeIncarnation Incarnation) : MetadataCommand;

/// <summary>Starts or cancels draining a node. A draining node gets no new segments and transfers its leaderships.</summary>
public sealed record DrainNode(NodeId Node, bool IsDraining) : MetadataCommand;

/// <summary>
/// Permanently removes a node. <paramref name="IsForced"/> removes it even if it has replicas: those segments become under-replicated, or
/// are lost if it had the only replica.
/// </summary>
public sealed record RemoveNode(NodeId Node, bool IsForced) : MetadataCommand;

/// <summary>Replaces a node's named client listeners.</summary>
/// <param name="Incarnation">The node. An incarnation other than the registered one is rejected.</param>
/// <param name="Listeners">All its named listeners.</param>
public sealed record SetListeners(NodeIncarnation Incarnation, AdvertisedListeners Listeners) : MetadataCommand;

/// <summary>Sets a node's rack, or clears it if <paramref name="Rack"/> is null. A stale incarnation is rejected.</summary>
public sealed record SetRack(NodeIncarnation Incarnation, string? Rack) : MetadataCommand;

/// <summary>
/// Sets the cluster secret, with which nodes authenticate each other, unless one exists. Each node that is registered at that moment must
/// then propose <see cref="ConfirmSecret"/>.
/// </summary>
public sealed record CreateSecret(ClusterSecret Secret) : MetadataCommand;

/// <summary>Records that a node has durably stored the cluster secret. Ignored unless the generation is the current one.</summary>
public sealed record ConfirmSecret(NodeId Node, long Generation = 0) : MetadataCommand;

/// <summary>
/// Replaces the cluster secret. The old secret stays valid until each node has proposed <see cref="ConfirmSecret"/>. Rejected unless
/// <paramref name="Generation"/> is the next one and every member has confirmed the current secret.
/// </summary>
public sealed record RotateSecret(long Generation, ClusterSecret Secret) : MetadataCommand;
