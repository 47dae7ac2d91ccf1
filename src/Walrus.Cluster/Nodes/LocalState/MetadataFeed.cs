using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>Publishes each metadata version that this node applies. Thread-safe.</summary>
public sealed class MetadataFeed : IMetadataListener
{
    private readonly ChangeSignal _changed = new();
    private readonly ChangeSignal _settingsChanged = new();
    private ClusterMetadata _state = ClusterMetadata.Empty;

    /// <summary>Called with a segment's former leader, before <see cref="State"/> shows the failover. It must not block.</summary>
    internal Action<NodeIncarnation>? FailedOver { get; set; }

    /// <summary>The latest locally applied metadata.</summary>
    public ClusterMetadata State => Volatile.Read(ref _state);

    /// <inheritdoc/>
    public void Applied(ClusterMetadata before, ClusterMetadata after, ImmutableArray<MetadataEvent> events)
    {
        foreach (MetadataEvent change in events)
        {
            // A leader that remains a replica was reachable. Its failover may only have replaced lost followers.
            if (change is SegmentSealed { IsClean: false, Segment.Leader: var leader } failover
                && after.FindPartition(failover.Partition)?.Last.Replicas.Contains(leader.Node) == false)
            {
                FailedOver?.Invoke(leader);
            }
        }

        Publish(after);
    }

    /// <inheritdoc/>
    public void Restored(ClusterMetadata state) => Publish(state);

    /// <inheritdoc cref="IClusterView.ChangedAsync"/>
    public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken)
    {
        // Subscribe before reading the state, so that a concurrent change is not missed.
        Task changed = _changed.Next();
        return ReferenceEquals(State, seen) ? changed.WaitAsync(cancellationToken) : Task.CompletedTask;
    }

    /// <inheritdoc cref="IClusterView.SettingsChangedAsync"/>
    public Task SettingsChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken)
    {
        Task changed = _settingsChanged.Next();
        return HaveSameSettings(State, seen) ? changed.WaitAsync(cancellationToken) : Task.CompletedTask;
    }

    private static bool HaveSameSettings(ClusterMetadata one, ClusterMetadata other) => one.Level == other.Level
        && ReferenceEquals(one.Nodes, other.Nodes)
        && ReferenceEquals(one.Access, other.Access)
        && ReferenceEquals(one.Secret, other.Secret);

    private void Publish(ClusterMetadata state)
    {
        ClusterMetadata before = Interlocked.Exchange(ref _state, state);
        _changed.Raise();
        if (!HaveSameSettings(before, state))
        {
            _settingsChanged.Raise();
        }
    }
}
