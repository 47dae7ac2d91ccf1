using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>What came of looking for a topic in the whole cluster.</summary>
/// <param name="Name">The name that was looked for.</param>
/// <param name="Topic">The topic; null when it was not found.</param>
/// <param name="IsCertain">False when the metadata has no leader at the moment: then one that was registered just now may not be known here.</param>
internal readonly record struct TopicSearch(TopicName Name, TopicMetadata? Topic, bool IsCertain)
{
    /// <summary>The error text of the error.</summary>
    public BrokerError Error => IsCertain
        ? BrokerError.UnknownTopic(Name)
        : BrokerError.Unavailable($"topic {Name.Value} is not known here in its current state, and the metadata has no leader; retry later");
}
