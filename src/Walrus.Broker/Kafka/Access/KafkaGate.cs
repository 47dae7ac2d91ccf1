using Walrus.Broker.Access;
using Walrus.Kafka;
using Walrus.Security;

namespace Walrus.Broker.Kafka.Access;

/// <summary>
/// Stands before every request of a Kafka client. What the client may not do is answered with Kafka's errors and taken out of the request, so that handlers
/// know nothing of grants. What another node has sent on was judged there.
/// </summary>
internal sealed class KafkaGate(KafkaDispatcher requests, KafkaContext context, AccessDoor door)
{
    /// <summary>What never comes to the other handlers.</summary>
    public static IReadOnlyList<ApiKey> Keys { get; } =
    [
        ApiKey.SaslHandshake, ApiKey.SaslAuthenticate, ApiKey.DescribeAcls, ApiKey.CreateAcls, ApiKey.DeleteAcls, ApiKey.DescribeUserScramCredentials, ApiKey.AlterUserScramCredentials,
    ];

    private readonly KafkaLogin _login = new(door.Desk);
    private readonly AclHandler _acls = new(context, door.Audit);

    /// <inheritdoc cref="AccessGate.RequestBytesMax"/>
    public int RequestBytesMax(ClientSession session, int limit) => door.Gate.RequestBytesMax(session, limit);

    /// <inheritdoc cref="UserRates.HoldBackAsync"/>
    public ValueTask HoldBackAsync(ClientSession session, long bytes, Func<bool> isOver) => door.Rates.HoldBackAsync(session, bytes, isOver);

    /// <inheritdoc cref="IKafkaHandler.HandleAsync"/>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        ClientSession session = call.Session;
        AccessTable table = door.Gate.Table;
        switch (call.Fields)
        {
            case SaslHandshakeRequest or SaslAuthenticateRequest:
                return _login.HandleAsync(call);
            case ApiVersionsRequest or UnsupportedApiVersions:
                return requests.HandleAsync(call);
        }

        if (session.User is null)
        {
            // As Kafka does it: a client that should log in and does not hears nothing.
            return table.Mode == AccessMode.Required ? new ValueTask<KafkaReply>(new KafkaReply(null) { EndsConnection = true })
                : AclHandler.Takes(call.Fields) ? _acls.HandleAsync(call)
                : requests.HandleAsync(call);
        }

