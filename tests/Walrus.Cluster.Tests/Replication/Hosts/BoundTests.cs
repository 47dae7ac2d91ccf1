using System.Buffers;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Replication;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Storage;
using Walrus.Testing;
using Walrus.Testing.Disks;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Replication.Hosts;

/// <summary>What happens at the bounds: too much that waits, a full disk, values that are too large.</summary>
public sealed class BoundTests
{
    [Fact]
    public async Task Append_WhileTooManyWaitForFollowers_IsBusyAndThoseThatWaitAreAcknowledged()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        await cluster.FillAsync(1, partition, 1);
        cluster.Isolate(1);
        List<Task<AppendOutcome>> waiting = [];
        for (int number = 0; number < SegmentLeader.ReplicationWaitersMax; number++)
        {
            waiting.Add(cluster.AppendAsync(1, partition, number).AsTask());
        }

        (await cluster.AppendAsync(1, partition, 0)).Status.ShouldBe(AppendStatus.Busy);
        cluster.Rejoin(1);
        await cluster.UntilAsync(() => waiting.TrueForAll(append => append.IsCompleted), "the followers");
        (await Task.WhenAll(waiting)).ShouldAllBe(outcome => outcome.Status == AppendStatus.Acknowledged);
        AppendWaiter.ReplicationPooledWaitersMax.ShouldBeGreaterThanOrEqualTo(
            SegmentLeader.ReplicationWaitersMax, "else a full segment would make new ones all the time");
        await cluster.FillAsync(1, partition, 5, 1 + SegmentLeader.ReplicationWaitersMax);
    }

    /// <summary>
    /// Whoever writes hears that nobody acknowledges it. What he was told is unknown stays, and is committed when the followers are back.
    /// </summary>
    [Fact]
    public async Task Append_ThatNoFollowerAcknowledges_EndsAsUnknownAndLaterOnesAreRefused_UntilOneDoes()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(appendWaitMax: ClusterTimeouts.RouteWaitMax);
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        cluster.Isolate(1);
        (await cluster.EndAsync(cluster.AppendAsync(1, partition, 0), "the end of patience")).Status.ShouldBe(AppendStatus.Unknown);
        (await cluster.AppendAsync(1, partition, 1)).Status.ShouldBe(AppendStatus.Busy);
        cluster[1].Host.Open.ShouldHaveSingleItem().IsStuck.ShouldBeTrue();

        cluster.Rejoin(1);
        await cluster.UntilAsync(() => cluster.Extent(2, segment).Committed == new Offset(1), "the followers");
        await cluster.UntilAsync(
            () => cluster.AppendAsync(1, partition, 1).AsTask() is not { IsCompletedSuccessfully: true, Result.Status: AppendStatus.Busy },
            "the leader to notice");
        cluster.Read(1, segment, 0, 1).ShouldBe(["value-0"]);
    }

    [Fact]
    public void Patience_IsOver_WhenWhatWasWrittenThatLongAgoIsNotCommitted()
    {
        TimeSpan step = CommitTimeoutTracker.ReplicationRestInterval;
        CommitTimeoutTracker patience = new(4 * step);
        patience.IsOver(new Offset(0), new Offset(5), step).ShouldBeFalse();
        patience.IsOver(new Offset(4), new Offset(9), 2 * step).ShouldBeFalse();
        patience.IsOver(new Offset(4), new Offset(9), 100 * step).ShouldBeFalse("this node itself stood still");
        patience.IsOver(new Offset(4), new Offset(9), 101 * step).ShouldBeFalse();
        patience.IsOver(new Offset(4), new Offset(9), 102 * step).ShouldBeTrue();
        patience.IsOver(new Offset(5), new Offset(9), 103 * step).ShouldBeFalse();
    }

    /// <summary>A segment whose followers are slow is rolled over like any other, or it would grow for as long as they are.</summary>
    [Fact]
    public void Patience_WithFollowersThatAreSlow_IsOverButIsNoStandstill()
    {
        TimeSpan step = CommitTimeoutTracker.ReplicationRestInterval;
        CommitTimeoutTracker patience = new(4 * step);
        bool isOver = false;
        for (int look = 1; look <= 20; look++)
        {
            isOver = patience.IsOver(new Offset(look), new Offset(100 * look), look * step);
            patience.IsStandstill.ShouldBeFalse();
        }

        isOver.ShouldBeTrue();
        for (int look = 21; look <= 24; look++)
        {
            patience.IsStandstill.ShouldBeFalse();
            patience.IsOver(new Offset(20), new Offset(2000), look * step).ShouldBeTrue();
        }

        patience.IsStandstill.ShouldBeTrue();
        patience.IsOver(new Offset(2000), new Offset(2000), 25 * step).ShouldBeFalse();
        patience.IsStandstill.ShouldBeFalse();
    }

    [Fact]
    public async Task Opening_WithTooMuchThatWaits_IsBusyInEntriesAndBytes()
    {
        OpeningQueue entries = new();
        List<Task<AppendOutcome>> waiting =
            [.. Enumerable.Range(0, OpeningQueue.ReplicationOpeningAppendsMax)
                .Select(_ => entries.Add(ReadOnlySequence<byte>.Empty).AsTask())];
        (await entries.Add(ReadOnlySequence<byte>.Empty)).Status.ShouldBe(AppendStatus.Busy);
        waiting.ShouldAllBe(append => !append.IsCompleted);
        entries.Reject(new AppendOutcome(AppendStatus.NotLeader));
        (await Task.WhenAll(waiting)).ShouldAllBe(outcome => outcome.Status == AppendStatus.NotLeader);
        OpeningQueue bytes = new();
        Task<AppendOutcome> fills = bytes.Add(new ReadOnlySequence<byte>(new byte[OpeningQueue.ReplicationOpeningBytesMax])).AsTask();
        (await bytes.Add(new ReadOnlySequence<byte>(new byte[1]))).Status.ShouldBe(AppendStatus.Busy);
        fills.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public async Task Append_OfAValueThatIsTooLarge_FailsAndHarmsNothing()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        await cluster.FillAsync(1, partition, 1);
        AppendOutcome outcome = await cluster[1].Host.AppendAsync(partition, new ReadOnlySequence<byte>(new byte[20_000_000]));
        outcome.Status.ShouldBe(AppendStatus.Failed);
        outcome.Failure.ShouldBeOfType<EntryTooLargeException>();
        await cluster.FillAsync(1, partition, 1, 1);
        (await cluster.EndAsync(
            cluster[1].Host.DrainAsync(new SegmentId(partition, SegmentNumber.First), SegmentEpoch.First, CancellationToken.None),
            "the drain")).ShouldBe(new Offset(2));
    }

    [Fact]
    public async Task Follower_WithAFullDisk_DoesNotHoldUpTheOthers()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(2);
        cluster.Scene.Does(Register(3));
        cluster.Scene.Does(new ActivateNode(Life(3)));
        await cluster.StartNodeAsync(3, new SimFileSystem(capacityBytes: 10_000_000));
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        ReadOnlySequence<byte> value = new(new byte[100_000]);
        for (int number = 0; number < 150; number++)
        {
            (await cluster.EndAsync(cluster[1].Host.AppendAsync(partition, value), "an append"))
                .ShouldBe(new AppendOutcome(AppendStatus.Acknowledged, new Offset(number)));
        }

        await cluster.UntilAsync(() => cluster.Extent(2, segment).Committed == new Offset(150), "the other follower");
        cluster.Extent(3, segment).End.ShouldBeLessThan(new Offset(150));
        cluster[3].Engine.State.ShouldBe(EngineState.Open);
    }

    /// <summary>Whoever writes hears that it does not go on, in place of nothing; and it goes on by itself.</summary>
    [Fact]
    public async Task Leader_WhoseFollowersHaveNoRoom_TakesNoMoreThanItCanGetAcknowledged_UntilOneHas()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(1);
        foreach ((int node, long capacity) in ((int, long)[])[(2, 80_000_000), (3, 10_000_000)])
        {
            cluster.Scene.Does(Register(node));
            cluster.Scene.Does(new ActivateNode(Life(node)));
            await cluster.StartNodeAsync(node, new SimFileSystem(capacityBytes: capacity));
        }

        TopicName other = new("other");
        await FillAsync(cluster[2].Engine, other);
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        List<Task<AppendOutcome>> taken = [];
        await cluster.UntilAsync(() => !TryAppend(), "a refusal");
        cluster[1].Host.Open.ShouldHaveSingleItem().IsStuck.ShouldBeTrue();

        (await cluster[2].Engine.DeleteTopicAsync(other)).ShouldBeTrue();
        await cluster.UntilAsync(() => taken.TrueForAll(append => append.IsCompleted), "the follower that has room again");
        (await Task.WhenAll(taken)).ShouldAllBe(outcome => outcome.Status == AppendStatus.Acknowledged);
        await cluster.FillAsync(1, partition, 5, taken.Count);
        cluster[1].Host.Open.ShouldHaveSingleItem().IsStuck.ShouldBeFalse();

        bool TryAppend()
        {
            Task<AppendOutcome> append = cluster.AppendAsync(1, partition, taken.Count).AsTask();
            if (append is { IsCompletedSuccessfully: true, Result.Status: AppendStatus.Busy })
            {
                return false;
            }

            taken.Add(append);
            taken.Count.ShouldBeLessThan(SegmentLeader.ReplicationWaitersMax, "nobody acknowledges them");
            return true;
        }
    }

    /// <summary>A failover waits for it, and goes on by itself.</summary>
    [Fact]
    public async Task Complete_OfACopyOnAFullDisk_IsRefusedUntilThereIsRoom()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(2);
        cluster.Scene.Does(Register(3));
        cluster.Scene.Does(new ActivateNode(Life(3)));
        HostNode small = await cluster.StartNodeAsync(3, new SimFileSystem(capacityBytes: 80_000_000));
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 1);
        await cluster.UntilAsync(() => cluster.Extent(3, segment).End == new Offset(1), "the follower");
        cluster.Isolate(3);
        await cluster.FillAsync(1, partition, 8, 1);
        TopicName other = new("other");
        await FillAsync(small.Engine, other);

        SegmentEpoch epoch = new(2);
        (await cluster.EndAsync(small.Host.SealAsync(segment, epoch, CancellationToken.None), "the promise"))
            .ShouldBe(new SealResponse(SealStatus.Sealed, new Offset(1), epoch));
        using BatchReadResult batches = cluster[1].Host.Read(segment, new Offset(1), new Offset(9), 1 << 20).ShouldNotBeNull();
        await Should.ThrowAsync<DiskFullException>(async () => await cluster.EndAsync(CompleteAsync(), "the refusal"));
        (await small.Engine.DeleteTopicAsync(other)).ShouldBeTrue();
        await cluster.UntilAsync(() => !small.Engine.IsDiskFull, "room");
        (await cluster.EndAsync(CompleteAsync(), "the copy")).ShouldBe(new SealResponse(SealStatus.Sealed, batches.Next, epoch));

        ValueTask<SealResponse> CompleteAsync() =>
            small.Host.CompleteAsync(segment, epoch, new Offset(1), batches.Batches, CancellationToken.None);
    }

    [Fact]
    public async Task Leader_WithAFullDisk_RefusesAppends_UnlessAnotherNodeIsToTakeOver()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(2);
        cluster.Scene.Does(Register(3));
        cluster.Scene.Does(new ActivateNode(Life(3)));
        HostNode small = await cluster.StartNodeAsync(3, new SimFileSystem(capacityBytes: 40_000_000));
        PartitionId partition = cluster.Create("orders", 3, 1, 2);
        ReadOnlySequence<byte> value = new(new byte[100_000]);
        AppendOutcome outcome;
        int accepted = -1;
        do
        {
            outcome = await cluster.EndAsync(small.Host.AppendAsync(partition, value), "an append");
            (++accepted).ShouldBeLessThan(400, "the disk is small");
        }
        while (outcome.Status == AppendStatus.Acknowledged);

        outcome.Failure.ShouldBeOfType<DiskFullException>();
        small.View.HasSuccessor = true;
        (await small.Host.AppendAsync(partition, value)).ShouldBe(new AppendOutcome(AppendStatus.RollingOver));
        (await cluster.EndAsync(
            small.Host.DrainAsync(new SegmentId(partition, SegmentNumber.First), SegmentEpoch.First, CancellationToken.None),
            "the drain")).ShouldBe(new Offset(accepted));
    }

    [Fact]
    public async Task Append_ToANewSegmentOfANodeWithTooManyTopics_IsRefusedUntilSomeAreDeleted()
    {
        ManualTime time = new();
        await using HostNode node =
            await HostNode.StartAsync(Life(1), new SimFileSystem(), new MemoryNetwork(), time, journalFileBytes: 64 * 1024);
        Stack<TopicName> others = new();
        await Should.ThrowAsync<TooManyTopicsException>(async () =>
        {
            while (true)
            {
                TopicName name = new($"other-{others.Count}");
                _ = await node.Engine.CreateTopicAsync(name);
                others.Push(name);
            }
        });
        Scene scene = Of(1);
        scene.Does(Create("orders", On(1)));
        node.Host.Reconcile(scene.State);
        ReadOnlySequence<byte> value = new(HostCluster.Value(1));
        (await node.Host.AppendAsync(Partition(1), value)).Failure.ShouldBeOfType<TooManyTopicsException>();

        for (int number = 0; number < 3; number++)
        {
            (await node.Engine.DeleteTopicAsync(others.Pop())).ShouldBeTrue();
        }

        await Wait.UntilAsync(() => node.Host.Open.Count == 1, time, SegmentWork.WorkRetry);
        (await node.Host.AppendAsync(Partition(1), value)).Status.ShouldBe(AppendStatus.Acknowledged);
    }

    [Fact]
    public async Task Work_OnAFullDisk_IsTriedAgainLaterAndOtherFailuresAreNot()
    {
        ManualTime time = new();
        int attempts = 0;
        SegmentWork work = new(time, new ReplicationLog(NullLogger.Instance), CancellationToken.None);
        SegmentId segment = new(Partition(1), Segment(1));
        work.Begin("Making the log", segment, _ => ++attempts < 3 ? throw new DiskFullException("/data") : Task.CompletedTask);
        attempts.ShouldBe(1);
        time.Advance(SegmentWork.WorkRetry - TimeSpan.FromTicks(1));
        attempts.ShouldBe(1);
        time.Advance(TimeSpan.FromTicks(1));
        await time.WaitForArmedAsync(1);
        attempts.ShouldBe(2);
        time.Advance(SegmentWork.WorkRetry);
        await work.SettleAsync();
        attempts.ShouldBe(3);
        work.Begin("Making the log", segment, _ => throw new InvalidDataException());
        await work.SettleAsync();
    }

    [Fact]
    public async Task Meter_OfAHost_TellsHowFarFollowersLag()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        await cluster.FillAsync(1, partition, 4);
        await cluster.UntilAsync(
            () => cluster.Extent(3, new SegmentId(partition, SegmentNumber.First)).Committed == new Offset(4), "the follower");
        cluster.Isolate(3);
        await cluster.FillAsync(1, partition, 6, 4);
        Dictionary<long, long> lags = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, each) =>
        {
            if (instrument.Name == "walrus.replication.lag.max" && instrument.Meter.Tags!.Any(tag => tag.Value is 1L))
            {
                each.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, lag, tags, _) =>
        {
            lock (lags)
            {
                lags[(long)tags[0].Value!] = Math.Max(lag, lags.GetValueOrDefault((long)tags[0].Value!));
            }
        });
        listener.Start();
        listener.RecordObservableInstruments();
        lags[3].ShouldBeGreaterThanOrEqualTo(6);
    }

    [Fact]
    public async Task Rubbish_FromAPeer_IsDropped()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        // The third acknowledges while the leader takes the second for one without room.
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 1);
        await cluster.UntilAsync(() => cluster.Extent(2, segment).End == new Offset(1), "the follower");
        Walrus.Peers.PeerLink link = cluster[1].Network.Find(new NodeId(2)).ShouldNotBeNull();
        _ = link.TrySend(ClusterChannels.Replication, ReplicationCodec.AppendKind, new byte[] { 1, 2, 3 });
        _ = link.TrySend(ClusterChannels.Replication, ReplicationCodec.AnswerKind, new byte[ReplicationCodec.AnswerBytes]);
        byte[] wrong = new byte[ReplicationCodec.AppendBytes + 100];
        ReplicationCodec.Write(new AppendMessage(segment, SegmentEpoch.First, 1, new Offset(1), new Offset(2), Offset.Zero, 100), wrong);
        _ = link.TrySend(ClusterChannels.Replication, ReplicationCodec.AppendKind, wrong);
        await cluster.FillAsync(1, partition, 20, 1);
        await cluster.UntilAsync(() => cluster.Extent(2, segment).End == new Offset(21), "the follower to go on");
    }

    private static async Task FillAsync(LogEngine engine, TopicName topic)
    {
        PartitionLog log = (await engine.CreateTopicAsync(topic)).Partitions[0];
        byte[] value = new byte[100_000];
        while (!engine.IsDiskFull)
        {
            try
            {
                (await log.AppendAsync(value)).First.ShouldBeLessThan(new Offset(2_000), "the disk is small");
            }
            catch (DiskFullException)
            {
                return;
            }
        }
    }
}
