using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Node.Options;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Commands;

/// <summary>
/// A topic is deleted, and perhaps made anew, through another node, of which this one has not heard yet when a request comes; or it goes on
/// in another segment meanwhile.
/// </summary>
public sealed class RemadeTopicTests
{
    private static readonly TopicName Topic = new("t");

    [Theory]
    [InlineData("PUT t x")]
    [InlineData("GET t")]
    [InlineData("FETCH t 1 0")]
    [InlineData("PRODUCE t 0 1 0 0 1 x")]
    [InlineData("TAKE t g")]
    public async Task Request_ToTheTopicOfBefore_MayBeTriedAgain(string request)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        ClusterNode part = node.Part;
        TopicLookup topics = await RemakeAsync(node, part, isMadeAnew: true);

        string answer = await AnswerAsync(request, request.Split(' ')[0] switch
        {
            "PUT" => new ProduceCommands(TestCommands.Services(part, topics).Produce),
            "GET" => TestCommands.Deliveries(part, topics, TimeProvider.System),
            "FETCH" => new FetchCommands(TestCommands.Services(part, topics).Fetch),
            "PRODUCE" => new ProduceCommands(TestCommands.Services(part, topics).Produce),
            _ => TestCommands.Deliveries(part, topics, TimeProvider.System),
        });

