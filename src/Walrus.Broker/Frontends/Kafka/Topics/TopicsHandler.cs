using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>Handles CreateTopics, DeleteTopics and CreatePartitions. Any node accepts them, not only the controller.</summary>
internal sealed class TopicsHandler(KafkaContext context, TopicCreation creation) : IKafkaHandler
{
    // One CreateTopics request must create fewer partitions than this, as in Kafka.
    private const int PartitionsAtOnceMax = 10_000;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.CreateTopics, ApiKey.DeleteTopics, ApiKey.CreatePartitions];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(call.Fields switch
    {
        CreateTopicsRequest create => await CreateAsync(create),
        DeleteTopicsRequest delete => await DeleteAsync(delete),
        CreatePartitionsRequest grow => await GrowAsync(grow),
        _ => throw new InvalidOperationException($"{call.Fields} is not a topic admin request."),
    });

    private async ValueTask<CreateTopicsResponse> CreateAsync(CreateTopicsRequest request)
    {
        HashSet<string> twice = Twice(request.Topics.Select(static topic => topic.Name));
        bool isTooMuch =
            request.Topics.Sum(static topic => (long)Math.Max(topic.Partitions, topic.Assignments.Count)) >= PartitionsAtOnceMax;
        List<CreatedTopic> created = [];
        foreach (NewTopic topic in request.Topics.DistinctBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            created.Add(
                twice.Contains(topic.Name)
                    ? new CreatedTopic(topic.Name, KafkaError.InvalidRequest) { Reason = "the request names this topic more than once" }
                    : isTooMuch
                        ? new CreatedTopic(topic.Name, KafkaError.PolicyViolation)
                        {
                            Reason = $"one request must create fewer than {PartitionsAtOnceMax} partitions",
                        }
                    : request.Timeout == TimeSpan.Zero && !request.ValidateOnly ? new CreatedTopic(topic.Name, KafkaError.RequestTimedOut)
                    : await creation.CreateAsync(topic, request.ValidateOnly));
        }

        return new CreateTopicsResponse(created);
    }

    private async ValueTask<DeleteTopicsResponse> DeleteAsync(DeleteTopicsRequest request)
    {
        List<DeletedTopic> deleted = [];
        foreach (IGrouping<TopicReference, TopicReference> named in request.Topics.GroupBy(static topic => topic))
        {
            deleted.Add(
                named.Count() > 1 || named.Key.Name is null == (named.Key.Id == Guid.Empty)
                    ? new DeletedTopic(named.Key, KafkaError.InvalidRequest, "specify each topic once, either by name or by ID")
                    : request.Timeout == TimeSpan.Zero ? new DeletedTopic(named.Key, KafkaError.RequestTimedOut)
                    : await DeleteAsync(named.Key));
        }

        return new DeleteTopicsResponse(deleted);
    }

    private async ValueTask<DeletedTopic> DeleteAsync(TopicReference reference)
    {
        (TopicMetadata? topic, KafkaError error) = await context.FindAsync(reference);
        if (topic is null)
        {
            return new DeletedTopic(reference, error);
        }

        BrokerError? failure = await context.Services.Topics.DeleteAsync(topic);
        return new DeletedTopic(new TopicReference(topic.Uuid.Value, topic.Name.Value), AdminErrors.Of(failure), failure?.Message);
    }

    private async ValueTask<CreatePartitionsResponse> GrowAsync(CreatePartitionsRequest request)
    {
        HashSet<string> twice = Twice(request.Topics.Select(static topic => topic.Name));
        List<TopicOutcome> outcomes = [];
        foreach (GrowingTopic topic in request.Topics.DistinctBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            outcomes.Add(
                twice.Contains(topic.Name)
                    ? new TopicOutcome(topic.Name, KafkaError.InvalidRequest, "the request names this topic more than once")
                    : request.Timeout == TimeSpan.Zero && !request.ValidateOnly ? new TopicOutcome(topic.Name, KafkaError.RequestTimedOut)
                    : await creation.GrowAsync(topic, request.ValidateOnly));
        }

        return new CreatePartitionsResponse(outcomes);
    }

    private static HashSet<string> Twice(IEnumerable<string> names) =>
        names.GroupBy(static name => name, StringComparer.Ordinal)
            .Where(static same => same.Count() > 1)
            .Select(static same => same.Key)
            .ToHashSet(StringComparer.Ordinal);
}
