using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Queues;

/// <summary>Groups from any node, while their owner stays and when it changes.</summary>
public sealed class ConsumerGroupTests
{
    private static readonly TopicId Topic = new(1);
    private static readonly PartitionId Logs = Partition(1);
    private static readonly PartitionId Moves = Partition(2);
    private static readonly CursorName Billing = new("billing");
    private static readonly TimeSpan Visibility = TimeSpan.FromSeconds(12);

    [Fact]
    public void TakeAsync_FromAnyNode_HandsOutEachEntryOnceToAGroup() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5);
        Values(await Take(cluster[1], 2)).ShouldBe([1, 2]);
        Values(await Take(cluster[2], 2)).ShouldBe([3, 4]);
        Values(await Take(cluster[3], 2)).ShouldBe([5]);
        (await Take(cluster[2], 2)).Status.ShouldBe(CursorStatus.Empty);
        Values(await cluster[2].Groups.TakeAsync(Topic, new CursorName("other"), 9, TimeSpan.Zero, CancellationToken.None))
            .ShouldBe([1, 2, 3, 4, 5]);
        (await cluster[3].Cursors.NextAsync(Logs, CursorName.Shared, CancellationToken.None)).Entry!.Value.ToArray()
            .ShouldBe([1], "GET has a cursor of its own");
        GroupPartitionProgress place = await Place(cluster[3]);
        place.Position.ShouldBe(new Offset(5));
        place.InFlight.ShouldBe(0);
    });

    [Fact]
    public void ReceiveAsync_ByTwoConsumers_SharesTheEntries() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4);
        QueueRpcResponse here = await Receive(cluster[1], 2);
        QueueRpcResponse there = await Receive(cluster[2], 9);
        Values(here).ShouldBe([1, 2]);
        Values(there).ShouldBe([3, 4]);
        here.Deliveries.ShouldAllBe(delivery => delivery.Count == 1);
        (await Place(cluster[3])).ShouldBe(new GroupPartitionProgress(PartitionNumber.First, Offset.Zero, 0, 4));

        // Out of order: the position waits for the first.
        (await Acknowledge(cluster[3], there)).Late.ShouldBeEmpty();
        (await Place(cluster[1])).ShouldBe(new GroupPartitionProgress(PartitionNumber.First, Offset.Zero, 2, 2));
        (await Acknowledge(cluster[2], here)).Late.ShouldBeEmpty();
        (await Place(cluster[1])).ShouldBe(new GroupPartitionProgress(PartitionNumber.First, new Offset(4), 0, 0));
        (await Acknowledge(cluster[1], here)).Late.ShouldBeEmpty("once more changes nothing");
    });

    [Fact]
    public void ReceiveAsync_AfterItsTime_HandsOutAgainBeforeNewEntries() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        QueueRpcResponse first = await Receive(cluster[1], 2);
        await Pause(cluster, Visibility - TimeSpan.FromSeconds(1));
        Values(await Receive(cluster[2], 1)).ShouldBe([3], "its time has not passed");
        await Pause(cluster, TimeSpan.FromSeconds(2));
        cluster.Put(Logs, 4);
        QueueRpcResponse again = await Receive(cluster[2], 9);
        Values(again).ShouldBe([1, 2, 4]);
        again.Deliveries.Select(delivery => delivery.Count).ShouldBe([2, 2, 1]);
        QueueSettlement late = await Acknowledge(cluster[1], first);
        late.Status.ShouldBe(CursorStatus.Done);
        late.Late.ShouldBe(Receipts(first), "they are another consumer's now");
        (await Acknowledge(cluster[2], again)).Late.ShouldBeEmpty();
        (await Acknowledge(cluster[1], first)).Late.ShouldBeEmpty("they are done with, whoever did it");
    });

    [Fact]
    public void ReleaseAsync_OfEntries_HandsThemOutAtOnce() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        QueueRpcResponse first = await Receive(cluster[1], 2);
        QueueSettlement released = await cluster[2].Groups.ReleaseAsync(Topic, Billing, Receipts(first), CancellationToken.None);
        released.Late.ShouldBeEmpty();
        QueueRpcResponse again = await Receive(cluster[2], 9);
        Values(again).ShouldBe([1, 2, 3]);
        again.Deliveries.Select(delivery => delivery.Count).ShouldBe([2, 2, 1]);
        (await cluster[1].Groups.ReleaseAsync(Topic, Billing, Receipts(first), CancellationToken.None)).Late.Length.ShouldBe(2);
    });

    [Fact]
    public void ExtendAsync_OfAnEntry_KeepsItLonger() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        QueueRpcResponse first = await Receive(cluster[1], 1);
        await Pause(cluster, Visibility - TimeSpan.FromSeconds(1));
        (await cluster[2].Groups.ExtendAsync(Topic, Billing, Receipts(first), Visibility, CancellationToken.None)).Late.ShouldBeEmpty();
        await Pause(cluster, TimeSpan.FromSeconds(5));
        (await Receive(cluster[2], 1)).Status.ShouldBe(CursorStatus.Empty);
        await Pause(cluster, Visibility);
        Values(await Receive(cluster[2], 1)).ShouldBe([1]);
        (await cluster[2].Groups.ExtendAsync(Topic, Billing, Receipts(first), Visibility, CancellationToken.None)).Late.Length.ShouldBe(1);
    });

    [Fact]
    public void ReceiveAsync_ThatWaits_GetsWhatComesFirst() => Run(async cluster =>
    {
        Task<QueueRpcResponse> waiting = Receive(cluster[2], 1, TimeSpan.FromSeconds(8));
        Task<QueueRpcResponse> second = Receive(cluster[3], 1, TimeSpan.FromSeconds(8));
        await Pause(cluster, TimeSpan.FromSeconds(1));
        waiting.IsCompleted.ShouldBeFalse();
        cluster.Put(Logs, 1);
        QueueRpcResponse got = await waiting;
        Values(got).ShouldBe([1]);
        second.IsCompleted.ShouldBeFalse("one entry is for one consumer");
        await cluster[1].Groups.ReleaseAsync(Topic, Billing, Receipts(got), CancellationToken.None);
        Values(await second).ShouldBe([1]);
        int reads = cluster[1].Reader.Reads;
        (await Receive(cluster[2], 1, TimeSpan.FromSeconds(8))).Status.ShouldBe(CursorStatus.Empty);
        (cluster[1].Reader.Reads - reads).ShouldBeLessThan(1_000, "it waited, it did not poll");
    });

    /// <summary>
    /// Its call came back as one that nobody had taken: others of the group waited for the next try, and the log told of trouble whenever a
    /// consumer stopped.
    /// </summary>
    [Fact]
    public void ReceiveAsync_OfAConsumerThatLeft_HoldsNobodyUp() => Run(async cluster =>
    {
        using CancellationTokenSource left = new();
        Task<QueueRpcResponse> waiting =
            cluster[1].Groups.ReceiveAsync(Topic, Billing, 1, Visibility, TimeSpan.FromSeconds(5), left.Token).AsTask();
        await left.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(() => waiting);
        cluster.Put(Logs, 1, 2);
        Values(await Take(cluster[1], 1)).ShouldBe([1], "the group has found out by now that one has left");

        long began = cluster.Time.GetTimestamp();
        Values(await Take(cluster[1], 1)).ShouldBe([2]);
        cluster.Time.GetElapsedTime(began).ShouldBeLessThan(ClusterTimeouts.RoutePauseMin);
    });

    /// <summary>
    /// Its wait began anew at the next owner, or it was told that nobody had taken it: one that is longer than calls are tried for failed
    /// whenever the owner changed late.
    /// </summary>
    [Theory]
    [InlineData(3)]
    [InlineData(9)]
    public void ReceiveAsync_WhoseOwnerChangesWhileItWaits_WaitsForTheRestOfItsTime(int seconds) => Run(async cluster =>
    {
        long began = cluster.Time.GetTimestamp();
        Task<QueueRpcResponse> waiting = Receive(cluster[2], 1, QueueLimits.WaitMax);
        await Pause(cluster, TimeSpan.FromSeconds(seconds));
        cluster.Roll(Moves, 3);
        cluster.TellAll();

        QueueRpcResponse read = await waiting;

        read.Status.ShouldBe(CursorStatus.Empty, read.Reason);
        cluster.Time.GetElapsedTime(began).ShouldBeInRange(QueueLimits.WaitMax, QueueLimits.WaitMax + TimeSpan.FromSeconds(1));
    });

    [Fact]
    public void ReceiveAsync_ThatWaits_GetsAnEntryWhoseTimePasses() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        _ = await cluster[1].Groups.ReceiveAsync(Topic, Billing, 1, TimeSpan.FromSeconds(2), TimeSpan.Zero, CancellationToken.None);
        QueueRpcResponse again = await Receive(cluster[3], 1, TimeSpan.FromSeconds(6));
        Values(again).ShouldBe([1]);
        again.Deliveries[0].Count.ShouldBe(2);
    });

    [Fact]
    public void Rollover_AtTheSameNode_LeavesConsumersWhatTheyHaveUntilItsTimePasses() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5);
        QueueRpcResponse first = await Receive(cluster[3], 4);
        _ = await cluster[3].Groups.AcknowledgeAsync(Topic, Billing, [first.Deliveries[2].Receipt], CancellationToken.None);
        _ = await cluster[3].Groups.ReleaseAsync(Topic, Billing, [first.Deliveries[1].Receipt], CancellationToken.None);
        await Pause(cluster, Visibility / 2);
        for (int rollovers = 0; rollovers < 2; rollovers++)
        {
            cluster.Roll(Moves, 1);
            cluster.TellAll();
            await Pause(cluster, TimeSpan.FromMilliseconds(1));
        }

        (await Place(cluster[3])).ShouldBe(new GroupPartitionProgress(PartitionNumber.First, Offset.Zero, 1, 2));
        QueueRpcResponse next = await Receive(cluster[2], 9);
        Values(next).ShouldBe([2, 5]);
        next.Deliveries.Select(delivery => delivery.Count).ShouldBe([2, 1]);
        (await cluster[3].Groups.AcknowledgeAsync(Topic, Billing, [first.Deliveries[3].Receipt], CancellationToken.None))
            .Late.ShouldBeEmpty();

        await Pause(cluster, Visibility / 2);
        QueueRpcResponse expired = await Receive(cluster[2], 9);
        Values(expired).ShouldBe([1]);
        expired.Deliveries[0].Count.ShouldBe(2);
    });

    [Fact]
    public void Rollover_WhileCallsWaitForTheLog_HandsOutNothingTwiceAndSkipsNothing() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5, 6);
        QueueRpcResponse first = await Receive(cluster[1], 1);
        cluster[1].Appender.Refuse = partition => partition == Moves ? new AppendOutcome(AppendStatus.RollingOver) : null;
        using CancellationTokenSource slow = new();
        Task acknowledging = cluster[1].Groups.AcknowledgeAsync(Topic, Billing, Receipts(first), slow.Token).AsTask();
        Task<QueueRpcResponse> taking = Take(cluster[2], 2);
        Task<QueueRpcResponse> receiving = Receive(cluster[3], 2);
        await Pause(cluster, TimeSpan.FromSeconds(1));
        await slow.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(() => acknowledging);

        cluster[1].Appender.Refuse = _ => null;
        cluster.Roll(Moves, 1);
        cluster.TellAll();

        byte[] got = [.. Values(await taking), .. Values(await receiving), .. Values(await Receive(cluster[1], 9))];
        got.Order().ToArray().ShouldBe([2, 3, 4, 5, 6]);
        (await Acknowledge(cluster[1], first)).Late.ShouldBeEmpty("its consumer still has it");
    });

    [Fact]
    public void NextOwner_OnAnotherNode_HandsOutOnlyWhatWasNotAcknowledged() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5, 6);
        QueueRpcResponse first = await Receive(cluster[3], 4);
        _ = await cluster[3].Groups.AcknowledgeAsync(
            Topic, Billing, [first.Deliveries[0].Receipt, first.Deliveries[2].Receipt], CancellationToken.None);
        cluster.Roll(Moves, 2);
        cluster.TellAll();
        (await Place(cluster[3]))
            .ShouldBe(new GroupPartitionProgress(PartitionNumber.First, new Offset(1), 1, 0), "it knows of nothing in flight");

        // What nobody else was given since is acknowledged by its old receipt.
        (await cluster[3].Groups.AcknowledgeAsync(Topic, Billing, [first.Deliveries[3].Receipt], CancellationToken.None))
            .Late.ShouldBeEmpty();
        QueueRpcResponse again = await Receive(cluster[1], 9);
        Values(again).ShouldBe([2, 5, 6]);
        (await cluster[3].Groups.AcknowledgeAsync(Topic, Billing, [first.Deliveries[1].Receipt], CancellationToken.None)).Late.Length
            .ShouldBe(1, "another consumer has it");
        (await Acknowledge(cluster[2], again)).Late.ShouldBeEmpty();
        (await Place(cluster[2])).Position.ShouldBe(new Offset(6));
    });

    /// <summary>
    /// The group has taken them for done by then, but the record that says so never came to be: a simulated cluster (seed 30,119) handed
    /// them out again.
    /// </summary>
    [Fact]
    public void AcknowledgeAsync_AgainWhileTheFirstOneWaitsToBeWrittenByAnOwnerThatGoes_IsNotDoneByThat() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2);
        QueueRpcResponse got = await Receive(cluster[1], 2);
        cluster[1].Appender.Refuse = partition => partition == Moves ? new AppendOutcome(AppendStatus.RollingOver) : null;
        using CancellationTokenSource first = new();
        Task given = cluster[1].Groups.AcknowledgeAsync(Topic, Billing, Receipts(got), first.Token).AsTask();
        Task<QueueSettlement> again = Acknowledge(cluster[1], got);
        await Pause(cluster, TimeSpan.FromSeconds(1));
        await first.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(() => given);
        cluster.Roll(Moves, 2);
        cluster.TellAll();

        (await again).Late.ShouldBeEmpty();

        (await Place(cluster[3])).Position.ShouldBe(new Offset(2), "who is told that it is done can rely on that");
    });

    [Fact]
    public void AcknowledgeAsync_WhoseRecordEndsUnknown_IsRepeatedUntilItHolds() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2);
        QueueRpcResponse first = await Receive(cluster[2], 1);
        bool isLost = true;
        cluster[1].Appender.LosesAnswer = partition => partition == Moves && isLost;
        Task<QueueSettlement> settling = Acknowledge(cluster[2], first);
        await Pause(cluster, TimeSpan.FromMilliseconds(20));
        isLost = false;
        for (int i = 0; i < 5; i++)
        {
            await Pause(cluster, CoordinatorLimits.CursorLoadPause);
            cluster.TellAll();
        }

        QueueSettlement settled = await settling;
        settled.Status.ShouldBe(CursorStatus.Done, settled.Reason);
        settled.Late.ShouldBeEmpty();
        Values(await Receive(cluster[3], 9)).ShouldBe([2]);
    });

    [Fact]
    public void TakeAsync_WhoseRecordEndsUnknown_IsNotRepeated() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2);
        _ = await Take(cluster[2], 1);
        cluster[1].Appender.LosesAnswer = partition => partition == Moves;
        (await Take(cluster[2], 1)).Status.ShouldBe(CursorStatus.Unknown);
    });

    [Fact]
    public void AnyCallForEntriesOrAboutThem_WhoseAnswerIsLost_IsRepeatedUnlessItTakesForGood() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        int asked = 0;
        cluster[2].Calls.Fault = _ => asked++ == 0 ? LinkFault.LostAfter : LinkFault.None;
        QueueRpcResponse read = await Receive(cluster[2], 1);
        Values(read).ShouldBe([2], "the first is with nobody until its time has passed");
        asked = 0;
        (await Acknowledge(cluster[2], read)).Status.ShouldBe(CursorStatus.Done);
        asked = 0;
        (await Take(cluster[2], 1)).Status.ShouldBe(CursorStatus.Unknown);
        (await Place(cluster[1])).DoneAbove.ShouldBe(2);
    });

    /// <summary>The repeat would put it back over what was acknowledged since.</summary>
    [Fact]
    public void SeekAsync_AndDeleteAsync_WhoseAnswerIsLost_AreNotRepeated() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        _ = await Take(cluster[2], 2);
        int asked = 0;
        cluster[2].Calls.Fault = _ => asked++ == 0 ? LinkFault.LostAfter : LinkFault.None;
        (await cluster[2].Groups.SeekAsync(Logs, Billing, Offset.Zero, CancellationToken.None)).Status.ShouldBe(CursorStatus.Unknown);
        asked.ShouldBe(1);
        asked = 0;
        (await cluster[2].Groups.DeleteAsync(Topic, Billing, CancellationToken.None)).Status.ShouldBe(CursorStatus.Unknown);
        asked.ShouldBe(1);
    });

    /// <summary>They only ask: whoever is told that the outcome is unknown does not ask again.</summary>
    [Fact]
    public void QuestionsAboutGroups_WhoseAnswersAreLost_ChangedNothing() => Run(async cluster =>
    {
        cluster[2].Calls.Fault = _ => LinkFault.LostAfter;
        (await cluster[2].Groups.DescribeAsync(Topic, Billing, CancellationToken.None)).Status.ShouldBe(CursorStatus.Unavailable);
        (await cluster[2].Groups.ListAsync(Topic, CancellationToken.None)).Status.ShouldBe(CursorStatus.Unavailable);
    });

    [Fact]
    public void SeekAsync_BackAndForth_ForgetsWhatConsumersHave() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4);
        QueueRpcResponse first = await Receive(cluster[2], 3);
        (await cluster[3].Groups.SeekAsync(Logs, Billing, new Offset(1), CancellationToken.None)).Status.ShouldBe(CursorStatus.Done);
        (await Acknowledge(cluster[2], first)).Late.Length.ShouldBe(3);
        Values(await Take(cluster[2], 9)).ShouldBe([2, 3, 4]);
        cluster.Roll(Moves, 2);
        cluster.TellAll();
        (await cluster[3].Groups.SeekAsync(Logs, Billing, Offset.Zero, CancellationToken.None)).Status.ShouldBe(CursorStatus.Done);
        (await Acknowledge(cluster[2], first)).Late.Length.ShouldBe(3);
        Values(await Take(cluster[2], 1)).ShouldBe([1]);
    });

    [Fact]
    public void ListAsync_AndDeleteAsync_KnowTheGroups() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        foreach (string name in (string[])["b", "c", "a"])
        {
            _ = await cluster[2].Groups.ReceiveAsync(Topic, new CursorName(name), 1, Visibility, TimeSpan.Zero, CancellationToken.None);
        }

        (await List(cluster[3])).ShouldBe(["a", "b", "c"]);
        cluster.Roll(Moves, 2);
        cluster.TellAll();
        (await cluster[1].Groups.DeleteAsync(Topic, new CursorName("b"), CancellationToken.None)).Status.ShouldBe(CursorStatus.Done);
        (await cluster[1].Groups.DeleteAsync(Topic, new CursorName("never"), CancellationToken.None)).Status.ShouldBe(CursorStatus.Done);
        (await List(cluster[3])).ShouldBe(["a", "c"]);
        (await cluster[3].Groups.DescribeAsync(Topic, new CursorName("b"), CancellationToken.None)).Status.ShouldBe(CursorStatus.Empty);
        cluster.Roll(Moves, 3);
        cluster.TellAll();
        (await List(cluster[1])).ShouldBe(["a", "c"]);
    });

    [Fact]
    public void AcknowledgeAsync_OfMadeUpReceipts_AcknowledgesNothing() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2);
        DeliveryReceipt real = (await Receive(cluster[1], 1)).Deliveries[0].Receipt;
        DeliveryReceipt[] madeUp =
        [
            real with { Offset = new Offset(77) },
            real with { Partition = new PartitionNumber(3) },
            real with { Stamp = new DeliveryStamp(Segment(1), 99) },
        ];
        QueueSettlement settled = await cluster[2].Groups.AcknowledgeAsync(Topic, Billing, [.. madeUp], CancellationToken.None);
        settled.Late.ShouldBe(madeUp);
        (await cluster[2].Groups.AcknowledgeAsync(Topic, new CursorName("none"), [real], CancellationToken.None)).Late.ShouldBe([real]);
        (await Place(cluster[3])).Position.ShouldBe(Offset.Zero);
    });

    [Fact]
    public void AnyCall_OfADeletedTopic_IsGone() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        Task<QueueRpcResponse> waiting = cluster[3].Groups.ReceiveAsync(
            Topic, new CursorName("w"), 1, Visibility, TimeSpan.FromSeconds(5), CancellationToken.None).AsTask();
        _ = await waiting;
        cluster.Scene.Does(new DeleteTopic(Topic));
        cluster[1].Learn(cluster.Scene.State);
        (await Receive(cluster[1], 1)).Status.ShouldBe(CursorStatus.TopicGone);
        (await Receive(cluster[2], 1)).Status.ShouldBe(CursorStatus.TopicGone, "the owner knows");
    });

    [Fact]
    public void DescribeAsync_WhenTheCoordinatorCannotServeIt_NamesTheGroupAndTheTopic() => Run(async cluster =>
    {
        cluster[2].Calls.Fault = _ => LinkFault.LostAfter;
        QueueRpcResponse response = await cluster[2].Groups.DescribeAsync(Topic, Billing, CancellationToken.None);
        response.Reason.ShouldNotBeNull().ShouldContain("the coordinator of group billing of logs,");
    });

    [Fact]
    public void ReceiveAsync_WhenEntriesCannotBeRead_SaysWhy() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        cluster[1].Reader.Fails = partition => partition == Logs;
        QueueRpcResponse read = await Receive(cluster[2], 1);
        read.Status.ShouldBe(CursorStatus.Unavailable);
        read.Reason.ShouldNotBeNull().ShouldContain("the fake does not read now");
        cluster[1].Reader.Fails = _ => false;
        Values(await Receive(cluster[2], 1)).ShouldBe([1]);
    });

    [Fact]
    public void ReceiveAsync_OfSeveralPartitions_DrainsAll() => Run(async cluster =>
    {
        cluster.Create("wide", 1, 2, 3);
        TopicId wide = new(3);
        for (int number = 0; number < 3; number++)
        {
            cluster.Put(wide.Of(number), (byte)(10 + number), (byte)(20 + number));
        }

        List<byte> got = [];
        while (await cluster[2].Groups.ReceiveAsync(wide, Billing, 4, Visibility, TimeSpan.Zero, CancellationToken.None)
            is { Status: CursorStatus.Done } read)
        {
            got.AddRange(Values(read));
            (await cluster[3].Groups.AcknowledgeAsync(wide, Billing, Receipts(read), CancellationToken.None)).Late.ShouldBeEmpty();
        }

        got.Order().ToArray().ShouldBe([10, 11, 12, 20, 21, 22]);
        QueueRpcResponse description = await cluster[1].Groups.DescribeAsync(wide, Billing, CancellationToken.None);
        description.Places.Select(place => place.Position).ShouldBe([new Offset(2), new Offset(2), new Offset(2)]);
    });

    private static void Run(Func<FakeCluster, Task> test) =>
        FakeCluster.Run(() => EagerQueue.In(FakeCluster.WithCursors(3), Billing), test);

    private static Task<QueueRpcResponse> Take(FakeNode node, int max) =>
        node.Groups.TakeAsync(Topic, Billing, max, TimeSpan.Zero, CancellationToken.None).AsTask();

    private static Task<QueueRpcResponse> Receive(FakeNode node, int max, TimeSpan wait = default) =>
        node.Groups.ReceiveAsync(Topic, Billing, max, Visibility, wait, CancellationToken.None).AsTask();

    private static Task<QueueSettlement> Acknowledge(FakeNode node, QueueRpcResponse read) =>
        node.Groups.AcknowledgeAsync(Topic, Billing, Receipts(read), CancellationToken.None).AsTask();

    private static async Task<GroupPartitionProgress> Place(FakeNode node) =>
        (await node.Groups.DescribeAsync(Topic, Billing, CancellationToken.None)).Places.ShouldHaveSingleItem();

    private static async Task<string[]> List(FakeNode node)
    {
        QueueRpcResponse list = await node.Groups.ListAsync(Topic, CancellationToken.None);
        list.Status.ShouldBe(CursorStatus.Done, list.Reason);
        return [.. list.Names.Select(name => name.Value)];
    }

    private static ImmutableArray<DeliveryReceipt> Receipts(QueueRpcResponse read) =>
        [.. read.Deliveries.Select(delivery => delivery.Receipt)];

    private static byte[] Values(QueueRpcResponse read)
    {
        read.Status.ShouldBe(CursorStatus.Done, read.Reason);
        return [.. read.Deliveries.Select(delivery => delivery.Entry.Value.Span[0])];
    }

    private static Task Pause(FakeCluster cluster, TimeSpan time) => Task.Delay(time, cluster.Time);
}

/// <summary>Shorter names of partitions.</summary>
internal static class Topics
{
    public static PartitionId Of(this TopicId topic, int number) => new(topic, new PartitionNumber(number));
}
