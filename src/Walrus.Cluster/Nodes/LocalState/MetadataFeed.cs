using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Publishes each metadata version that this node applies, from <see cref="FormatLevel.Baseline"/> on. An upgraded cluster replays its
/// older levels at every start until its next snapshot. Thread-safe.
/// </summary>
public sealed class MetadataFeed : IMetadataListener
{
    private readonly ChangeSignal _changed = new();
    private readonly ChangeSignal _settingsChanged = new();
    private ClusterMetadata _state = ClusterMetadata.Empty;
    private ClusterMetadata _replayed = ClusterMetadata.Empty;

    /// <summary>Called with a segment's former leader, before <see cref="State"/> shows the failover. It must not block.</summary>
    internal Action<NodeIncarnation>? FailedOver { get; set; }

    /// <summary>The latest locally applied metadata. It is empty while that is below the baseline level.</summary>
    public ClusterMetadata State => Volatile.Read(ref _state);

    /// <summary>The latest locally applied metadata of any level. Only for finding the peers, and for raising the level.</summary>
    public ClusterMetadata Replayed => Volatile.Read(ref _replayed);

    /// <inheritdoc/>
    public void Applied(ClusterMetadata before, ClusterMetadata after, ImmutableArray<MetadataEvent> events)
    {
        foreach (MetadataEvent change in BaselineMigration.IsDue(after) ? [] : events)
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
        if (BaselineMigration.IsDue(state))
        {
            Volatile.Write(ref _replayed, state);
            return;
        }

        // State is published first, so a thread that finds the baseline level in Replayed also finds it in State.
        ClusterMetadata before = Interlocked.Exchange(ref _state, state);
        Volatile.Write(ref _replayed, state);
        _changed.Raise();
        if (!HaveSameSettings(before, state))
        {
            _settingsChanged.Raise();
        }
    }
}
