using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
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
        CreateTopicsRequest create =>
            await CreateAsync(MirrorMaker.IsTargetAdmin(call.Header.ClientId) ? Adapt(create) : create, call.StopWaiting),
        DeleteTopicsRequest delete => await DeleteAsync(delete),
        CreatePartitionsRequest grow => await GrowAsync(grow, call.StopWaiting),
        _ => throw new InvalidOperationException($"{call.Fields} is not a topic admin request."),
    });

    private async ValueTask<CreateTopicsResponse> CreateAsync(CreateTopicsRequest request, CancellationToken stopWaiting)
    {
        await JoiningNodes.WaitAsync(
            context,
            request.Topics.SelectMany(static topic => topic.Assignments).SelectMany(static assignment => assignment.Nodes),
            request.Topics.Select(static topic => (int)topic.Replicas).DefaultIfEmpty().Max(),
            stopWaiting);
        HashSet<string> twice = Twice(request.Topics.Select(static topic => topic.Name));
        bool isTooMuch =
            request.Topics.Sum(static topic => (long)Math.Max(topic.Partitions, topic.Assignments.Count)) >= PartitionsAtOnceMax;
        NewTopic[] topics = [.. request.Topics.DistinctBy(static topic => topic.Name, StringComparer.Ordinal)];
        Dictionary<string, CreatedTopic> created = new(StringComparer.Ordinal);

        // A request's order has no meaning, so schedule topics follow the others, among which their targets may be.
        foreach (NewTopic topic in topics.OrderBy(static topic => TargetOf(topic).Length > 0))
        {
            CreatedTopic? rejection = FindRejection(topic);
            created[topic.Name] = rejection ?? await creation.CreateAsync(topic, request.ValidateOnly, FindValidatedTarget(topic));
        }

        return new CreateTopicsResponse([.. topics.Select(topic => created[topic.Name])]);

        CreatedTopic? FindRejection(NewTopic topic)
        {
            if (twice.Contains(topic.Name))
            {
                return new CreatedTopic(topic.Name, KafkaError.InvalidRequest) { Reason = "the request names this topic more than once" };
            }

            if (isTooMuch)
            {
                string reason = $"one request must create fewer than {PartitionsAtOnceMax} partitions";
                return new CreatedTopic(topic.Name, KafkaError.PolicyViolation) { Reason = reason };
            }

            return request.Timeout == TimeSpan.Zero && !request.ValidateOnly ? new(topic.Name, KafkaError.RequestTimedOut) : null;
        }

        CreatedTopic? FindValidatedTarget(NewTopic topic) =>
            request.ValidateOnly && created.GetValueOrDefault(TargetOf(topic)) is { Error: KafkaError.None } target
            && topics.Any(other => other.Name == target.Name && TargetOf(other).Length == 0)
                ? target
                : null;
    }

    private CreateTopicsRequest Adapt(CreateTopicsRequest request) => request with { Topics = [.. request.Topics.Select(Adapt)] };

    private NewTopic Adapt(NewTopic topic)
    {
        IEnumerable<ConfigChange> changes = topic.Configs.Select(static one => new ConfigChange(one.Name, ConfigOperation.Set, one.Value));
        ConfigChange[] accepted = MirrorMaker.Adapt(topic.Name, TopicConfiguration.Default, changes, context);
        return topic with { Configs = [.. accepted.Select(static one => new NamedValue(one.Name, one.Value))] };
    }

    /// <summary>Returns an empty name unless the topic is a schedule topic.</summary>
    private static string TargetOf(NewTopic topic) =>
        topic.Configs.FirstOrDefault(static config => config.Name == Protocol.ScheduleNames.Target).Value?.Trim() ?? "";

    private async ValueTask<DeleteTopicsResponse> DeleteAsync(DeleteTopicsRequest request)
    {
        TopicFinder finder = new(context);
        List<DeletedTopic> deleted = [];
        foreach (IGrouping<TopicReference, TopicReference> named in request.Topics.GroupBy(static topic => topic))
        {
            deleted.Add(
                named.Count() > 1 || named.Key.Name is null == (named.Key.Id == Guid.Empty)
                    ? new DeletedTopic(named.Key, KafkaError.InvalidRequest, "specify each topic once, either by name or by ID")
                    : request.Timeout == TimeSpan.Zero ? new DeletedTopic(named.Key, KafkaError.RequestTimedOut)
                    : await DeleteAsync(finder, named.Key));
        }

        return new DeleteTopicsResponse(deleted);
    }

    private async ValueTask<DeletedTopic> DeleteAsync(TopicFinder finder, TopicReference reference)
    {
        (TopicMetadata? topic, KafkaError error) = await finder.FindAsync(reference);
        if (topic is null)
        {
            return new DeletedTopic(reference, error);
        }

        BrokerError? failure = await context.Services.Topics.DeleteAsync(topic);
        return new DeletedTopic(new TopicReference(topic.Uuid.Value, topic.Name.Value), AdminErrors.Of(failure), failure?.Message);
    }

    private async ValueTask<CreatePartitionsResponse> GrowAsync(CreatePartitionsRequest request, CancellationToken stopWaiting)
    {
        IEnumerable<int> named = request.Topics.SelectMany(static topic => topic.Assignments ?? []).SelectMany(static nodes => nodes);
        await JoiningNodes.WaitAsync(context, named, factor: 0, stopWaiting);
        HashSet<string> twice = Twice(request.Topics.Select(static topic => topic.Name));
        TopicFinder finder = new(context);
        List<TopicOutcome> outcomes = [];
        foreach (GrowingTopic topic in request.Topics.DistinctBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            outcomes.Add(
                twice.Contains(topic.Name)
                    ? new TopicOutcome(topic.Name, KafkaError.InvalidRequest, "the request names this topic more than once")
                    : request.Timeout == TimeSpan.Zero && !request.ValidateOnly ? new TopicOutcome(topic.Name, KafkaError.RequestTimedOut)
                    : await creation.GrowAsync(finder, topic, request.ValidateOnly));
        }

        return new CreatePartitionsResponse(outcomes);
    }

    private static HashSet<string> Twice(IEnumerable<string> names) =>
        names.GroupBy(static name => name, StringComparer.Ordinal)
            .Where(static same => same.Count() > 1)
            .Select(static same => same.Key)
            .ToHashSet(StringComparer.Ordinal);
}
