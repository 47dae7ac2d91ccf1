using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Node.Tests.Commands;

/// <summary>Groups that are to be put somewhere while a part of the topic cannot be asked.</summary>
public sealed class SeekTests
{
    /// <summary>That of the wait for an end; the node's own goes on.</summary>
    private readonly ManualTime _time = new();

    [Fact]
    public async Task Seek_ToTheEndOfATopicOfWhichAPartitionHasNoLeader_MovesNothing()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        (await client.AskAllAsync("REGISTER wide 2", "PUT wide a", "SEEK wide g start")).ShouldBe(["OK", "OK", "OK"]);
        string before = (await client.AskAsync("GROUP wide g"))!;
        before.ShouldContain("""{"partition":0,"position":0,"end":1,""");
        ClusterNode part = node.Part;
        HalfLedView view = new(part.View, new TopicName("wide"));
        using SegmentPeers peers = new(view, part.Data.Segments, _time, NullLoggerFactory.Instance);
        GroupCommands handler = new(
            new GroupAdminService(
                new TopicLookup(view, part.CatchUpAsync, _time), part.Data.Groups, new CommittedEnds(view, peers, _time),
                part.Data.Committed),
            TestCommands.Authorizer);

        Task<Reply> seek = handler.RunAsync("SEEK wide g end").AsTask();
        await _time.WaitForArmedAsync(2); // The patience with the second partition, and the pause before its leader is looked for again.
        _time.Advance(ClusterTimeouts.EndWaitMax);

        (await seek).Outcome.ShouldBe(ReplyOutcome.Error);
        (await client.AskAsync("GROUP wide g")).ShouldBe(before);
    }

    /// <summary>Partition 1 is being sealed, for ever.</summary>
    private sealed class HalfLedView(IClusterView all, TopicName name) : IClusterView
    {
        public NodeIncarnation Own => all.Own;

        public ClusterMetadata State { get; } = Seal(all.State, name);

        public bool IsLive(NodeId node) => all.IsLive(node);

        public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) =>
            Task.Delay(Timeout.Infinite, cancellationToken);

        private static ClusterMetadata Seal(ClusterMetadata state, TopicName name)
        {
            TopicMetadata topic = state.FindTopic(name)!;
            PartitionMetadata partition = new([topic.Partitions[1].Last with { Status = SegmentStatus.Sealing }]);
            return state with
            {
                Topics = state.Topics.SetItem(topic.Id, topic with { Partitions = topic.Partitions.SetItem(1, partition) }),
            };
        }
    }
}
