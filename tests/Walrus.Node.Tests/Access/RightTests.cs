using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Frontends.Kafka.Access;
using Walrus.Broker.Security;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Node.Tests.Access;

/// <summary>
/// A row for each request of each protocol: allowed with its grants, refused without, refused with a deny. A new request without a row
/// fails.
/// </summary>
public sealed class RightTests
{
    private const string Topic = "orders";
    private const string Group = "billing";
    private const string Id = "payments";
    private const string Secret = "secret";

    private static readonly TopicReference Named = new(Guid.Empty, Topic);
    private static readonly MemberReference Member = new("m", null, 1);

    /// <summary>One request of each kind, and what it needs; nothing for those that every client that has logged in may send.</summary>
    private static readonly Dictionary<ApiKey, (object? Request, (Operation, ResourceKind)[] Needs)> Kafka = new()
    {
        [ApiKey.ApiVersions] = (null, []),
        [ApiKey.SaslHandshake] = (null, []),
        [ApiKey.SaslAuthenticate] = (null, []),
        [ApiKey.ListGroups] = (new ListGroupsRequest([], []), []), // The answer holds what may be described.
        [ApiKey.DescribeCluster] = (new DescribeClusterRequest(false, 1), []),
        [ApiKey.Produce] = (new ProduceRequest(
            null,
            1,
            default,
            [new TopicItems<ProducePartition>(Topic, [new ProducePartition(0, null)])]), [(Operation.Write, ResourceKind.Topic)]),
        [ApiKey.Fetch] =
            (new FetchRequest(-1, default, 0, 0, false, 0, 0, [new FetchTopic(Named, [])]), [(Operation.Read, ResourceKind.Topic)]),
        [ApiKey.ListOffsets] =
            (new ListOffsetsRequest([new TopicItems<OffsetQuery>(Topic, [])]), [(Operation.Describe, ResourceKind.Topic)]),
        [ApiKey.Metadata] = (new MetadataRequest([Named], false, false, false), [(Operation.Describe, ResourceKind.Topic)]),
        [ApiKey.OffsetCommit] = (new OffsetCommitRequest(Group, Member, [new TopicItems<CommittedPosition>(Topic, [])]),
            [(Operation.Read, ResourceKind.Group), (Operation.Read, ResourceKind.Topic)]),
        [ApiKey.OffsetFetch] = (new OffsetFetchRequest([new GroupPositionsQuery(Group, null)]), [(Operation.Describe, ResourceKind.Group)]),
        [ApiKey.FindCoordinator] =
            (new FindCoordinatorRequest(FindCoordinatorRequest.Group, [Group]), [(Operation.Describe, ResourceKind.Group)]),
        [ApiKey.JoinGroup] =
            (new JoinGroupRequest(Group, default, default, "", null, "consumer", []), [(Operation.Read, ResourceKind.Group)]),
        [ApiKey.SyncGroup] = (new SyncGroupRequest(Group, Member, null, null, false, []), [(Operation.Read, ResourceKind.Group)]),
        [ApiKey.Heartbeat] = (new HeartbeatRequest(Group, Member), [(Operation.Read, ResourceKind.Group)]),
        [ApiKey.LeaveGroup] = (new LeaveGroupRequest(Group, []), [(Operation.Read, ResourceKind.Group)]),
        [ApiKey.DescribeGroups] = (new DescribeGroupsRequest([Group], false), [(Operation.Describe, ResourceKind.Group)]),
        [ApiKey.DeleteGroups] = (new DeleteGroupsRequest([Group]), [(Operation.Delete, ResourceKind.Group)]),
        [ApiKey.OffsetDelete] = (new OffsetDeleteRequest(Group, [new TopicItems<int>(Topic, [0])]),
            [(Operation.Delete, ResourceKind.Group), (Operation.Read, ResourceKind.Topic)]),
        [ApiKey.CreateTopics] =
            (new CreateTopicsRequest([new NewTopic(Topic, 1, 1, [], [])], default, false), [(Operation.Create, ResourceKind.Topic)]),
        [ApiKey.DeleteTopics] = (new DeleteTopicsRequest([Named], default), [(Operation.Delete, ResourceKind.Topic)]),
        [ApiKey.DeleteRecords] =
            (new DeleteRecordsRequest([new TopicItems<RecordsBefore>(Topic, [])]), [(Operation.Delete, ResourceKind.Topic)]),
        [ApiKey.CreatePartitions] =
            (new CreatePartitionsRequest([new GrowingTopic(Topic, 2, null)], default, false), [(Operation.Alter, ResourceKind.Topic)]),
        [ApiKey.InitProducerId] = (new InitProducerIdRequest(null), [(Operation.Write, ResourceKind.Topic)]),
        [ApiKey.OffsetForLeaderEpoch] =
            (new OffsetForLeaderEpochRequest([new TopicItems<EpochQuery>(Topic, [])]), [(Operation.Describe, ResourceKind.Topic)]),
        [ApiKey.DescribeConfigs] = (new DescribeConfigsRequest([new ConfigQuery(ConfigResource.Topic, Topic, null)], false),
            [(Operation.DescribeConfigs, ResourceKind.Topic)]),
        [ApiKey.AlterConfigs] = (new AlterConfigsRequest([new ConfigChanges(ConfigResource.Topic, Topic, [])], false, true),
            [(Operation.AlterConfigs, ResourceKind.Topic)]),
        [ApiKey.IncrementalAlterConfigs] = (new AlterConfigsRequest([new ConfigChanges(ConfigResource.Broker, "1", [])], false, false),
            [(Operation.AlterConfigs, ResourceKind.Cluster)]),
        [ApiKey.DescribeLogDirs] = (new DescribeLogDirsRequest(null), [(Operation.Describe, ResourceKind.Cluster)]),
        [ApiKey.DescribeAcls] = (new DescribeAclsRequest(default), [(Operation.Describe, ResourceKind.Cluster)]),
        [ApiKey.CreateAcls] = (new CreateAclsRequest([default]), [(Operation.Alter, ResourceKind.Cluster)]),
        [ApiKey.DeleteAcls] = (new DeleteAclsRequest([default]), [(Operation.Alter, ResourceKind.Cluster)]),
        [ApiKey.DescribeUserScramCredentials] = (new DescribeScramUsersRequest(null), [(Operation.Describe, ResourceKind.Cluster)]),
        [ApiKey.AlterUserScramCredentials] =
            (new AlterScramUsersRequest([new ScramDeletion("x", 1)], []), [(Operation.Alter, ResourceKind.Cluster)]),
        [ApiKey.AddPartitionsToTxn] = (new AddPartitionsToTxnRequest(Id, default, [new TopicPartitions(Topic, [0])]),
            [(Operation.Write, ResourceKind.TransactionalId), (Operation.Write, ResourceKind.Topic)]),
        [ApiKey.AddOffsetsToTxn] = (new AddOffsetsToTxnRequest(Id, default, Group),
            [(Operation.Write, ResourceKind.TransactionalId), (Operation.Read, ResourceKind.Group)]),
        [ApiKey.TxnOffsetCommit] = (new TxnOffsetCommitRequest(Id, Group, default, Member, [new TopicItems<CommittedPosition>(Topic, [])]),
            [(Operation.Write, ResourceKind.TransactionalId), (Operation.Read, ResourceKind.Group), (Operation.Read, ResourceKind.Topic)]),
        [ApiKey.EndTxn] = (new EndTxnRequest(Id, default, true), [(Operation.Write, ResourceKind.TransactionalId)]),
        [ApiKey.DescribeProducers] =
            (new DescribeProducersRequest([new TopicItems<int>(Topic, [0])]), [(Operation.Read, ResourceKind.Topic)]),
        [ApiKey.DescribeTransactions] = (new DescribeTransactionsRequest([Id]), [(Operation.Describe, ResourceKind.TransactionalId)]),
        [ApiKey.ListTransactions] = (new ListTransactionsRequest([], []), []), // The response is filtered.
        [ApiKey.ConsumerGroupHeartbeat] = (new ConsumerGroupHeartbeatRequest(Group, "m", 0) { Topics = [Topic] },
            [(Operation.Read, ResourceKind.Group), (Operation.Describe, ResourceKind.Topic)]),
        [ApiKey.ConsumerGroupDescribe] = (new ConsumerGroupDescribeRequest([Group], false), [(Operation.Describe, ResourceKind.Group)]),
        [ApiKey.ShareGroupHeartbeat] = (new ShareGroupHeartbeatRequest(Group, "m", 0, null, [Topic]),
            [(Operation.Read, ResourceKind.Group), (Operation.Describe, ResourceKind.Topic)]),
        [ApiKey.ShareGroupDescribe] = (new ShareGroupDescribeRequest([Group], false), [(Operation.Describe, ResourceKind.Group)]),

        // QueueAccessTests covers the topics of the next five.
        [ApiKey.ShareFetch] = (new ShareFetchRequest(Group, "m", 0) { IsFetch = true }, [(Operation.Read, ResourceKind.Group)]),
        [ApiKey.ShareAcknowledge] = (new ShareFetchRequest(Group, "m", 1), [(Operation.Read, ResourceKind.Group)]),
        [ApiKey.DescribeShareGroupOffsets] =
            (new DescribeShareGroupOffsetsRequest([new(Group, null)]), [(Operation.Describe, ResourceKind.Group)]),
        [ApiKey.AlterShareGroupOffsets] = (new AlterShareGroupOffsetsRequest(Group, []), [(Operation.Read, ResourceKind.Group)]),
        [ApiKey.DeleteShareGroupOffsets] = (new DeleteShareGroupOffsetsRequest(Group, []), [(Operation.Delete, ResourceKind.Group)]),
        [ApiKey.ElectLeaders] = (new ElectLeadersRequest(null), [(Operation.Alter, ResourceKind.Cluster)]),
        [ApiKey.AlterPartitionReassignments] = (new AlterReassignmentsRequest(true, []), [(Operation.Alter, ResourceKind.Cluster)]),
        [ApiKey.ListPartitionReassignments] = (new ListReassignmentsRequest(), [(Operation.Describe, ResourceKind.Cluster)]),
        [ApiKey.DescribeClientQuotas] = (new DescribeClientQuotasRequest([], false), [(Operation.DescribeConfigs, ResourceKind.Cluster)]),
        [ApiKey.AlterClientQuotas] = (new AlterClientQuotasRequest([], false), [(Operation.AlterConfigs, ResourceKind.Cluster)]),
        [ApiKey.DescribeQuorum] = (new DescribeQuorumRequest(), [(Operation.Describe, ResourceKind.Cluster)]),
        [ApiKey.ListConfigResources] = (new ListConfigResourcesRequest([]), [(Operation.DescribeConfigs, ResourceKind.Cluster)]),
        [ApiKey.DescribeTopicPartitions] =
            (new DescribeTopicPartitionsRequest([Topic], 1, null).ToMetadata(), [(Operation.Describe, ResourceKind.Topic)]),
    };

