using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>
/// The result of a topic lookup. <c>IsCertain</c> is false if this node could not catch up, so a missing topic may still exist.
/// </summary>
internal readonly record struct TopicSearch(TopicName Name, TopicMetadata? Topic, bool IsCertain)
{
    /// <summary>The error to return if the topic was not found.</summary>
    public BrokerError Error => IsCertain
        ? BrokerError.UnknownTopic(Name)
        : BrokerError.Unavailable(
            $"this node's metadata for topic {Name.Value} is missing or may be stale, and the cluster has no leader; retry later");
}
