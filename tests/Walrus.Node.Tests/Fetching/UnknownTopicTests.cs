using Walrus.Broker.Frontends.Kafka;
using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Broker.Security;
using Walrus.Kafka;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Node.Tests.Fetching;

/// <summary>A node asks the metadata leader before it reports a topic as unknown.</summary>
public sealed class UnknownTopicTests
{
    [Theory]
    [InlineData(true, KafkaError.UnknownTopicOrPartition)]
    [InlineData(false, KafkaError.NotLeader)]
    public async Task ListOffsets_WithManyUnknownTopics_CatchesUpOncePerRequest(bool reachesLeader, KafkaError expected)
    {
        const int Topics = 100;
        await using FetchRig rig = await FetchRig.StartAsync(1, [On(1, 2)]);
        rig.ReachesMetadataLeader = reachesLeader;
        ListOffsetsHandler handler = new(rig.Context);
        OffsetQuery latest = new(0, -1, OffsetQuery.Latest);
        ListOffsetsRequest request =
            new([.. Enumerable.Range(0, Topics).Select(i => new TopicItems<OffsetQuery>($"absent-{i}", [latest]))]);
        RequestHeader header = new(ApiVersionTable.Find((short)ApiKey.ListOffsets)!.Value, 7, 0, "test");
        KafkaCall call = new(header, request, new ClientOrigin(null, null), CancellationToken.None, CancellationToken.None)
        {
            Session = new ClientSession("test", isSecure: true),
        };

        for (int requests = 1; requests <= 2; requests++)
        {
            ListOffsetsResponse response = (ListOffsetsResponse)(await handler.HandleAsync(call)).Answer!;

            response.Topics.Select(static topic => topic.Partitions[0].Error).ShouldBe(Enumerable.Repeat(expected, Topics));
            rig.CatchUps.ShouldBe(requests);
        }
    }
}
