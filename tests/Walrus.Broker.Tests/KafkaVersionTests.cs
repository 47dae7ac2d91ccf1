using System.Text.Json.Nodes;
using Walrus.Broker.Tests.Outages;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Testing;
using Walrus.Testing.Processes;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests;

/// <summary>The newest request versions, and the creation of topics. The expected errors are those of Apache Kafka 4.4.0.</summary>
public sealed class KafkaVersionTests : IAsyncLifetime
{
    private readonly TempDirectory _data = new();
    private NodeProcess _node = null!;
    private KafkaLine _line = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await NodeProcess.StartAsync(new NodeSettings(_data.File("first")) { Flags = ["--tier", _data.File("tier")] });
        _line = await KafkaLine.ConnectAsync(_node.Client);
    }

    public async ValueTask DisposeAsync()
    {
        _line.Dispose();
        await _node.DisposeAsync();
        _data.Dispose();
    }

    [Fact]
    public async Task NewestVersions_OnOneNode_AnswerAsKafkaDoes()
    {
        string create = $"'topics':[{{'name':'{Topic}'}}],'mayCreate':true";
        (await CallAsync(_line, "Metadata", 12, create)).Error().ShouldBe(KafkaError.UnknownTopicOrPartition);
        (await CallAsync(_line, "Metadata", 6, "'topics':[{'name':'kafkajs'}]")).Error().ShouldBe(KafkaError.LeaderNotAvailable);
        JsonNode metadata = await CallAsync(_line, "Metadata", 12, create);
        metadata.Error().ShouldBe(KafkaError.None);

        await CallAsync(_line, "Produce", 9, Produce(acks: -1));
        string fetch = $"'maxBytes':999,'topics':[{{'id':'{metadata["topics"]![0]!["id"]}','partitions':[{{'highWatermark':7}}]}}]";
        (await CallAsync(_line, "Fetch", 18, fetch)).FirstPartition()["records"]!.AsArray().ShouldHaveSingleItem();

        (await ApiVersionsAsync($"'cluster':'{metadata["cluster"]}','node':1")).ShouldBe(KafkaError.None);
        (await ApiVersionsAsync("'cluster':'other','node':1")).ShouldBe(KafkaError.RebootstrapRequired);
        (await ApiVersionsAsync("'cluster':null,'node':1")).ShouldBe(KafkaError.InvalidRequest);

        await UntilAsync(async () => (await CallAsync(_line, "FindCoordinator", 6, "'keys':['absent']")).Error() == KafkaError.None);
        await UntilAsync(async () => (await CallAsync(_line, "DescribeGroups", 5, "'groups':['absent']")).Error() == KafkaError.None);
        (await CallAsync(_line, "DescribeGroups", 6, "'groups':['absent']")).Error().ShouldBe(KafkaError.GroupIdNotFound);

        async Task<KafkaError> ApiVersionsAsync(string target) =>
            (await CallAsync(_line, "ApiVersions", 5, $"'software':'a','version':'1',{target}")).Error();
    }

    [Fact]
    public async Task ListOffsets_ForThePendingUpload_FollowsTheUploadsOfATieredTopicOnly()
    {
        const string Tiered = "'configs':[{'name':'remote.storage.enable','value':'true'},{'name':'segment.ms','value':'1'}]";
        string topics = $"{{'name':'{Topic}','partitions':1,'replicas':1,{Tiered}}},{{'name':'local','partitions':1,'replicas':1}}";
        (await CallAsync(_line, "CreateTopics", 7, $"'timeout':30000,'topics':[{topics}]")).Error().ShouldBe(KafkaError.None);

        (await ListAsync(10, Topic)).Error().ShouldBe(KafkaError.UnsupportedVersion);
        (await ListAsync(11, "local")).FirstPartition()["offset"]!.GetValue<long>().ShouldBe(-1);
        (await ListAsync(11, Topic)).FirstPartition()["offset"]!.GetValue<long>().ShouldBe(0);
        await CallAsync(_line, "Produce", 9, Produce(acks: -1));
        await UntilAsync(async () => (await ListAsync(11, Topic)).FirstPartition()["offset"]!.GetValue<long>() == 1);

        Task<JsonNode> ListAsync(int version, string topic) =>
            CallAsync(_line, "ListOffsets", version, $"'timeout':1000,{Partition("'time':-6", topic)}");
    }

    [Theory]
    [InlineData("'partitions':-1,'replicas':-1,'assignments':[{'index':0,'nodes':[2,1]}]")]
    [InlineData("'partitions':1,'replicas':2")]
    public async Task CreateTopics_AsSoonAsMetadataListsANewNode_PlacesAReplicaOnIt(string placement)
    {
        await using ChildProcess joining =
            NodeProcess.Launch(new NodeSettings(_data.File("second")) { NodeId = 2, Join = $"{_node.Raft}" });
        await Wait.UntilAsync(async () => (await CallAsync(_line, "Metadata", 12, "'topics':[]"))["nodes"]!.AsArray().Count == 2);

        JsonNode created = await CallAsync(_line, "CreateTopics", 7, $"'timeout':30000,'topics':[{{'name':'{Topic}',{placement}}}]");

        created.Error().ShouldBe(KafkaError.None);
        created["topics"]![0]!["replicas"]!.GetValue<long>().ShouldBe(2);
    }
}