    public static TheoryData<string> TextKinds => [.. Enum.GetNames<RequestKind>()];

    public static TheoryData<ApiKey> KafkaKeys => [.. ApiVersionTable.All.Select(range => range.Key)];

    [Theory]
    [MemberData(nameof(TextKinds))]
    public void TextRequest_OfEveryKind_NeedsItsGrants(string name)
    {
        RequestKind kind = Enum.Parse<RequestKind>(name);
        RequestRight right = RequestRight.All[kind];
        Request request = new() { Kind = kind, Topic = new TopicName(Topic), Group = new GroupRequest { Group = new CursorName(Group) } };
        string group = kind == RequestKind.Get ? CursorName.Shared.Value : Group;
        bool IsAllowed(AccessTable table) =>
            new Authorizer(() => table, recovers: false, new AuditLog(NullLoggerFactory.Instance))
                .Authorize(Client(), request.Kind, request.Topic, request.Group?.Group.Value) is null;
        Grant[] needed =
        [
            .. right.Operation == Operation.None
                ? []
                : new[] { To(right.Operation, right.Resource == ResourceKind.None ? ResourceKind.Topic : right.Resource) },
            .. right.GroupOperation == Operation.None ? [] : new[] { To(right.GroupOperation, ResourceKind.Group) with { Name = group } },
        ];
        CheckAll(needed, IsAllowed);
    }

