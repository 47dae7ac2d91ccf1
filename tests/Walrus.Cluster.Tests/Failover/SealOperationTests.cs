using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Storage;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Failover;

/// <summary>Single attempts to seal a segment.</summary>
public sealed class SealOperationTests
{
    private const int TooFewReplicasEvent = 2214;
    private const int WaitsForDiskSpaceEvent = 2222;
    private const int UnreachableEvent = 2224;
    private const int ReachableEvent = 2227;

    /// <summary>It is tried again until somebody makes room: the log says what to do, and then nothing more.</summary>
    [Fact]
    public async Task Run_WhileTheCopyToCompleteIsOnAFullDisk_SaysSoOnceAndEndsWhenThereIsRoom()
    {
        Scene scene = Of(3);
        scene.Does(Create("logs", On(1, 2, 3)));
        scene.Does(new RemoveNode(new NodeId(1), IsForced: true));
        FakeCluster cluster = new(scene) { Full = new NodeId(3) };
        SegmentId id = new(Partition(1), Segment(1));
        await using FakeReplicas whole = await FakeReplicas.OpenAsync();
        whole.Make(id, Offset.Zero, new Offset(10));
        int refused = 0;
        InstantPeers peers = new()
        {
            Promise = static (node, request) => new SealResponse(SealStatus.Sealed, new Offset(node.Value == 2 ? 10 : 7), request.Epoch),
            Read = (_, request) => whole.Read(id, request.From, new Offset(10), request.BytesMax) is { } read
                ? new SegmentChunk(new ReplicaReadHeader(ReplicaReadStatus.Batches, new Offset(10), new Offset(10)), read.Batches, read)
                : null,
            Complete = (_, _) =>
            {
                Interlocked.Increment(ref refused);
                return null;
            },
        };
        ManualTime time = new();
        Lines lines = new();
        using Meter meter = new NodeMeters(new NodeId(2)).Create(FailoverLog.MeterName);
        FakeView view = cluster.ViewOf(2);
        SealOperation run = new(view, cluster, peers, new SealPlacement(view, time), new FailoverLog(lines, meter), time);
        for (int attempt = 0; attempt < 3; attempt++)
        {
            int before = Volatile.Read(ref refused);
            Task<bool> vain = AttemptAsync();
            await Wait.UntilAsync(() => Volatile.Read(ref refused) > before);
            time.Advance(SealOperation.AttemptMax);
            (await vain.Soon()).ShouldBeFalse();
        }

        lines.Events.ShouldBe([WaitsForDiskSpaceEvent]);
        lines.Told[0].ShouldMention("node 3");
        cluster.Full = NodeId.None;
        int asked = Volatile.Read(ref refused);
        Task<bool> other = AttemptAsync();
        await Wait.UntilAsync(() => Volatile.Read(ref refused) > asked);
        time.Advance(SealOperation.AttemptMax);
        (await other.Soon()).ShouldBeFalse();
        lines.Events.ShouldBe([WaitsForDiskSpaceEvent, TooFewReplicasEvent], "the disk has room by now");
        peers.Complete = static (_, header) => new SealResponse(SealStatus.Sealed, new Offset(10), header.Epoch);
        (await AttemptAsync().Soon()).ShouldBeTrue();
        cluster.State.FindPartition(id.Partition)!.First.SealedEnd.ShouldBe(new Offset(10));

        Task<bool> AttemptAsync() =>
            run.RunAsync(FailoverPolicy.Decide(cluster.State, static _ => TimeSpan.Zero).ShouldHaveSingleItem(), CancellationToken.None);
    }