        answer.ShouldBeError(ServerErrorCode.Unavailable, "topic t", "deleted");
    }

    /// <summary>
    /// A reader of the topic of before is told that it is gone, however many entries the new one has; when nobody can be asked, this node
    /// may only be behind.
    /// </summary>
    [Theory]
    [InlineData(true, "ERR unknown topic t")]
    [InlineData(false, "ERR unavailable: ")]
    public async Task Fetch_WithTheIdOfBefore_FindsNothingOfTheNewTopic(bool hasLeader, string expected)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        ClusterNode part = node.Part;
        using RawConnection client = await node.ConnectAsync();
        (await client.AskAsync("REGISTER t")).ShouldBe("OK");
        long before = await IdAsync(client);
        (await client.AskAllAsync("DELETE t", "REGISTER t", "PUT t new")).ShouldAllBe(answer => answer == "OK");
        FetchCommands handler =
            new(TestCommands.Services(part, new TopicLookup(part.View, _ => new ValueTask<bool>(hasLeader), TimeProvider.System)).Fetch);

        (await AnswerAsync($"FETCH t 1 0 0 {before}", handler)).ShouldStartWith(expected);
        (await AnswerAsync($"FETCH t 1 0 0 {await IdAsync(client)}", handler)).ShouldBe("OK 1 new");
    }

    [Fact]
    public async Task Fetch_WithTheIdOfATopicThatThisNodeHasNotHeardOf_FindsIt()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        ClusterNode part = node.Part;
        TopicLookup topics = await RemakeAsync(node, part, isMadeAnew: true);
        using RawConnection client = await node.ConnectAsync();

        (await AnswerAsync($"FETCH t 1 0 0 {await IdAsync(client)}", new FetchCommands(TestCommands.Services(part, topics).Fetch)))
            .ShouldBe("EMPTY");
    }

    [Fact]
    public async Task Register_OfATopicThatWasDeletedElsewhere_MakesIt()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        ClusterNode part = node.Part;
        TopicLookup topics = await RemakeAsync(node, part, isMadeAnew: false);

        TopicCommands handler = TestCommands.Topics(part, topics);
        (await AnswerAsync("REGISTER t", handler)).ShouldBe("OK");

        part.View.State.FindTopic(Topic).ShouldNotBeNull();
    }

    /// <summary>
    /// How far it goes is found out after it was looked up: what is in the next segment was said to be in the one before.
    /// </summary>
    [Theory]
    [InlineData(
        "DESCRIBE t", """{"segment":1,"status":"sealed","base":0,"count":2,""", """{"segment":2,"status":"open","base":2,"count":1,""")]
    [InlineData("STATE t", """{"partition":0,"current_segment":2,"leader_node":1,"last_sealed_entry_offset":2,""", "\"end_offset\":3,")]
    public async Task Segments_OfATopicThatRollsOverBeforeItsEndIsFound_FitToTheEnd(string request, params string[] expected)
    {
        await using NodeFixture node = await StartWithSmallSegmentsAsync();
        ClusterNode part = node.Part;
        using RawConnection client = await node.ConnectAsync();
        (await client.AskAsync("REGISTER t")).ShouldBe("OK");
        TopicLookup topics = new(new LateView(part.View), part.CatchUpAsync, TimeProvider.System);
        await RollOverAsync(client, part.View);
        (await client.AskAsync("PUT t c")).ShouldBe("OK");

        string answer = await AnswerAsync(request, TestCommands.Topics(part, topics));

        expected.ShouldAllBe(text => answer.Contains(text, StringComparison.Ordinal), answer);
    }

    [Fact]
    public async Task State_OfATopicThatRollsOverAfterItsEndWasFound_EndsWhereItsLastSegmentBegins()
    {
        await using NodeFixture node = await StartWithSmallSegmentsAsync();
        ClusterNode part = node.Part;
        LateView early = new(part.View);
        using SegmentPeers peers = new(early, part.Data.Segments, TimeProvider.System, NullLoggerFactory.Instance);
        CommittedEnds ends = new(early, peers, TimeProvider.System);
        using RawConnection client = await node.ConnectAsync();
        (await client.AskAsync("REGISTER t")).ShouldBe("OK");
        await RollOverAsync(client, part.View);

        string answer = await AnswerAsync(
            "STATE t", TestCommands.Topics(part, new TopicLookup(part.View, part.CatchUpAsync, TimeProvider.System), ends));

        answer.ShouldContain("\"last_sealed_entry_offset\":2,\"start_offset\":0,\"end_offset\":2,");
    }

    private static Task<NodeFixture> StartWithSmallSegmentsAsync() =>
        NodeFixture.StartAsync(
            new NodeOptions
            {
                SegmentEntriesMax = 2,
                IsSegmentEntriesSet = true,
                MonitorInterval = EnvironmentSettings.MonitorIntervalMin,
            });

    /// <summary>Fills the first segment, and waits for the second.</summary>
    private static async Task RollOverAsync(RawConnection client, ClusterView view)
    {
        (await client.AskAllAsync("PUT t a", "PUT t b")).ShouldBe(["OK", "OK"]);
        while (view.State is var state && state.FindTopic(Topic)!.Partitions[0].Last.Number.Value == 1)
        {
            await view.ChangedAsync(state, CancellationToken.None);
        }
    }

    private static async Task<long> IdAsync(RawConnection client) => (long)JsonNode.Parse((await client.AskAsync("STATE t"))!)!["id"]!;

    /// <summary>What finds the topic as it was before, once.</summary>
    private static async Task<TopicLookup> RemakeAsync(NodeFixture node, ClusterNode part, bool isMadeAnew)
    {
        using RawConnection client = await node.ConnectAsync();
        (await client.AskAsync("REGISTER t")).ShouldBe("OK");
        LateView late = new(part.View);
        (await client.AskAsync("DELETE t")).ShouldBe("OK");
        if (isMadeAnew)
        {
            (await client.AskAsync("REGISTER t")).ShouldBe("OK");
        }

        return new TopicLookup(late, part.CatchUpAsync, TimeProvider.System);
    }

    private static async Task<string> AnswerAsync(string request, ICommandHandler handler)
    {
        Reply reply = await handler.RunAsync(request);
        ArrayBufferWriter<byte> frame = new();
        reply.WriteTo(frame);
        return Encoding.UTF8.GetString(frame.WrittenSpan[sizeof(int)..]); // Behind its length.
    }

    /// <summary>Hears of what has happened since it was made right after the first look.</summary>
    private sealed class LateView(IClusterView now) : IClusterView
    {
        private ClusterMetadata? _before = now.State;

        public NodeIncarnation Own => now.Own;

        public ClusterMetadata State => Interlocked.Exchange(ref _before, null) ?? now.State;

        public bool IsLive(NodeId node) => now.IsLive(node);

        public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) => now.ChangedAsync(seen, cancellationToken);
    }
}
