using Walrus.Kafka;
using Walrus.Security;

namespace Walrus.Broker.Kafka.Access;

/// <summary>
/// Takes out of a request what its client may not do, and puts an error for each into the answer. A request that is allowed whole stays the object that it is.
/// </summary>
internal static class KafkaParts
{
    /// <summary>The part that may be carried out, and what completes its answer; null when nothing was taken out.</summary>
    public static (object Request, Func<IKafkaAnswer, IKafkaAnswer>? Add) Split(object request, KafkaRights may, Func<Guid, string?> nameById)
    {
        const KafkaError No = KafkaError.TopicAuthorizationFailed;
        string? NameOf(TopicReference topic) => topic.Name ?? nameById(topic.Id);
        bool MayCreate(string topic) => may.Cluster(Operation.Create) || may.Topic(Operation.Create, topic);
        bool MaySee(Operation operation, TopicReference topic) => NameOf(topic) is not { } name || may.Topic(operation, name);
        bool MayConfigure(Operation operation, ConfigResource type, string name) => type == ConfigResource.Topic ? may.Topic(operation, name) : may.Cluster(operation);
        static KafkaError ConfigError(ConfigResource type) => type == ConfigResource.Topic ? No : KafkaError.ClusterAuthorizationFailed;

        switch (request)
        {
            case ProduceRequest produce when Out(produce.Topics, topic => may.Topic(Operation.Write, topic.Topic)) is var (rest, refused):
                return (produce with { Topics = rest }, answer => new ProduceAnswer([.. ((ProduceAnswer)answer).Topics, .. Errors(refused, static item => new ProducedPartition(item.Partition, No))]));
            case FetchRequest fetch when Out(fetch.Topics, topic => MaySee(Operation.Read, topic.Topic)) is var (rest, refused):
                return (fetch with { Topics = rest }, answer => (FetchAnswer)answer with
                {
                    Topics = [.. ((FetchAnswer)answer).Topics, .. refused.Select(static topic => new FetchedTopic(topic.Topic, [.. topic.Partitions.Select(static item => new FetchedPartition(item.Partition, No))]))],
                });
            case ListOffsetsRequest list when Out(list.Topics, topic => may.Topic(Operation.Describe, topic.Topic)) is var (rest, refused):
                return (list with { Topics = rest }, answer => new ListOffsetsAnswer([.. ((ListOffsetsAnswer)answer).Topics, .. Errors(refused, static item => new FoundOffset(item.Partition, No))]));
            case OffsetForLeaderEpochRequest epochs when Out(epochs.Topics, topic => may.Topic(Operation.Describe, topic.Topic)) is var (rest, refused):
                return (epochs with { Topics = rest }, answer => new OffsetForLeaderEpochAnswer([.. ((OffsetForLeaderEpochAnswer)answer).Topics, .. Errors(refused, static item => new EpochEnd(item.Partition, No))]));
            case DeleteRecordsRequest delete when Out(delete.Topics, topic => may.Topic(Operation.Delete, topic.Topic)) is var (rest, refused):
                return (delete with { Topics = rest }, answer => new DeleteRecordsAnswer([.. ((DeleteRecordsAnswer)answer).Topics, .. Errors(refused, static item => new NewStart(item.Partition, -1, No))]));
            case MetadataRequest { Topics: { } topics } metadata when Out(topics, topic => MaySee(Operation.Describe, topic)) is var (rest, refused):
                return (metadata with { Topics = rest }, answer => (MetadataAnswer)answer with
                {
                    Topics = [.. ((MetadataAnswer)answer).Topics, .. refused.Select(static topic => new MetadataTopic(No, topic.Name, topic.Id, IsInternal: false, [], MetadataAnswer.RightsNotAsked))],
                });
            case MetadataRequest { MayCreate: true, Topics: { } topics } metadata when !topics.All(topic => topic.Name is not { } name || MayCreate(name)):
                return (metadata with { MayCreate = false }, null);
            case CreateTopicsRequest create when Out(create.Topics, topic => MayCreate(topic.Name)) is var (rest, refused):
                return (create with { Topics = rest }, answer => new CreateTopicsAnswer([.. ((CreateTopicsAnswer)answer).Topics, .. refused.Select(static topic => new CreatedTopic(topic.Name, No))]));
            case DeleteTopicsRequest delete when Out(delete.Topics, topic => MaySee(Operation.Delete, topic)) is var (rest, refused):
                return (delete with { Topics = rest }, answer => new DeleteTopicsAnswer([.. ((DeleteTopicsAnswer)answer).Topics, .. refused.Select(static topic => new DeletedTopic(topic, No))]));
            case CreatePartitionsRequest create when Out(create.Topics, topic => may.Topic(Operation.Alter, topic.Name)) is var (rest, refused):
                return (create with { Topics = rest }, answer => new CreatePartitionsAnswer([.. ((CreatePartitionsAnswer)answer).Topics, .. refused.Select(static topic => new TopicOutcome(topic.Name, No))]));
            case DescribeConfigsRequest describe when Out(describe.Resources, resource => MayConfigure(Operation.DescribeConfigs, resource.Type, resource.Name)) is var (rest, refused):
                return (describe with { Resources = rest }, answer => (DescribeConfigsAnswer)answer with
                {
                    Resources = [.. ((DescribeConfigsAnswer)answer).Resources, .. refused.Select(static resource => new DescribedResource(ConfigError(resource.Type), resource.Type, resource.Name, []))],
                });
            case AlterConfigsRequest alter when Out(alter.Resources, resource => MayConfigure(Operation.AlterConfigs, resource.Type, resource.Name)) is var (rest, refused):
                return (alter with { Resources = rest }, answer => new AlterConfigsAnswer(
                    [.. ((AlterConfigsAnswer)answer).Resources, .. refused.Select(static resource => new AlteredResource(resource.Type, resource.Name, ConfigError(resource.Type)))]));
            case FindCoordinatorRequest { Kind: FindCoordinatorRequest.Group } find when Out(find.Keys, group => may.Group(Operation.Describe, group)) is var (rest, refused):
                return (find with { Keys = rest }, answer => new FindCoordinatorAnswer(
                    [.. ((FindCoordinatorAnswer)answer).Found, .. refused.Select(static group => new FoundCoordinator(group, KafkaError.GroupAuthorizationFailed, null))]));
            default:
                return (request, null);
        }
    }