    /// <summary>
    /// The only copy says whether it may have held more: then others must learn that the place of what is lost is given again.
    /// </summary>
    [Theory]
    [InlineData(SealStatus.Sealed, 0, 1)]
    [InlineData(SealStatus.SealedAsLeft, 0, 2)]
    [InlineData(SealStatus.Sealed, 1, 2)]
    public async Task Run_OfASegmentWithOneCopy_GoesOnWithItOnlyWhenItNeverHeldAnything(SealStatus fate, long end, int segments)
    {
        Scene scene = Of(1);
        scene.Does(Create("logs", On(1)));
        scene.Does(Register(1, incarnation: 2));
        FakeCluster cluster = new(scene);
        InstantPeers peers = new() { Promise = (_, request) => new SealResponse(fate, new Offset(end), request.Epoch) };
        ManualTime time = new();
        using Meter meter = new NodeMeters(new NodeId(1)).Create(FailoverLog.MeterName);
        FakeView view = cluster.ViewOf(1, 2);
        SealOperation run = new(view, cluster, peers, new SealPlacement(view, time), new FailoverLog(new Lines(), meter), time);

        (await run.RunAsync(
            FailoverPolicy.Decide(cluster.State, static _ => TimeSpan.Zero).ShouldHaveSingleItem(),
            CancellationToken.None).Soon()).ShouldBeTrue();

        PartitionMetadata chain = cluster.State.FindPartition(Partition(1))!;
        (chain.Segments.Count, chain.Last.Status, chain.Last.Leader).ShouldBe((segments, SegmentStatus.Open, Life(1, 2)));
    }

    [Theory]
    [InlineData(3, 3, 2, true)]
    [InlineData(5, 5, 4, true)]
    [InlineData(3, 2, 2, false)] // The topic wants no more.
    [InlineData(2, 3, 2, false)] // There is no node for more.
    [InlineData(5, 5, 3, false)] // Its seal quorum is an ack quorum.
    public void NeedsAckQuorum_OfAnEvenSet_WhereTheTopicWantsMoreCopiesAndCanHaveThem(int nodes, int factor, int replicas, bool needs)
    {
        Scene scene = Of(nodes);
        scene.Does(
            Create("logs", On([.. Enumerable.Range(1, replicas)])) with
            {
                Configuration = new TopicConfiguration { ReplicationFactor = factor },
            });
        SealPlacement placement = new(new FakeCluster(scene).ViewOf(1), new ManualTime());
        placement.NeedsAckQuorum(Partition(1), scene.Chain(1).Last.Replicas).ShouldBe(needs);
    }

    [Fact]
    public void NeedsAckQuorum_WhileTheThirdNodeIsStillJoining_AlreadySo()
    {
        Scene scene = Of(2);
        scene.Does(Create("logs", On(1, 2)));
        scene.Does(Register(3));
        new SealPlacement(new FakeCluster(scene).ViewOf(1), new ManualTime()).NeedsAckQuorum(Partition(1), Nodes(1, 2)).ShouldBeTrue();
    }

    [Fact]
    public void Rest_AfterWhatNodesLedWasTakenOver_SaysItInALineForEach()
    {
        Scene scene = Of(3);
        scene.Does(Create("logs", On(2, 1, 3), On(2, 1, 3)));
        Lines lines = new();
        using Meter meter = new NodeMeters(new NodeId(1)).Create(FailoverLog.MeterName);
        FailoverLog log = new(lines, meter);
        foreach ((int partition, int heir) in ((int, int)[])[(0, 1), (1, 3)])
        {
            SegmentMetadata segment = scene.Chain(1, partition).Last;
            log.Completed(
                new SegmentToSeal(Partition(1, partition), segment, SealReason.LeaderSilent),
                segment,
                Offset.Zero,
                segment with { Leader = Life(heir) },
                TimeSpan.Zero);
        }

        log.Rest([new NodeId(2)]);
        log.Rest([new NodeId(2)]);
        lines.Events.ShouldBe([UnreachableEvent]);
        lines.Told[0].ShouldMention("Node 2", "2 segments", "nodes 1 and 3");
        log.Rest([]);
        lines.Events[1..].ShouldBe([ReachableEvent]);
        lines.Told[1].ShouldMention("Node 2");
        log.Rest([new NodeId(3)]);
        lines.Events[2..].ShouldBe([UnreachableEvent]);
        lines.Told[2].ShouldMention("Node 3", "no segment");
    }

    /// <summary>What is logged for operators.</summary>
    internal sealed class Lines : ILogger
    {
        private readonly Lock _gate = new();

        public List<string> Told { get; } = [];

        public List<int> Events { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            lock (_gate)
            {
                Told.Add(formatter(state, exception));
                Events.Add(eventId.Id);
            }
        }
    }
}