    [Theory]
    [MemberData(nameof(KafkaKeys))]
    public void KafkaRequest_OfEveryKind_NeedsItsGrants(ApiKey key)
    {
        (object? request, (Operation, ResourceKind)[] needs) = Kafka[key];
        if (request is null)
        {
            return;
        }

        CheckAll([.. needs.Select(need => To(need.Item1, need.Item2))], table =>
        {
            KafkaRights may = new(Client(), table);
            return KafkaAuthorizer.RejectedWhole(request, 2, may) is null && KafkaRequestFilter.Split(request, may, default).Add is null;
        });
    }

    [Theory]
    [MemberData(nameof(KafkaKeys))]
    public void KafkaRequest_WithAllowedAndForbiddenItems_KeepsExactlyTheAllowedOnes(ApiKey key)
    {
        (object? request, (Operation, ResourceKind)[] needs) = Kafka[key];
        KafkaRights may = new(Client(), Table([.. needs.Select(need => To(need.Item1, need.Item2))]));
        if (request is AddPartitionsToTxnRequest add)
        {
            // As in Kafka, no partition is added if one is forbidden.
            ((PartitionErrorsResponse)KafkaAuthorizer.RejectedWhole(add with { Topics = [new(Secret, [0]), .. add.Topics] }, 3, may)!)
                .Topics
                .Select(topic => topic.Partitions[0].Error)
                    .ShouldBe([KafkaError.TopicAuthorizationFailed, KafkaError.OperationNotAttempted]);
            return;
        }

        if (request is ConsumerGroupHeartbeatRequest heartbeat)
        {
            KafkaAuthorizer.RejectedWhole(heartbeat with { Topics = [Topic, Secret] }, 1, may)
                .ShouldBe(new ConsumerGroupHeartbeatResponse(KafkaError.TopicAuthorizationFailed));
            return;
        }

        if (request is ShareGroupHeartbeatRequest share)
        {
            KafkaAuthorizer.RejectedWhole(share with { Topics = [Topic, Secret] }, 1, may)
                .ShouldBe(new ConsumerGroupHeartbeatResponse(KafkaError.TopicAuthorizationFailed));
            return;
        }

        if (WithForbiddenItem(request) is not { } mixed)
        {
            ItemsOf(request).ShouldBeEmpty("a request with a list of resources needs a mixed case");
            return;
        }

        KafkaAuthorizer.RejectedWhole(mixed, 8, may).ShouldBeNull();
        FilteredRequest filtered = KafkaRequestFilter.Split(mixed, may, default);
        ItemsOf(filtered.Request).ShouldHaveSingleItem().ShouldBe(ItemsOf(request).Single());
        filtered.Add.ShouldNotBeNull();
    }

