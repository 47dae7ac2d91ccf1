using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Registers the identity and addresses of a starting node. A new one becomes <see cref="NodeStatus.Joining"/>, a known one keeps its status, unless its store
/// was lost: then it is <see cref="NodeStatus.Joining"/> again. An incarnation below the registered one is refused, and so is the registered one with other
/// particulars: addresses change with a new start only.
/// </summary>
public sealed record RegisterNode : MetadataCommand
{
    /// <summary>The cluster that it means to join; another one refuses.</summary>
    public required ClusterId Cluster { get; init; }

    /// <summary>Its id, or <see cref="NodeId.None"/> to get the one of its store or a new one.</summary>
    public required NodeId Node { get; init; }

    /// <summary>Its data directory. Another one than registered for the id is refused: two nodes have been given one id.</summary>
    public required StoreId Store { get; init; }

    /// <summary>
    /// True when the proposer has established that the registered data directory is gone and this one takes its place. The incarnation must still be higher
    /// than the registered one, which a refusal tells.
    /// </summary>
    public bool ReplacesStore { get; init; }

    /// <summary>Which start this is, from 1.</summary>
    public required Incarnation Incarnation { get; init; }

    /// <summary>How people call it; see <see cref="NodeMetadata.IsName"/>.</summary>
    public required string Name { get; init; }

    /// <summary>Where clients reach it.</summary>
    public required NodeAddress ClientAddress { get; init; }

    /// <summary>Where other nodes reach it.</summary>
    public required NodeAddress PeerAddress { get; init; }
}

/// <summary>A joining node has caught up and may lead and hold segments.</summary>
/// <param name="Life">The node; an older incarnation than the registered one is refused.</param>
public sealed record ActivateNode(NodeLife Life) : MetadataCommand;

/// <summary>A node is to get nothing new and to hand on what it leads, or no longer so.</summary>
/// <param name="Node">The node.</param>
/// <param name="IsDraining">False calls it off.</param>
public sealed record DrainNode(NodeId Node, bool IsDraining) : MetadataCommand;

/// <summary>A node leaves for ever.</summary>
/// <param name="Node">The node. Its id is never taken back, so a retry needs to name nothing else.</param>
/// <param name="IsForced">
/// True removes it even though segments need it: they stay under-replicated until repair, or are lost where it had the only copy.
/// </param>
public sealed record RemoveNode(NodeId Node, bool IsForced) : MetadataCommand;

/// <summary>Replaces a node's named client listeners.</summary>
/// <param name="Life">The node. An incarnation other than the registered one is rejected.</param>
/// <param name="Listeners">All its named listeners.</param>
public sealed record SetListeners(NodeLife Life, AdvertisedListeners Listeners) : MetadataCommand;

/// <summary>Sets the cluster secret unless there is one. Each node that is registered at that moment must confirm it.</summary>
public sealed record CreateSecret(ClusterSecret Secret) : MetadataCommand;

/// <summary>Records that a node has durably stored the cluster secret.</summary>
public sealed record ConfirmSecret(NodeId Node) : MetadataCommand;
