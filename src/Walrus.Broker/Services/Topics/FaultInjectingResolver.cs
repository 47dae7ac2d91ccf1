using Walrus.Broker.Faults;
using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Services;

/// <summary>Fails produce or fetch operations with the errors that a test has queued. Installed only in test clusters.</summary>
internal sealed class FaultInjectingResolver(ITopicResolver inner, InjectedErrors errors, ClientRequest request) : ITopicResolver
{
    public bool HasInjectedErrors => errors.Contains(request);

    public Result<TopicMetadata>? TryResolve(TopicName name) => TakeError(name) ?? inner.TryResolve(name);

    public ValueTask<Result<TopicMetadata>> ResolveAsync(TopicName name, TopicId id, int partition = 0, SegmentNumber segment = default) =>
        TakeError(name) is { } error ? new(error) : inner.ResolveAsync(name, id, partition, segment);

    private BrokerError? TakeError(TopicName topic)
    {
        if (errors.Take(request, topic.Value) is not { } code)
        {
            return null;
        }

        BrokerError error = code switch
        {
            KafkaError.RequestTimedOut => BrokerError.OutcomeUnknown("a test injected a timeout"),
            KafkaError.UnknownTopicOrPartition => BrokerError.UnknownTopic(topic),
            _ => BrokerError.Unavailable($"a test injected the Kafka error {code}"),
        };
        return error with { KafkaCode = code };
    }
}
