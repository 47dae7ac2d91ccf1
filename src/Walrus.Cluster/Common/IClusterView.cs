namespace Walrus.Cluster;

/// <summary>What this node knows of the cluster now. Thread-safe.</summary>
public interface IClusterView
{
    /// <summary>This node in its present life.</summary>
    NodeLife Own { get; }

    /// <summary>The newest metadata that is applied here; never changes itself, read it again for a newer one.</summary>
    ClusterMetadata State { get; }

    /// <summary>Whether this node reaches a majority of the metadata voters. Without one, <see cref="State"/> may be stale.</summary>
    bool HasMajority => true;

    /// <summary>Whether a node answers, as far as this node knows; it always does itself.</summary>
    bool IsLive(NodeId node);

    /// <summary>
    /// Whether a node answers in the life that <see cref="State"/> has of it. One that has started again and has not said so yet answers, too, but what it were
    /// given to lead would be its former life's: it had to be taken away from it again.
    /// </summary>
    bool CanLead(NodeId node) => IsLive(node);

    /// <summary>Whether a node refuses entries because its disk is full, as far as this node knows. What it leads cannot be written.</summary>
    bool IsFull(NodeId node) => false;

    /// <summary>Completes when <see cref="State"/> is another one than <paramref name="seen"/>.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken);
}