    [Fact]
    public void TransactionalProduceAndInit_WithoutAGrantOnTheId_AreRejected()
    {
        object[] requests = [new InitProducerIdRequest(Id), (ProduceRequest)Kafka[ApiKey.Produce].Request! with { TransactionalId = Id }];
        foreach (object request in requests)
        {
            CheckAll(
                [To(Operation.Write, ResourceKind.TransactionalId)],
                table => KafkaAuthorizer.RejectedWhole(request, 4, new KafkaRights(Client(), table)) is null);
        }
    }

    [Fact]
    public void KafkaRequest_WithAnUnresolvedTopicId_DoesNotReachTheHandler()
    {
        DeleteTopicsRequest request = new([new TopicReference(Guid.AllBitsSet, null)], default);
        FilteredRequest filtered =
            KafkaRequestFilter.Split(request, new(Client(), Table([])), new TopicIds(null, KafkaError.UnknownTopicId));
        ItemsOf(filtered.Request).ShouldBeEmpty();
        ((DeleteTopicsResponse)filtered.Add!(new DeleteTopicsResponse([]))).Topics.Single().Error.ShouldBe(KafkaError.UnknownTopicId);
    }

    private static IEnumerable<object> ItemsOf(object? request) => (request?.GetType().GetProperties() ?? [])
        .Where(property => property.Name is "Topics" or "Groups" or "Keys" or "TransactionalIds" or "Resources")
        .SelectMany(property => (property.GetValue(request) as System.Collections.IEnumerable)?.Cast<object>() ?? []);

