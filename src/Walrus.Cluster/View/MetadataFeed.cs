using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>Announces each new state of the metadata on this node. Thread-safe: the machine publishes, any thread reads or waits.</summary>
public sealed class MetadataFeed : IMetadataListener
{
    private readonly ChangeSignal _changed = new();
    private ClusterMetadata _state = ClusterMetadata.Empty;

    /// <summary>The newest state that was applied here.</summary>
    public ClusterMetadata State => Volatile.Read(ref _state);

    /// <inheritdoc/>
    public void Applied(ClusterMetadata before, ClusterMetadata after, ImmutableArray<MetadataEvent> events) => Publish(after);

    /// <inheritdoc/>
    public void Restored(ClusterMetadata state) => Publish(state);

    /// <inheritdoc cref="IClusterView.ChangedAsync"/>
    public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken)
    {
        // Taken before the look at the state, so that a change between the two completes it.
        Task changed = _changed.Next();
        return ReferenceEquals(State, seen) ? changed.WaitAsync(cancellationToken) : Task.CompletedTask;
    }

    private void Publish(ClusterMetadata state)
    {
        Volatile.Write(ref _state, state);
        _changed.Raise();
    }
}