        return HandleAsync(call, new KafkaRights(session, table));
    }

    private async ValueTask<KafkaReply> HandleAsync(KafkaCall call, KafkaRights may)
    {
        if (RefusedWhole(call.Fields, may) is { } refused)
        {
            door.Audit.Refused(call.Session, call.Header.Range.Key.ToString());
            return new KafkaReply(refused);
        }

        if (AclHandler.Takes(call.Fields))
        {
            return await _acls.HandleAsync(call);
        }

        (object allowed, Func<IKafkaAnswer, IKafkaAnswer>? add) = KafkaParts.Split(call.Fields, may, id => context.FindById(id)?.Name.Value);
        if (add is not null)
        {
            door.Audit.Refused(call.Session, $"{call.Header.Range.Key} of some of what it asks for");
        }

        KafkaReply reply = await requests.HandleAsync(ReferenceEquals(allowed, call.Fields) ? call : call with { Fields = allowed });
        return reply.Answer is { } answer ? reply with { Answer = KafkaParts.Show(add is null ? answer : add(answer), call.Fields, may) } : reply;
    }

    /// <summary>The answer to a request that is refused as one; null when at least a part of it may be carried out.</summary>
    internal static IKafkaAnswer? RefusedWhole(object request, KafkaRights may) => request switch
    {
        JoinGroupRequest join when !may.Group(Operation.Read, join.Group) => new JoinGroupAnswer(KafkaError.GroupAuthorizationFailed),
        SyncGroupRequest sync when !may.Group(Operation.Read, sync.Group) => new SyncGroupAnswer(KafkaError.GroupAuthorizationFailed, null, null, default),
        HeartbeatRequest heartbeat when !may.Group(Operation.Read, heartbeat.Group) => new HeartbeatAnswer(KafkaError.GroupAuthorizationFailed),
        LeaveGroupRequest leave when !may.Group(Operation.Read, leave.Group) => new LeaveGroupAnswer(KafkaError.GroupAuthorizationFailed, []),
        OffsetCommitRequest commit when !may.Group(Operation.Read, commit.Group) => Refused(commit.Topics, static position => position.Partition, KafkaError.GroupAuthorizationFailed),
        OffsetCommitRequest commit when commit.Topics.Any(topic => !may.Topic(Operation.Read, topic.Topic)) => Refused(commit.Topics, static position => position.Partition, KafkaError.TopicAuthorizationFailed),
        OffsetDeleteRequest delete when !may.Group(Operation.Delete, delete.Group) => new OffsetDeleteAnswer(KafkaError.GroupAuthorizationFailed, []),
        OffsetDeleteRequest delete when delete.Topics.Any(topic => !may.Topic(Operation.Read, topic.Topic)) =>
            new OffsetDeleteAnswer(KafkaError.None, Refused(delete.Topics, static partition => partition, KafkaError.TopicAuthorizationFailed).Topics),
        OffsetFetchRequest fetch when fetch.Groups.Any(query => !may.Group(Operation.Describe, query.Group)) =>
            new OffsetFetchAnswer([.. fetch.Groups.Select(static query => new GroupPositions(query.Group, KafkaError.GroupAuthorizationFailed, []))]),
        DescribeGroupsRequest describe when describe.Groups.Any(group => !may.Group(Operation.Describe, group)) =>
            new DescribeGroupsAnswer([.. describe.Groups.Select(static group => new DescribedGroup(KafkaError.GroupAuthorizationFailed, group, "", "", "", [], MetadataAnswer.RightsNotAsked))]),
        DeleteGroupsRequest delete when delete.Groups.Any(group => !may.Group(Operation.Delete, group)) =>
            new DeleteGroupsAnswer([.. delete.Groups.Select(static group => new DeletedGroup(group, KafkaError.GroupAuthorizationFailed))]),
        FindCoordinatorRequest { Kind: FindCoordinatorRequest.Transaction } find when find.Keys.Any(name => !may.Transaction(Operation.Describe, name)) =>
            new FindCoordinatorAnswer([.. find.Keys.Select(static name => new FoundCoordinator(name, KafkaError.TransactionalIdAuthorizationFailed, null))]),
        InitProducerIdRequest { TransactionalId: null } when !may.AnyTopic(Operation.Write) && !may.Cluster(Operation.IdempotentWrite) => new InitProducerIdAnswer(KafkaError.ClusterAuthorizationFailed),
        DescribeLogDirsRequest when !may.Cluster(Operation.Describe) => new DescribeLogDirsAnswer(KafkaError.ClusterAuthorizationFailed, "", [], -1, -1),
        DescribeAclsRequest when !may.Cluster(Operation.Describe) => new DescribeAclsAnswer(KafkaError.ClusterAuthorizationFailed, []),
        CreateAclsRequest create when !may.Cluster(Operation.Alter) => new CreateAclsAnswer([.. create.Entries.Select(static _ => (KafkaError.ClusterAuthorizationFailed, (string?)null))]),
        DeleteAclsRequest delete when !may.Cluster(Operation.Alter) =>
            new DeleteAclsAnswer([.. delete.Filters.Select(static _ => (KafkaError.ClusterAuthorizationFailed, (IReadOnlyList<AclEntry>)[]))]),
        DescribeScramUsersRequest when !may.Cluster(Operation.Describe) => new DescribeScramUsersAnswer(KafkaError.ClusterAuthorizationFailed, []),
        AlterScramUsersRequest alter when !may.Cluster(Operation.Alter) => new AlterScramUsersAnswer(
            [.. alter.Deletions.Select(static item => item.User).Concat(alter.Upsertions.Select(static item => item.User)).Distinct(StringComparer.Ordinal).Select(static user => (user, KafkaError.ClusterAuthorizationFailed, (string?)null))]),
        _ => null,
    };

    private static OffsetCommitAnswer Refused<T>(IReadOnlyList<TopicItems<T>> topics, Func<T, int> partitionOf, KafkaError error) =>
        new([.. topics.Select(topic => new TopicItems<PartitionError>(topic.Topic, [.. topic.Partitions.Select(item => new PartitionError(partitionOf(item), error))]))]);
}
