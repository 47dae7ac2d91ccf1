using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Combines the local metadata, peer liveness and disk status. A null <paramref name="isFull"/> means that no disk is full.
/// </summary>
public sealed class ClusterView(NodeIncarnation own, MetadataFeed feed, PeerLiveness liveness, Func<NodeIncarnation, bool>? isFull = null)
    : IClusterView
{
    private readonly HealthMonitor? _monitor;

    internal ClusterView(NodeIncarnation own, MetadataFeed feed, HealthMonitor monitor)
        : this(own, feed, monitor.Liveness, monitor.FullDisks.IsFull)
    {
        _monitor = monitor;
        feed.FailedOver = monitor.OnFailover;
    }

    /// <inheritdoc/>
    public ClusterHealth Health => _monitor?.Current ?? ClusterHealth.AllHealthy;

    /// <inheritdoc/>
    public ClusterTimeouts Timeouts => _monitor?.Timeouts ?? ClusterTimeouts.Default;

    /// <inheritdoc/>
    public NodeIncarnation Own => own;

    /// <inheritdoc/>
    public ClusterMetadata State => feed.State;

    /// <inheritdoc/>
    public bool HasMajority => !IsHung(own.Node) && (MajorityCheck?.Invoke() ?? true);

    /// <summary>
    /// A callback that computes <see cref="HasMajority"/>. It is injected because this assembly has no access to the Raft membership.
    /// </summary>
    internal Func<bool>? MajorityCheck { get; init; }

    /// <summary>The directory that this node's meters are tagged with.</summary>
    internal string? StoreDirectory { get; init; }

    /// <inheritdoc/>
    NodeMeters IClusterView.Meters => new(own.Node, StoreDirectory);

    /// <inheritdoc/>
    public bool IsLive(NodeId node) => node == own.Node || (liveness.IsLive(node) && !IsHung(node));

    /// <inheritdoc/>
    public bool CanLead(NodeId node) =>
        node == own.Node || (State.FindNode(node) is { } known && liveness.IsLive(known.CurrentIncarnation) && !IsHung(node));

    /// <inheritdoc/>
    public bool IsFull(NodeId node) => isFull is not null && State.FindNode(node) is { } known && isFull(known.CurrentIncarnation);

    /// <inheritdoc/>
    public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) => feed.ChangedAsync(seen, cancellationToken);

    /// <inheritdoc/>
    public Task SettingsChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) =>
        feed.SettingsChangedAsync(seen, cancellationToken);

    private bool IsHung(NodeId node) => Health.ConditionOf(node) == NodeCondition.DiskHung;
}
