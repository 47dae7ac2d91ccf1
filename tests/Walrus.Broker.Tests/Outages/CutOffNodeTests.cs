using System.Text.Json.Nodes;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Testing;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests.Outages;

/// <summary>A partition's leader has lost its peers, while clients still reach it.</summary>
public sealed class CutOffNodeTests(CutOffNodeTests.Outage outage) : IClassFixture<CutOffNodeTests.Outage>
{
    public static TheoryData<string, int, string, KafkaError> Requests => new()
    {
        { "Produce", 9, Produce(acks: -1), KafkaError.NotLeader },
        { "Produce", 9, Produce(acks: 1), KafkaError.NotLeader },
        { "Fetch", 11, Fetch(0), KafkaError.NotLeader },
        { "Fetch", 11, Fetch(99), KafkaError.NotLeader },
        { "Fetch", 11, Partition("'offset':0", topic: "newer"), KafkaError.NotLeader },
        { "Fetch", 11, Partition("'offset':0", index: 1), KafkaError.NotLeader },
        { "Fetch", 13, $"'topics':[{{'id':'{new string('1', 32)}','partitions':[{{}}]}}]", KafkaError.NotLeader },
        { "ListOffsets", 7, Partition("'time':-1"), KafkaError.NotLeader },
        { "ListOffsets", 7, Partition("'time':-2"), KafkaError.NotLeader },
        { "ListOffsets", 7, Partition("'time':-3"), KafkaError.NotLeader },
        { "ListOffsets", 7, Partition("'time':2000"), KafkaError.NotLeader },
        { "OffsetForLeaderEpoch", 4, Partition("'epoch':0"), KafkaError.NotLeader },
        { "DeleteRecords", 2, Partition("'before':1"), KafkaError.NotLeader },
        { "Metadata", 9, "'topics':[{'name':'newer'}],'mayCreate':false", KafkaError.LeaderNotAvailable },
        { "Metadata", 9, "'topics':[{'name':'newer'}]", KafkaError.LeaderNotAvailable },
        { "DescribeConfigs", 4, "'resources':[{'type':2,'name':'newer'}]", KafkaError.RequestTimedOut },
        { "DescribeAcls", 2, "'resource':1,'pattern':1,'operation':1,'permission':1", KafkaError.RequestTimedOut },
        { "DescribeUserScramCredentials", 0, "", KafkaError.RequestTimedOut },
        { "DeleteTopics", 4, "'names':['newer'],'timeout':1000", KafkaError.RequestTimedOut },
        { "CreatePartitions", 2, "'topics':[{'name':'newer','count':2}],'timeout':1000", KafkaError.RequestTimedOut },
    };

    [Theory]
    [MemberData(nameof(Requests))]
    public async Task KafkaRequest_ThatNeedsTheMajority_ReturnsARetriableError(string api, int version, string fields, KafkaError error) =>
        (await outage.Cluster.CallAsync(outage.Node, api, version, fields)).Error().ShouldBe(error);

    [Fact]
    public async Task Metadata_OnACutOffLeader_NamesAnotherListedNode()
    {
        JsonNode response = await outage.Cluster.CallAsync(outage.Node, "Metadata", 9, TopicOnly);

        long leader = response.FirstPartition().Number("leader");
        leader.ShouldNotBe(outage.Node);
        response["nodes"]!.AsArray().Select(node => node!.Number("id")).ShouldContain(leader);
    }

    [Fact]
    public async Task FindCoordinator_OnACutOffNode_NamesAnotherNode()
    {
        JsonNode response = await outage.Cluster.CallAsync(outage.Node, "FindCoordinator", 2, "'key':'g'");

        response.Error().ShouldBe(KafkaError.None);
        response.Number("node").ShouldNotBe(outage.Node);
    }

    [Theory]
    [InlineData("TOPICS")]
    [InlineData("SAVE")]
    [InlineData("ACCESS")]
    [InlineData("STATE newer")]
    [InlineData("FETCH orders 9 0")]
    [InlineData("FETCH orders 1 0 1")]
    [InlineData("READ orders 0 9 0 100")]
    [InlineData("SEEK orders readers start 1")]
    [InlineData("TRIM orders 9")]
    public async Task NativeCommand_ThatNeedsCurrentMetadata_IsUnavailable(string command) =>
        (await outage.Cluster.CommandAsync(outage.Node, command)).ShouldStartWith("ERR unavailable");

    [Fact]
    public void ErrorTable_ForEveryOfferedApi_HasARow() => AllowedKafkaErrors.ByApi.Select(row => row.Key)
        .ShouldBe(ApiVersionTable.All.Select(range => range.Key.ToString()), ignoreOrder: true);

    [Fact]
    public void ErrorTable_ForLeaderNotAvailableInAFetch_FailsTheTest() =>
        Should.Throw<InvalidDataException>(() => AllowedKafkaErrors.Check("Fetch", Fields(Partition("'error':5"))));

    /// <summary>The wire client checks each response against the error table.</summary>
    [Fact]
    [Trait("Run", "long")]
    public async Task GroupAndAdminRequests_WithoutAMajority_FailWithAllowedErrors()
    {
        const string Change = "'resources':[{'type':2,'name':'orders','configs':[{'name':'retention.ms','value':'9999999'}]}]";
        (string Api, int Version, string Fields)[] requests =
        [
            ("InitProducerId", 4, ""),
            ("JoinGroup", 5, "'group':'g','sessionTimeout':9000,'kind':'consumer','protocols':[{'name':'range'}]"),
            ("SyncGroup", 3, "'group':'g'"),
            ("Heartbeat", 3, "'group':'g'"),
            ("LeaveGroup", 1, "'group':'g'"),
            ("OffsetCommit", 8, $"'group':'g','generation':-1,{Partition("'offset':1")}"),
            ("OffsetFetch", 1, "'group':'g','topics':[{'name':'orders','partitions':[0]}]"),
            ("OffsetFetch", 8, "'groups':[{'group':'g'}]"),
            ("OffsetDelete", 0, "'group':'g'"),
            ("DescribeGroups", 5, "'groups':['g']"),
            ("DeleteGroups", 2, "'groups':['g']"),
            ("CreateTopics", 5, "'timeout':1000,'topics':[{'name':'newer','partitions':1,'replicas':3}]"),
            ("CreatePartitions", 2, "'timeout':1000,'topics':[{'name':'orders','count':2}]"),
            ("AlterConfigs", 2, Change),
            ("IncrementalAlterConfigs", 1, Change),
        ];

        await Task.WhenAll(requests.Select(async request =>
            (await outage.Cluster.CallAsync(outage.Node, request.Api, request.Version, request.Fields)).Error().ShouldBeOneOf(
                [KafkaError.CoordinatorLoading, KafkaError.CoordinatorNotAvailable, KafkaError.NotCoordinator, KafkaError.RequestTimedOut],
                request.Api)));
    }

    public sealed class Outage : IAsyncLifetime
    {
        public WalrusCluster Cluster { get; private set; } = null!;

        public int Node { get; private set; }

        public async ValueTask InitializeAsync()
        {
            Cluster = await WalrusCluster.StartAsync(nodes: 3);
            Node = await Cluster.CreateTopicAsync();
            await Cluster.IsolateAsync(Node);
        }

        public async ValueTask DisposeAsync() => await Cluster.DisposeAsync();
    }
}
