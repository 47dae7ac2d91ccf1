using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Resolves the topic of a produce or fetch operation. Test clusters decorate it to inject errors.</summary>
internal interface ITopicResolver
{
    /// <summary>True while a test has queued errors for this operation.</summary>
    bool HasInjectedErrors => false;

    /// <summary>Resolves a topic without waiting. Returns null if the local metadata does not contain the topic.</summary>
    Result<TopicMetadata>? TryResolve(TopicName name);

    /// <summary>Resolves a topic. Catches up with the metadata leader if the topic, ID, partition or segment is unknown locally.</summary>
    ValueTask<Result<TopicMetadata>> ResolveAsync(TopicName name, TopicId id, int partition = 0, SegmentNumber segment = default);
}
