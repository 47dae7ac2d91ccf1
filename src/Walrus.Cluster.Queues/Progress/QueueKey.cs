using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Identifies a native group by topic and name. One coordinator serves all its partitions. Group names are independent of cursor names.
/// </summary>
internal readonly record struct QueueKey(TopicId Topic, CursorName Name) : IHasDisplayName
{
    /// <inheritdoc/>
    public string NameIn(ClusterMetadata state) => $"{Name} of {state.FindTopic(Topic)?.Name.Value ?? Topic.ToString()}";

    public override string ToString() => $"{Topic}/{Name}";
}

/// <summary>
/// The key of a group's retry queue. Consume requests have a separate queue, so that an unreadable partition does not block
/// acknowledgements.
/// </summary>
internal readonly record struct QueueGate(QueueKey Key, bool IsForEntries)
{
    public override string ToString() => Key.ToString();
}