    /// <summary>Lists without what the client may not know of, and its rights where it asked for them.</summary>
    public static IKafkaAnswer Show(IKafkaAnswer answer, object request, KafkaRights may) => answer switch
    {
        MetadataAnswer metadata => metadata with
        {
            Topics =
            [
                .. metadata.Topics.Where(topic => request is MetadataRequest { Topics: not null } || (topic.Name is { } name && may.Topic(Operation.Describe, name)))
                    .Select(topic => topic is { Rights: not MetadataAnswer.RightsNotAsked, Name: { } name } ? topic with { Rights = may.BitsOf(name) } : topic),
            ],
            ClusterRights = metadata.ClusterRights == MetadataAnswer.RightsNotAsked ? metadata.ClusterRights : may.BitsOfCluster(),
        },
        DescribeClusterAnswer { Rights: not MetadataAnswer.RightsNotAsked } cluster => cluster with { Rights = may.BitsOfCluster() },
        ListGroupsAnswer list => list with { Groups = [.. list.Groups.Where(group => may.Group(Operation.Describe, group.Group))] },
        _ => answer,
    };

    /// <summary>The items that are allowed and those that are not; null, the usual case, when all are.</summary>
    private static (IReadOnlyList<T> Allowed, IReadOnlyList<T> Refused)? Out<T>(IReadOnlyList<T> items, Func<T, bool> isAllowed)
    {
        bool[] allowed = [.. items.Select(isAllowed)];
        return Array.TrueForAll(allowed, static item => item) ? null : ([.. items.Where((_, at) => allowed[at])], [.. items.Where((_, at) => !allowed[at])]);
    }

    private static IEnumerable<TopicItems<TOut>> Errors<TIn, TOut>(IEnumerable<TopicItems<TIn>> topics, Func<TIn, TOut> errorOf) =>
        topics.Select(topic => new TopicItems<TOut>(topic.Topic, [.. topic.Partitions.Select(errorOf)]));
}
