using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>
/// Finds the topics of one request. Before it reports a topic or partition as unknown, this node catches up with the metadata leader.
/// One catch-up serves the whole request, because it applies every change that was acknowledged before the request arrived.
/// </summary>
internal sealed class TopicFinder(KafkaContext context)
{
    private Task<bool>? _catchUp;

    /// <summary>Finds a topic by name or ID.</summary>
    /// <param name="reference">The name or ID.</param>
    /// <param name="whenUncertain">The API's retriable error, returned when this node cannot catch up.</param>
    /// <param name="partitions">The partitions that the request names. The caller rejects those that do not exist.</param>
    public async ValueTask<(TopicMetadata? Topic, KafkaError Error)> FindAsync(
        TopicReference reference, KafkaError whenUncertain = KafkaError.RequestTimedOut, IEnumerable<int>? partitions = null)
    {
        if (reference.Name is { } text && !TopicName.TryParse(text, out _))
        {
            return (null, KafkaError.UnknownTopicOrPartition);
        }

        if (context.FindLocally(reference) is { } known && partitions?.Any(partition => partition >= known.Partitions.Length) != true)
        {
            return (known, KafkaError.None);
        }

        _catchUp ??= context.Topics.TryCatchUpAsync().AsTask();
        if (!await _catchUp)
        {
            return (null, whenUncertain);
        }

        if (context.FindLocally(reference) is { } topic)
        {
            return (topic, KafkaError.None);
        }

        return (null, reference.Name is null ? KafkaError.UnknownTopicId : KafkaError.UnknownTopicOrPartition);
    }
}