    private static object? WithForbiddenItem(object? request) => request switch
    {
        ProduceRequest one => one with { Topics = [new(Secret, []), .. one.Topics] },
        FetchRequest one => one with { Topics = [new(new(Guid.Empty, Secret), []), .. one.Topics] },
        ListOffsetsRequest one => one with { Topics = [new(Secret, []), .. one.Topics] },
        MetadataRequest one => one with { Topics = [new(Guid.Empty, Secret), .. one.Topics!] },
        OffsetCommitRequest one => one with { Topics = [new(Secret, []), .. one.Topics] },
        OffsetFetchRequest one => one with { Groups = [new(Secret, null), .. one.Groups] },
        OffsetDeleteRequest one => one with { Topics = [new(Secret, []), .. one.Topics] },
        FindCoordinatorRequest one => one with { Keys = [Secret, .. one.Keys] },
        DescribeGroupsRequest one => one with { Groups = [Secret, .. one.Groups] },
        ConsumerGroupDescribeRequest one => one with { Groups = [Secret, .. one.Groups] },
        ShareGroupDescribeRequest one => one with { Groups = [Secret, .. one.Groups] },
        DescribeShareGroupOffsetsRequest one => one with { Groups = [new(Secret, null), .. one.Groups] },
        DeleteGroupsRequest one => one with { Groups = [Secret, .. one.Groups] },
        CreateTopicsRequest one => one with { Topics = [new(Secret, 1, 1, [], []), .. one.Topics] },
        DeleteTopicsRequest one => one with { Topics = [new(Guid.Empty, Secret), .. one.Topics] },
        DeleteRecordsRequest one => one with { Topics = [new(Secret, []), .. one.Topics] },
        CreatePartitionsRequest one => one with { Topics = [new(Secret, 2, null), .. one.Topics] },
        OffsetForLeaderEpochRequest one => one with { Topics = [new(Secret, []), .. one.Topics] },
        DescribeConfigsRequest one => one with { Resources = [new(ConfigResource.Topic, Secret, null), .. one.Resources] },
        AlterConfigsRequest one => one with { Resources = [new(ConfigResource.Topic, Secret, []), .. one.Resources] },
        TxnOffsetCommitRequest one => one with { Topics = [new(Secret, []), .. one.Topics] },
        DescribeProducersRequest one => one with { Topics = [new(Secret, []), .. one.Topics] },
        DescribeTransactionsRequest one => one with { TransactionalIds = [Secret, .. one.TransactionalIds] },
        _ => null,
    };

    private static void CheckAll(Grant[] needed, Predicate<AccessTable> isAllowed)
    {
        isAllowed(Table(needed)).ShouldBeTrue();
        foreach (Grant grant in needed)
        {
            isAllowed(Table([.. needed.Where(other => other != grant)])).ShouldBeFalse($"without {grant}");
            isAllowed(Table([.. needed, grant with { IsDenied = true }])).ShouldBeFalse($"with {grant} denied");
            Grant[] others = [.. needed.Where(other => other != grant)];
            foreach ((Grant[] grants, bool expected) in CasesOf(grant))
            {
                isAllowed(Table([.. others, .. grants])).ShouldBe(expected, string.Join(", ", grants));
            }
        }
    }

    /// <summary>Variants of a user's grant, and whether they allow a member of the groups <c>ops</c> and <c>interns</c>.</summary>
    private static (Grant[], bool)[] CasesOf(Grant user)
    {
        Grant ops = user with { User = "ops", IsGroup = true };
        return
        [
            ([ops], true),
            ([ops, ops with { User = "other", IsDenied = true }], true),
            ([ops with { User = "other" }, ops with { User = user.User }, user with { User = "ops" }], false),
            ([ops, user with { IsDenied = true }], false),
            ([user, ops with { IsDenied = true }], false),
            ([ops, ops with { User = "interns", IsDenied = true }], false),
        ];
    }

    private static ClientSession Client()
    {
        ClientSession session = new("10.0.0.1", isSecure: false);
        session.Enter("shop", new LoginTerms { Groups = new HashSet<string> { "ops", "interns" } });
        return session;
    }

    private static Grant To(Operation operation, ResourceKind resource) => new(
        "shop",
        Grant.Any,
        resource,
        resource switch { ResourceKind.Topic => Topic, ResourceKind.Group => Group, ResourceKind.TransactionalId => Id,
            _ => Grant.ClusterName },
        NamePattern.Literal,
        operation,
        IsDenied: false);

    private static AccessTable Table(IReadOnlyList<Grant> grants)
    {
        ImmutableArray<AccessChange> changes =
        [
            new SetUser(new User("boss") { IsAdministrator = true }),
            new SetMode(AccessMode.Required),
            .. grants.Select(grant => new AddGrant(grant)),
        ];
        return AccessChanges.Apply(AccessTable.Empty, 0, changes).Table;
    }
}
