using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using Walrus.Storage;
using Walrus.Storage.Format;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Scene;
using PartitionId = Walrus.Cluster.Metadata.PartitionId;

namespace Walrus.Cluster.Tests.Routing;

/// <summary>Where appends go, how long they wait, and in which order they arrive.</summary>
public sealed class PartitionRouterTests
{
    private static readonly PartitionId Logs = Partition(1);

    [Fact]
    public void AppendAsync_AtTheLeader_GoesToTheAppenderWithoutAHop() => Run(async cluster =>
    {
        RoutedAppend end = await Put(cluster[1], 7);
        end.ShouldBe(new RoutedAppend(RoutingOutcome.Acknowledged, Offset.Zero));
        cluster[1].Calls.Questions.ShouldBe(0);
        Values(cluster).ShouldBe([7]);
    });

    [Fact]
    public void AppendAsync_AtTheLeader_AllocatesNothing() => Run(cluster =>
    {
        ReadOnlySequence<byte> value = new(new byte[100]);
        AppendOutcome acknowledged = new(AppendStatus.Acknowledged, new Offset(5));
        cluster[1].Appender.Refuse = _ => acknowledged;
        for (int i = 0; i < 100; i++)
        {
            _ = IsCompleted(cluster[1].Router.AppendAsync(Logs, value));
        }

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 1000; i++)
        {
            _ = IsCompleted(cluster[1].Router.AppendAsync(Logs, value));
        }

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBe(0);
        return Task.CompletedTask;
    });

    [Fact]
    public void AppendAsync_AtAnotherNode_GoesToTheLeader() => Run(async cluster =>
    {
        RoutedAppend[] ends = await Task.WhenAll(Enumerable.Range(0, 20).Select(i => Put(cluster[2], (byte)i)));
        ends.Select(end => end.Outcome).Distinct().ShouldBe([RoutingOutcome.Acknowledged]);
        ends.Select(end => end.Offset.Value).ShouldBe(Enumerable.Range(0, 20).Select(i => (long)i));
        Values(cluster).ShouldBe(Enumerable.Range(0, 20).Select(i => (byte)i));
    });

    [Fact]
    public void AppendAsync_WhileTheLeaderRollsOver_WaitsAndKeepsTheOrder() => Run(async cluster =>
    {
        bool isRolling = true;
        cluster[1].Appender.Refuse = _ => isRolling ? new AppendOutcome(AppendStatus.RollingOver) : null;
        Task<RoutedAppend>[] here = [.. Enumerable.Range(0, 10).Select(i => Put(cluster[1], (byte)i))];
        Task<RoutedAppend>[] there = [.. Enumerable.Range(100, 10).Select(i => Put(cluster[2], (byte)i))];
        await Pause(cluster, TimeSpan.FromSeconds(1));
        here.Concat(there).ShouldAllBe(append => !append.IsCompleted);
        cluster.Roll(Logs, leader: 3);
        isRolling = false;
        cluster.TellAll();
        RoutedAppend[] ends = await Task.WhenAll(here.Concat(there));
        ends.ShouldAllBe(end => end.Outcome == RoutingOutcome.Acknowledged);
        Values(cluster).Where(value => value < 100).ShouldBe(Enumerable.Range(0, 10).Select(i => (byte)i));
        Values(cluster).Where(value => value >= 100).ShouldBe(Enumerable.Range(100, 10).Select(i => (byte)i));
        cluster.Entries(new SegmentId(Logs, Segment(2))).Count.ShouldBe(20);
    });

    [Fact]
    public void AppendAsync_MeantForAnotherSegmentThanTheOpenOne_IsNotTakenByTheLeader() => Run(async cluster =>
    {
        // Node 2 does not know yet that segment 2 is open, whose leader is the same node: a later entry must not get in before one that was
        // refused.
        cluster.Roll(Logs, leader: 1);
        cluster[1].Learn(cluster.Scene.State);
        Task<RoutedAppend> waiting = Put(cluster[2], 1);
        await Pause(cluster, TimeSpan.FromSeconds(1));
        waiting.IsCompleted.ShouldBeFalse();
        Values(cluster).ShouldBeEmpty();
        cluster.TellAll();
        (await waiting).Outcome.ShouldBe(RoutingOutcome.Acknowledged);
        Values(cluster).ShouldBe([1]);
    });

    [Fact]
    public void AppendAsync_WithoutALink_WaitsForItAndIsInTime() => Run(async cluster =>
    {
        bool isDown = true;
        cluster[2].Calls.Fault = _ => isDown ? LinkFault.Down : LinkFault.None;
        Task<RoutedAppend> waiting = Put(cluster[2], 1);
        await Pause(cluster, TimeSpan.FromSeconds(7));
        isDown = false;
        cluster[2].Calls.Reconnect();
        (await waiting).Outcome.ShouldBe(RoutingOutcome.Acknowledged);
    });

    [Theory]
    [InlineData((int)LinkFault.Down, "node 1, which leads segment 1, cannot be reached")]
    [InlineData((int)LinkFault.Busy, "node 1, which leads segment 1, rejected the append")]
    public void AppendAsync_WithoutALinkForTooLong_IsUnavailableAndSaysWhoWasAsked(int fault, string reason) => Run(async cluster =>
    {
        cluster[2].Calls.Fault = _ => (LinkFault)fault;
        DateTimeOffset began = cluster.Time.GetUtcNow();
        RoutedAppend end = await Put(cluster[2], 1);
        TimeSpan took = cluster.Time.GetUtcNow() - began;
        end.Outcome.ShouldBe(RoutingOutcome.Unavailable);
        end.Reason.ShouldNotBeNull().ShouldContain(reason);
        took.ShouldBeGreaterThanOrEqualTo(ClusterTimeouts.RouteWaitMax);
        took.ShouldBeLessThan(ClusterTimeouts.RouteWaitMax + ClusterTimeouts.RouteAnswerMin);
        Values(cluster).ShouldBeEmpty();
    });

    [Theory]
    [InlineData((int)LinkFault.LostBefore, 0)]
    [InlineData((int)LinkFault.LostAfter, 1)]
    public void AppendAsync_WhoseAnswerIsLost_IsUnknownAndNotRepeated(int fault, int stored) => Run(async cluster =>
    {
        cluster[2].Calls.Fault = _ => (LinkFault)fault;
        RoutedAppend end = await Put(cluster[2], 1);
        end.Outcome.ShouldBe(RoutingOutcome.Unknown);
        end.Reason.ShouldMention("no response", "node 1");
        cluster[2].Calls.Questions.ShouldBe(1);
        Values(cluster).Length.ShouldBe(stored);
    });

    [Fact]
    public void AppendAsync_SealedWhileItWaits_IsUnknownAndNotRepeated() => Run(async cluster =>
    {
        cluster[1].Appender.LosesAnswer = _ => true;
        (await Put(cluster[1], 1)).Outcome.ShouldBe(RoutingOutcome.Unknown);
        (await Put(cluster[2], 2)).Outcome.ShouldBe(RoutingOutcome.Unknown);
        Values(cluster).ShouldBe([1, 2]);
    });

    [Theory]
    [InlineData(AppendStatus.Failed, RoutingOutcome.Failed)]
    [InlineData(AppendStatus.Unknown, RoutingOutcome.Unknown)]
    public void AppendAsync_WhenTheStoreFails_SaysWhy(AppendStatus there, RoutingOutcome here) => Run(async cluster =>
    {
        cluster[1].Appender.Refuse = _ => new AppendOutcome(there, default, new Walrus.Storage.DiskFullException("/somewhere"));
        foreach (FakeNode node in cluster.Nodes)
        {
            RoutedAppend end = await Put(node, 1);
            end.Outcome.ShouldBe(here);
            end.Reason.ShouldNotBeNull().ShouldContain("/somewhere");
        }
    });

    [Fact]
    public void AppendAsync_ToADeletedTopic_IsGone() => Run(async cluster =>
    {
        cluster.Scene.Does(new DeleteTopic(new TopicId(1)));
        cluster.TellAll();
        (await Put(cluster[1], 1)).Outcome.ShouldBe(RoutingOutcome.TopicGone);
        (await Put(cluster[2], 1)).Outcome.ShouldBe(RoutingOutcome.TopicGone);
    });

    [Fact]
    public void AppendAsync_WhenTooMuchWaits_IsUnavailableAtOnce() => Run(async cluster =>
    {
        cluster[2].Calls.Fault = _ => LinkFault.Down;
        byte[] large = new byte[FrameLimits.BytesMax];
        int fitting = (int)(RetryQueues<PartitionId>.RouteWaitingBytesMax / (large.Length + AppendRequestCodec.HeaderBytes));
        Task<RoutedAppend>[] waiting =
        [
            .. Enumerable.Range(0, fitting + 1)
            .Select(_ => cluster[2].Router.AppendAsync(Logs, new ReadOnlySequence<byte>(large)).AsTask()),
        ];
        await Pause(cluster, TimeSpan.FromSeconds(1));
        RoutedAppend refused = await waiting.Single(append => append.IsCompleted);
        refused.Outcome.ShouldBe(RoutingOutcome.Unavailable);
        refused.Reason.ShouldMention("too many", "waiting");
        waiting.Length.ShouldBeLessThan(RetryQueues<PartitionId>.RouteWaitersMax);
    });

    [Fact]
    public void DisposeAsync_WhileAppendsWait_EndsThem() => Run(async cluster =>
    {
        cluster[2].Calls.Fault = _ => LinkFault.Down;
        Task<RoutedAppend> waiting = Put(cluster[2], 1);
        await Pause(cluster, ClusterTimeouts.RoutePauseMax);
        await cluster[2].Router.DisposeAsync();
        RoutedAppend end = await waiting;
        end.Outcome.ShouldBe(RoutingOutcome.Unavailable);
        end.Reason.ShouldMention("stopping");
        (await Put(cluster[2], 1)).Outcome.ShouldBe(RoutingOutcome.Unavailable);
    });

    /// <summary>
    /// Rollovers, refusals, links that go and come back, lost answers: what each client got in is in its order, and once.
    /// </summary>
    [Fact]
    public void AppendAsync_UnderFaults_KeepsEachClientsOrderAndStoresNothingTwice() =>
        Seeds.RunSideBySide(Seeds.Count(6, all: 30), seed => Run(async cluster =>
        {
            System.Random chance = new(seed);
            foreach (FakeNode node in cluster.Nodes)
            {
                node.Calls.Fault = _ => chance.Next(40) switch
                {
                    0 => LinkFault.Down,
                    1 => LinkFault.Busy,
                    2 => LinkFault.LostAfter,
                    3 => LinkFault.LostBefore,
                    _ => LinkFault.None,
                };
                node.Calls.AnswerTakes = () => TimeSpan.FromMilliseconds(chance.Next(30));
                node.Appender.Refuse = _ => chance.Next(30) switch
                {
                    0 => new AppendOutcome(AppendStatus.Busy),
                    1 => new AppendOutcome(AppendStatus.RollingOver),
                    _ => null,
                };
            }

            List<(byte Value, Task<RoutedAppend> End)>[] clients = [[], [], []];
            for (byte round = 0; round < 60; round++)
            {
                for (int client = 0; client < clients.Length; client++)
                {
                    byte value = (byte)((client * 64) + round);
                    clients[client].Add((value, Put(cluster[client + 1], value)));
                }

                if (chance.Next(6) == 0)
                {
                    cluster.Roll(Logs, chance.Next(3) + 1);
                }

                foreach (FakeNode node in cluster.Nodes.Where(_ => chance.Next(3) == 0))
                {
                    node.Learn(cluster.Scene.State);
                }

                await Pause(cluster, TimeSpan.FromMilliseconds(chance.Next(3) * 10));
            }

            cluster.TellAll();
            byte[] stored = Values(cluster);
            for (int client = 0; client < clients.Length; client++)
            {
                RoutedAppend[] ends = await Task.WhenAll(clients[client].Select(append => append.End));
                stored = Values(cluster);
                stored.Where(value => value / 64 == client).ShouldBeInOrder();
                for (int i = 0; i < ends.Length; i++)
                {
                    int times = stored.Count(value => value == clients[client][i].Value);
                    times.ShouldBeLessThanOrEqualTo(1);
                    ends[i].Outcome.ShouldBeOneOf(RoutingOutcome.Acknowledged, RoutingOutcome.Unknown);
                    times.ShouldBeGreaterThanOrEqualTo(ends[i].Outcome == RoutingOutcome.Acknowledged ? 1 : 0);
                    if (ends[i].Outcome == RoutingOutcome.Acknowledged)
                    {
                        stored[ends[i].Offset.Value].ShouldBe(clients[client][i].Value);
                    }
                }
            }
        }));

    /// <summary>
    /// A new leader turns the first away, because it does not know the producers yet, and then it does: those behind the first were sent
    /// before that was heard.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AppendAsync_OfBatchesThatOvertakeTheFirstAtANewLeader_StoresAllInOrder(bool areReady) => Run(async cluster =>
    {
        cluster[1].Appender.RefuseBatch = LeaderThatIsNotReady();
        cluster[2].Calls.AnswerTakes = () => TimeSpan.FromMilliseconds(10);
        RoutedAppend[] ends = await Task.WhenAll(Enumerable.Range(0, 4).Select(number => Produce(cluster[2], number, areReady)));
        ends.ShouldAllBe(end => end.Outcome == RoutingOutcome.Acknowledged);
        ends.Select(end => end.Offset.Value).ShouldBe([0, 1, 2, 3]);
        cluster.All(Logs).Select(value => value[^1]).ShouldBe([0, 1, 2, 3]);
    });

    [Fact]
    public void AppendAsync_OfABatchBehindOneThatWasLost_IsRefused() => Run(async cluster =>
    {
        cluster[1].Appender.RefuseBatch = LeaderThatIsNotReady();
        (await Produce(cluster[2], 0, isReady: false)).Outcome.ShouldBe(RoutingOutcome.Acknowledged);
        int questions = 0;
        cluster[2].Calls.Fault = _ => questions++ == 0 ? LinkFault.LostBefore : LinkFault.None;
        Task<RoutedAppend> lost = Produce(cluster[2], 1, isReady: false);
        Task<RoutedAppend> next = Produce(cluster[2], 2, isReady: false);
        (await lost).Outcome.ShouldBe(RoutingOutcome.Unknown);
        (await next).ShouldBe(new RoutedAppend(RoutingOutcome.OutOfOrder) { Number = 1 });
        cluster.All(Logs).Length.ShouldBe(1);
    });

    /// <summary>What leaders do with a producer's batches of one entry, after one that they turn away.</summary>
    private static Func<ProducerStamp, bool, AppendOutcome?> LeaderThatIsNotReady()
    {
        int next = -1;
        return (stamp, takesUnknown) =>
        {
            if (next < 0)
            {
                next = 0;
                return new AppendOutcome(AppendStatus.Unprepared);
            }

            if (stamp.First.Value != next && !(next == 0 && takesUnknown))
            {
                return next == 0
                    ? new AppendOutcome(AppendStatus.UnknownProducer)
                    : new AppendOutcome(AppendStatus.OutOfOrder) { Number = next };
            }

            next = stamp.First.Value + 1;
            return null;
        };
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void KafkaBatch_DuringALastingOutage_FailsWithoutWaiting(int node, bool isLeaderDown) => Run(async cluster =>
    {
        cluster[1].Appender.Refuse = _ => new AppendOutcome(AppendStatus.Busy);
        cluster[2].Calls.Fault = _ => isLeaderDown ? LinkFault.Down : LinkFault.None;
        Task<RoutedAppend> native = Put(cluster[node], 7);
        (await Produce(cluster[node], 0, isReady: true, isFromKafka: true)).Outcome.ShouldBe(RoutingOutcome.Unavailable);

        Task<RoutedAppend> retry = Produce(cluster[node], 0, isReady: true, isFromKafka: true);

        (retry.IsCompleted, native.IsCompleted).ShouldBe((true, false));
        (await retry).Outcome.ShouldBe(RoutingOutcome.Unavailable);
        (cluster[1].Appender.Refuse, cluster[2].Calls.Fault) = (_ => null, _ => LinkFault.None);
        (await native).Outcome.ShouldBe(RoutingOutcome.Acknowledged);
        (await Produce(cluster[node], 0, isReady: true, isFromKafka: true)).Outcome.ShouldBe(RoutingOutcome.Acknowledged);
    });

    [Fact]
    public void KafkaBatch_ForALeaderWithAHungDisk_FailsWithoutWaiting() => Run(async cluster =>
    {
        cluster[2].View.Health = new() { Conditions = ClusterHealth.AllHealthy.Conditions.Add(new NodeId(1), NodeCondition.DiskHung) };

        Task<RoutedAppend> batch = Produce(cluster[2], 0, isReady: true, isFromKafka: true);

        batch.IsCompleted.ShouldBeTrue();
        (await batch).Outcome.ShouldBe(RoutingOutcome.Unavailable);
    });

    [Fact]
    public void KafkaBatch_ForALeaderBehindABrokenLink_FailsWithoutWaiting() => Run(async cluster =>
    {
        cluster[2].Calls.Fault = _ => LinkFault.Down;
        cluster[2].View.Health = new() { BrokenLinks = [NodeLink.Between(new NodeId(1), new NodeId(2))] };

        Task<RoutedAppend> batch = Produce(cluster[2], 0, isReady: true, isFromKafka: true);

        batch.IsCompleted.ShouldBeTrue();
        (await batch).Outcome.ShouldBe(RoutingOutcome.Unavailable);
    });

    [Fact]
    public void KafkaBatch_DuringASlowRollover_Waits() => Run(async cluster =>
    {
        cluster[1].Appender.Refuse = _ => new AppendOutcome(AppendStatus.RollingOver);
        Task<RoutedAppend> batch = Produce(cluster[1], 0, isReady: true, isFromKafka: true);

        await Pause(cluster, 2 * PartitionOutages.LastingAfter);
        cluster[1].Appender.Refuse = _ => null;

        (await batch).Outcome.ShouldBe(RoutingOutcome.Acknowledged);
    });

    [Theory]
    [InlineData(true, RoutingOutcome.Unknown)]
    [InlineData(false, RoutingOutcome.Acknowledged)]
    public void ForwardedAppend_WithoutAResponse_StopsWaitingOnlyAfterAFailover(bool isFailover, RoutingOutcome end) => Run(async cluster =>
    {
        cluster[2].Calls.Answering = Pause(cluster, 4 * FailoverTokens.Grace);
        Task<RoutedAppend> append = Put(cluster[2], 7);

        cluster.Roll(Logs, leader: 3, cut: isFailover ? 1 : 0);
        cluster.TellAll();

        (await append).Outcome.ShouldBe(end);
    });

    [Fact]
    public void Leader_WithAHungDiskAndAFullBuffer_RejectsAppends() => Run(async cluster =>
    {
        FakeNode leader = cluster[1];
        leader.EngineRoom = () => new TaskCompletionSource().Task;
        ValueTask room = leader.Router.Room.WaitAsync(CancellationToken.None);

        leader.View.Health = new() { Conditions = ClusterHealth.AllHealthy.Conditions.Add(new NodeId(1), NodeCondition.DiskHung) };

        await room;
        (await Put(leader, 1)).Outcome.ShouldBe(RoutingOutcome.Unavailable);
        (await Produce(leader, 0, isReady: true)).Outcome.ShouldBe(RoutingOutcome.Unavailable);
        Task<RoutedAppend> forwarded = Put(cluster[2], 2);
        cluster.Roll(Logs, leader: 3, cut: 1);
        cluster.TellAll();
        (await forwarded).Outcome.ShouldBe(RoutingOutcome.Acknowledged);
        leader.Appender.Calls.ShouldBe(0);
    });

    /// <summary>A batch of one entry: of PRODUCE, or a ready one, as Kafka's clients send them.</summary>
    private static Task<RoutedAppend> Produce(FakeNode node, int number, bool isReady, bool isFromKafka = false)
    {
        ProducerStamp stamp = new(new ProducerId(1), new ProducerEpoch(0), new SequenceNumber(number));
        if (!isReady)
        {
            return node.Router.AppendAsync(Logs, stamp, [1], new ReadOnlySequence<byte>([(byte)number])).AsTask();
        }

        byte[] bytes = new byte[BatchHeader.Bytes + 1];
        new BatchHeader
        {
            BatchLength = bytes.Length - BatchHeader.UncountedBytes,
            ProducerId = stamp.Id.Value,
            ProducerEpoch = stamp.Epoch.Value,
            BaseSequence = stamp.First.Value,
            Count = 1,
        }.Write(bytes);
        bytes[^1] = (byte)number;
        ReadyBatch.TryTrust(bytes, out ReadyBatch batch).ShouldBeTrue();
        BatchAppend append = new(batch, AckPolicy.Quorum) { TakesUnknownProducers = true, IsFromKafka = isFromKafka };
        return node.Router.AppendAsync(Logs, append).AsTask();
    }

    private static void Run(Func<FakeCluster, Task> test, int level = 5) => FakeCluster.Run(
        () =>
        {
            FakeCluster cluster = new(3, level);
            cluster.Create("logs", 1);
            return cluster;
        },
        test);

    private static Task<RoutedAppend> Put(FakeNode node, byte value) =>
        node.Router.AppendAsync(Logs, new ReadOnlySequence<byte>(new[] { value })).AsTask();

    private static Task Pause(FakeCluster cluster, TimeSpan time) => Task.Delay(time, cluster.Time);

    private static bool IsCompleted(ValueTask<RoutedAppend> append) => append.IsCompleted;

    private static byte[] Values(FakeCluster cluster) => [.. cluster.All(Logs).Select(value => value.ShouldHaveSingleItem())];
}
