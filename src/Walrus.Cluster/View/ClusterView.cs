namespace Walrus.Cluster;

/// <summary>The metadata as applied here, and which nodes answer.</summary>
/// <param name="own">This node in its present life.</param>
/// <param name="feed">The metadata.</param>
/// <param name="liveness">Which nodes answer.</param>
/// <param name="isFull">Whether a node's disk is full (<see cref="FullDisks.IsFull"/>). Null: no disk is.</param>
public sealed class ClusterView(NodeLife own, MetadataFeed feed, PeerLiveness liveness, Func<NodeLife, bool>? isFull = null) : IClusterView
{
    /// <inheritdoc/>
    public NodeLife Own => own;

    /// <inheritdoc/>
    public ClusterMetadata State => feed.State;

    /// <inheritdoc/>
    public bool HasMajority => MajorityCheck?.Invoke() ?? true;

    /// <summary>Computes <see cref="HasMajority"/> from the Raft membership, which this assembly does not know.</summary>
    internal Func<bool>? MajorityCheck { get; init; }

    /// <inheritdoc/>
    public bool IsLive(NodeId node) => node == own.Node || liveness.IsLive(node);

    /// <inheritdoc/>
    public bool CanLead(NodeId node) => node == own.Node || (State.FindNode(node) is { } known && liveness.IsLive(known.Life));

    /// <inheritdoc/>
    public bool IsFull(NodeId node) => isFull is not null && State.FindNode(node) is { } known && isFull(known.Life);

    /// <inheritdoc/>
    public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) => feed.ChangedAsync(seen, cancellationToken);
}
