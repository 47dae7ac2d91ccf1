using System.Net;
using Walrus.Broker.Configuration;
using Walrus.Client;
using Walrus.Kafka;
using Walrus.Peers;
using Walrus.Protocol;
using static Walrus.Node.Tests.Access.SecuredNode;

namespace Walrus.Node.Tests.Access;

/// <summary>Authorization on two nodes. One of them relays each group request.</summary>
public sealed class ClusterAccessTests : IAsyncLifetime
{
    private const KafkaError TopicDenied = KafkaError.TopicAuthorizationFailed;

    private readonly List<NodeFixture> _nodes = [];

    public async ValueTask InitializeAsync()
    {
        NodeOptions options = new() { AdminPassword = "admin" };
        _nodes.Add(await NodeFixture.StartAsync(options));
        await _nodes[0].ChangeAsync(new AccessPatch
        {
            Users = [User("app"), User("monitor")],
            Grants =
            [
                new("app", "read", "topic", "logs"), new("app", "all", "group", "mine"), new("app", "describe", "topic", "new-", true),
                new("app", "create", "topic", "new-allowed"), new("monitor", "describe", "cluster", "kafka-cluster"),
            ],
        });
        await using WalrusClient admin = _nodes[0].ClientOf("admin");
        await admin.RegisterAsync("secret");
        PeerAddress first = new("127.0.0.1", _nodes[0].Host.Raft.Port);
        _nodes.Add(await NodeFixture.StartAsync(options with { NodeId = new NodeId(2), Join = first }));
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));

    [Fact]
    public async Task GroupRequests_WithAForbiddenItem_ExecuteOnlyTheOthers()
    {
        foreach (NodeFixture node in _nodes)
        {
            using SaslConnection admin = await SaslConnection.OpenAsync(node, "admin");
            using SaslConnection app = await SaslConnection.OpenAsync(node, "app");
            await Wait.UntilAsync(async () =>
            {
                await admin.CallAsync(ApiKey.FindCoordinator, 0, to => to.Text("mine"), static (ref KafkaReader from) => from.Int16());
                return (await CommitAsync(admin, 1)).All(error => error == KafkaError.None);
            });

            (await CommitAsync(app, 2)).ShouldBe([KafkaError.None, TopicDenied]);
            (await FetchAsync(admin, null)).ShouldBe(["logs 2 None", "secret 1 None"]);
            (await FetchAsync(app, null)).ShouldBe(["logs 2 None"]);
            (await FetchAsync(app, [new("logs", [0]), new("secret", [0])])).ShouldBe(["logs 2 None", $"secret -1 {TopicDenied}"]);

            DescribeGroupsRequest describe = new(["mine", "other"], WantsRights: true);
            (await app.CallAsync(ApiKey.DescribeGroups, 5, describe.Write, DescribeGroupsResponse.Read)).Groups.Select(group => group.Error)
                .ShouldBe([KafkaError.None, KafkaError.GroupAuthorizationFailed]);

            OffsetDeleteRequest delete = new("mine", [new("logs", [0]), new("secret", [0])]);
            (await app.CallAsync(ApiKey.OffsetDelete, 0, delete.Write, OffsetDeleteResponse.Read)).Topics
                .Select(topic => topic.Partitions[0].Error).ShouldBe([KafkaError.None, TopicDenied]);
            (await FetchAsync(admin, null)).ShouldBe(["secret 1 None"]);
        }

        using Confluent.Kafka.IAdminClient monitor = _nodes[0].KafkaAdminOf("monitor");
        (await monitor.ListConsumerGroupsAsync()).Valid.ShouldHaveSingleItem().GroupId.ShouldBe("mine");
    }

    [Fact]
    public async Task Metadata_WithMixedTopics_CreatesOnlyThoseWithTheCreateGrant()
    {
        using SaslConnection app = await SaslConnection.OpenAsync(_nodes[0], "app");
        string[] topics = ["secret", "new-denied", "new-allowed", "logs"];

        await app.CallAsync(ApiKey.Metadata, 1, to => to.Values(topics, (at, name) => at.Text(name)), static (ref KafkaReader _) => 0);

        await using WalrusClient admin = _nodes[0].ClientOf("admin");
        (await admin.TopicsAsync()).Select(topic => topic.Name).ShouldBe(["logs", "new-allowed", "secret"], ignoreOrder: true);
    }

    [Fact]
    public async Task CreateAcls_ConcurrentlyOnBothNodes_AllSucceed()
    {
        KafkaError[] errors = await Task.WhenAll(Enumerable.Range(0, 20).Select(async number =>
        {
            using SaslConnection admin = await SaslConnection.OpenAsync(_nodes[number % 2], "admin");
            return await admin.CallAsync(ApiKey.CreateAcls, 1, to => WriteAcl(to, $"t{number}"), static (ref KafkaReader from) =>
            {
                _ = from.Int64(); // The throttle time and the count.
                return (KafkaError)from.Int16();
            });
        }));

        errors.ShouldAllBe(error => error == KafkaError.None);
        await Wait.UntilAsync(() => _nodes[0].Part.View.State.Access.Grants.Count(grant => grant.User == "bulk") == 20);

        static void WriteAcl(KafkaWriter to, string topic)
        {
            to.Count(1);
            to.Int8((sbyte)Security.ResourceKind.Topic);
            to.Text(topic);
            to.Int8((sbyte)Security.NamePattern.Literal);
            to.Text("User:bulk");
            to.Text("*");
            to.Int8((sbyte)Security.Operation.Read);
            to.Int8(AclEntry.Allow);
        }
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task Metrics_OfANodeWithoutAMajority_StillNeedALogin()
    {
        await _nodes[0].Host.StopAsync();
        await Wait.UntilAsync(async () => (await _nodes[1].HttpGetAsync("/readyz")).Status != HttpStatusCode.OK);

        (await _nodes[1].HttpGetAsync("/metrics")).Status.ShouldBe(HttpStatusCode.Unauthorized);
        (await _nodes[1].StatusAsync(Basic("monitor"), "metrics")).ShouldBe(HttpStatusCode.OK);
    }

    private static async Task<IEnumerable<KafkaError>> CommitAsync(SaslConnection client, long offset)
    {
        CommittedPosition[] positions = [new(0, offset, -1, "")];
        OffsetCommitRequest commit = new("mine", new MemberReference("", null, -1), [new("logs", positions), new("secret", positions)]);
        OffsetCommitResponse response = await client.CallAsync(ApiKey.OffsetCommit, 8, commit.Write, OffsetCommitResponse.Read);
        return response.Topics.Select(topic => topic.Partitions[0].Error);
    }

    private static async Task<IEnumerable<string>> FetchAsync(SaslConnection client, TopicPartitions[]? topics)
    {
        OffsetFetchRequest fetch = new([new GroupPositionsQuery("mine", topics)]);
        return (await client.CallAsync(ApiKey.OffsetFetch, 8, fetch.Write, OffsetFetchResponse.Read)).Groups[0].Topics
            .Select(topic => $"{topic.Topic} {topic.Partitions[0].Offset} {topic.Partitions[0].Error}").Order(StringComparer.Ordinal);
    }
}
