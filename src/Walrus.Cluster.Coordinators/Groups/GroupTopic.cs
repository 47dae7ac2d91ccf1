namespace Walrus.Cluster.Coordinators;

/// <summary>
/// The internal topic for Kafka group metadata and committed offsets, like <c>__consumer_offsets</c>. The first FindCoordinator request
/// creates it.
/// </summary>
internal static class GroupTopic
{
    public static TopicName Name { get; } = new("__walrus_groups");
}
