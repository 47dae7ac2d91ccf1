using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Queues;

/// <summary>The bounds of consumer groups and of their owners.</summary>
public sealed class GroupBoundTests
{
    private static readonly TopicId Topic = new(1);
    private static readonly PartitionId Logs = Partition(1);
    private static readonly PartitionId Moves = Partition(2);
    private static readonly CursorName Billing = new("billing");
    private static readonly TimeSpan Visibility = TimeSpan.FromHours(1);

    [Fact]
    public void Deliveries_OfThousandsOfGroupsThatNeverAcknowledge_LeaveRoomForAnotherGroup()
    {
        QueueBudget budget = new();
        for (int group = 0; group < 5_000; group++)
        {
            budget.Add(budget.Fit(QueueLimits.InFlightMax, tracked: 0));
        }

        budget.Fit(100, tracked: 0).ShouldBe(64);
        budget.Fit(100, tracked: 64).ShouldBe(0);
    }

    [Fact]
    public void Deliveries_AtTheNodesLimit_FillTheirBudgetAndCountARejection()
    {
        QueueBudget budget = new() { Total = new StateBudgets(0, NullLogger.Instance).NativeDeliveries };
        budget.Add(StateBudgets.GroupsInFlightMax - 3);

        budget.Add(budget.Fit(10, tracked: 0));
        (budget.Bytes, budget.Total.Rejections).ShouldBe((budget.Total.Limit, 0));
        budget.Fit(10, tracked: 0).ShouldBe(0);
        budget.Total.Rejections.ShouldBe(1);
    }

    [Fact]
    public void ReceiveAsync_BeyondWhatMayBeInFlight_IsRefusedUntilSomethingIsAcknowledged() => Run(async cluster =>
    {
        cluster.Put(Logs, new byte[QueueLimits.InFlightMax + 2]);
        foreach (FakeNode node in cluster.Nodes)
        {
            node.Reader.EntriesMax = QueueLimits.EntriesMax;
        }

        DeliveryReceipt last = default;
        for (int received = 0; received < QueueLimits.InFlightMax;)
        {
            QueueRpcResponse read = await Receive(cluster[2], QueueLimits.EntriesMax);
            read.Deliveries.Length.ShouldBeLessThanOrEqualTo(QueueLimits.EntriesMax);
            received += read.Deliveries.Length;
            last = read.Deliveries[^1].Receipt;
        }

        QueueRpcResponse beyond = await Receive(cluster[2], 1);
        beyond.Status.ShouldBe(CursorStatus.Refused);
        beyond.Reason.ShouldMention("entries", "in flight");
        (await cluster[2].Groups.TakeAsync(Topic, Billing, 1, TimeSpan.Zero, CancellationToken.None)).Status
            .ShouldBe(CursorStatus.Done, "what is taken for good is in nobody's hands");
        Task<QueueRpcResponse> waiting =
            cluster[3].Groups.ReceiveAsync(Topic, Billing, 1, Visibility, TimeSpan.FromSeconds(5), CancellationToken.None).AsTask();
        await Pause(cluster, TimeSpan.FromSeconds(1));
        waiting.IsCompleted.ShouldBeFalse();
        (await cluster[2].Groups.AcknowledgeAsync(Topic, Billing, [last], CancellationToken.None)).Late.ShouldBeEmpty();
        (await waiting).Status.ShouldBe(CursorStatus.Done);
    });

    [Fact]
    public void ReceiveAsync_OfLargeEntries_StopsAtTheBytesOfAnAnswer() => Run(async cluster =>
    {
        SegmentId segment = new(Logs, Segment(1));
        for (int i = 0; i < 4; i++)
        {
            cluster.TryCommit(segment, cluster.Append(segment, new byte[(QueueRpcRequest.GroupAnswerBytes / 2) + 1]));
        }

        (await Receive(cluster[2], 9)).Deliveries.Length.ShouldBe(2, "the second reaches the bound");
        (await Receive(cluster[2], 9)).Deliveries.Length.ShouldBe(2);
    });

    [Fact]
    public void Room_OfANode_EndsWithWhatAllGroupsKeepInMind()
    {
        QueueBudget budget = new();
        budget.Room.ShouldBe(StateBudgets.GroupsInFlightMax);
        budget.Add(StateBudgets.GroupsInFlightMax);
        budget.Room.ShouldBe(0);
        budget.Add(-1);
        budget.Room.ShouldBe(1);
        budget.NextStamp().ShouldBeLessThan(budget.NextStamp());
    }

    [Fact]
    public void Budget_WhenTheOwnerChanges_IsGivenBack() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        FakeNode node = cluster[1];
        CoordinatorContext parts =
            new(node.View, node.Reader, new ReadAheadBudget(), cluster.Time, new CursorLog(NullLogger.Instance, new NodeId(1)));
        using (CursorCoordinator ownership =
            new(new OwnedSegment(Moves, cluster.Scene.Chain(2).Last, node.View, node.Appender), new CursorTable(isWhole: true), parts))
        {
            (await Ask(
                ownership,
                new QueueRpcRequest(QueueVerb.Receive, new QueueKey(Topic, Billing)) { EntriesMax = 2, Visibility = Visibility }))
                    .Deliveries.Length.ShouldBe(2);
            parts.Groups.Room.ShouldBe(StateBudgets.GroupsInFlightMax - 2);
        }

        parts.Groups.Room.ShouldBe(StateBudgets.GroupsInFlightMax);
        parts.Budget.Bytes.ShouldBe(0);
    });

    /// <summary>Who takes for good needs no room, and was told that there is nothing.</summary>
    [Fact]
    public void Take_BehindAReceiveThatWaitsForRoomOfTheNode_GetsWhatIsThere() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        FakeNode node = cluster[1];
        CoordinatorContext parts =
            new(node.View, node.Reader, new ReadAheadBudget(), cluster.Time, new CursorLog(NullLogger.Instance, new NodeId(1)));
        using CursorCoordinator ownership =
            new(new OwnedSegment(Moves, cluster.Scene.Chain(2).Last, node.View, node.Appender), new CursorTable(isWhole: true), parts);
        parts.Groups.Add(StateBudgets.GroupsInFlightMax);
        QueueKey key = new(Topic, Billing);
        Task<QueueRpcResponse> waiting = Ask(
            ownership,
            new QueueRpcRequest(QueueVerb.Receive, key) { EntriesMax = 1, Visibility = Visibility, Wait = TimeSpan.FromSeconds(5) });
        await Pause(cluster, TimeSpan.FromSeconds(1));

        (await Ask(ownership, new QueueRpcRequest(QueueVerb.Take, key) { EntriesMax = 1 })).Deliveries.Length.ShouldBe(1);

        waiting.IsCompleted.ShouldBeFalse();
    });

    /// <summary>
    /// Nobody acknowledges entries of a topic that is gone: they counted among those of all groups of the node until their time had passed,
    /// which may be half a day.
    /// </summary>
    [Fact]
    public void Budget_WhenTheTopicIsDeleted_IsGivenBack() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        FakeNode node = cluster[1];
        CoordinatorContext parts =
            new(node.View, node.Reader, new ReadAheadBudget(), cluster.Time, new CursorLog(NullLogger.Instance, new NodeId(1)));
        using CursorCoordinator ownership =
            new(new OwnedSegment(Moves, cluster.Scene.Chain(2).Last, node.View, node.Appender), new CursorTable(isWhole: true), parts);
        (await Ask(
            ownership,
            new QueueRpcRequest(QueueVerb.Receive, new QueueKey(Topic, Billing)) { EntriesMax = 2, Visibility = Visibility }))
                .Deliveries.Length.ShouldBe(2);
        cluster.Time.Advance(CoordinatorLimits.IdleMax);
        ownership.Sweep();
        parts.Groups.Room.ShouldBe(StateBudgets.GroupsInFlightMax - 2);

        cluster.Scene.Does(new DeleteTopic(Topic));
        cluster.TellAll();
        ownership.Sweep();

        parts.Groups.Room.ShouldBe(StateBudgets.GroupsInFlightMax);
    });

    [Fact]
    public void Group_WhoseOwnerChangesWhileItReads_KeepsNothingOfIt() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        FakeNode node = cluster[1];
        CoordinatorContext parts =
            new(node.View, node.Reader, new ReadAheadBudget(), cluster.Time, new CursorLog(NullLogger.Instance, new NodeId(1)));
        CursorCoordinator ownership =
            new(new OwnedSegment(Moves, cluster.Scene.Chain(2).Last, node.View, node.Appender), new CursorTable(isWhole: true), parts);
        node.Reader.Before = () =>
        {
            ownership.Dispose();
            return Task.CompletedTask;
        };

        QueueRpcResponse answer =
            await Ask(ownership, new QueueRpcRequest(QueueVerb.Take, new QueueKey(Topic, Billing)) { EntriesMax = 1 });

        answer.Status.ShouldBe(CursorStatus.Unavailable);
        await Pause(cluster, TimeSpan.FromSeconds(1));
        node.Reader.Reads.ShouldBe(1);
        node.Reader.Lent.ShouldBe(0);
        parts.Budget.Bytes.ShouldBe(0);
    });

    /// <summary>
    /// An entry that comes back is read with those behind it, which are done with or with consumers. A group whose consumers went on asking
    /// kept them until something new came, up to half a MiB for each partition: some hundred such, and nothing of what a node's cursors may
    /// read ahead was left.
    /// </summary>
    [Fact]
    public void Read_ForAnEntryThatCameBack_IsNotKeptWhenNothingElseIsThere() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        using (QueueRpcResponse first = await Receive(cluster[1], 3))
        {
            await cluster[1].Groups.ReleaseAsync(Topic, Billing, [first.Deliveries[0].Receipt], CancellationToken.None);
        }

        using (QueueRpcResponse again = await Receive(cluster[1], 1))
        {
            again.Deliveries.Length.ShouldBe(1);
        }

        (await Receive(cluster[1], 1)).Status.ShouldBe(CursorStatus.Empty);

        cluster[1].Reader.Lent.ShouldBe(0);
    });

    [Fact]
    public void Group_BeyondThoseOfATopic_IsRefusedAndOthersGoOn() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2);
        for (int i = 0; i < CursorCoordinator.GroupsPerTopicMax; i++)
        {
            (await cluster[1].Groups.SeekAsync(Logs, new CursorName($"g{i}"), Offset.Zero, CancellationToken.None)).Status
                .ShouldBe(CursorStatus.Done);
        }

        QueueRpcResponse read = await Receive(cluster[2], 1);
        read.Status.ShouldBe(CursorStatus.Refused);
        read.Reason.ShouldMention($"{CursorCoordinator.GroupsPerTopicMax} groups");
        (await cluster[2].Groups.SeekAsync(Logs, Billing, Offset.Zero, CancellationToken.None)).Status.ShouldBe(CursorStatus.Refused);
        (await cluster[2].Groups.TakeAsync(Topic, new CursorName("g0"), 1, TimeSpan.Zero, CancellationToken.None)).Status
            .ShouldBe(CursorStatus.Done);
        (await cluster[2].Groups.DeleteAsync(Topic, new CursorName("g1"), CancellationToken.None)).Status.ShouldBe(CursorStatus.Done);
        (await Receive(cluster[2], 1)).Status.ShouldBe(CursorStatus.Done);
    });

    [Fact]
    [Trait("Run", "long")]
    public void Waits_AtAnotherNode_BeyondTheBound_AreAnsweredAtOnce() => Run(async cluster =>
    {
        Task<QueueRpcResponse>[] waiting =
        [
            .. Enumerable.Range(0, QueueLongPolls.GroupWaitsForwardedMax)
                .Select(_ =>
                    cluster[2].Groups.ReceiveAsync(Topic, Billing, 1, Visibility, QueueLimits.WaitMax, CancellationToken.None).AsTask()),
        ];
        Task<QueueRpcResponse> beyond =
            cluster[2].Groups.ReceiveAsync(Topic, Billing, 1, Visibility, QueueLimits.WaitMax, CancellationToken.None).AsTask();
        await Pause(cluster, TimeSpan.FromSeconds(1));
        (await beyond).Status.ShouldBe(CursorStatus.Empty);
        waiting.ShouldAllBe(wait => !wait.IsCompleted);
        cluster.Put(Logs, 1);
        (await await Task.WhenAny(waiting)).Status.ShouldBe(CursorStatus.Done);
        (await Task.WhenAll(waiting)).Count(read => read.Status == CursorStatus.Empty).ShouldBe(QueueLongPolls.GroupWaitsForwardedMax - 1);
    });

    [Fact]
    public void Group_ThatNobodyUses_RemembersHowOftenEntriesWereHandedOut() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        QueueRpcResponse first = await Receive(cluster[1], 1);
        await cluster[1].Groups.ReleaseAsync(Topic, Billing, Receipts(first), CancellationToken.None);
        QueueRpcResponse second = await Receive(cluster[1], 1);
        second.Deliveries[0].Count.ShouldBe(2);
        await cluster[1].Groups.ReleaseAsync(Topic, Billing, Receipts(second), CancellationToken.None);
        for (int i = 0; i < 2; i++)
        {
            cluster.Time.Advance(ActiveQueue.GroupIdleMax);
            cluster[1].Host.Reconcile(cluster.Scene.State);
        }

        (await Receive(cluster[1], 1)).Deliveries[0].Count.ShouldBe(3);
    });

    /// <summary>
    /// Reads wait for seconds until somebody can say what a partition holds. A group waited for one partition after the other, longer than
    /// its consumers do: a node that was away with the only copy of two partitions kept everybody from what all others had.
    /// </summary>
    [Fact]
    [Trait("Run", "long")]
    public void Partitions_ThatCannotBeRead_HoldUpNoOthers() => Run(async cluster =>
    {
        cluster.Create("wide", 1, 1, 1);
        TopicId wide = new(3);
        FakeReader reader = cluster[1].Reader;
        reader.BeforeOf = partition => reader.Fails(partition) ? Task.Delay(ClusterTimeouts.ReadWaitMax, cluster.Time) : Task.CompletedTask;
        reader.Fails = partition => partition.Topic == wide && partition.Number.Value < 2;
        long began = cluster.Time.GetTimestamp();
        for (byte value = 1; value < 9; value++)
        {
            cluster.Put(wide.Of(2), value);
            QueueRpcResponse read = await ReceiveWide(TimeSpan.Zero);
            read.Status.ShouldBe(CursorStatus.Done, read.Reason);
        }

        cluster.Time.GetElapsedTime(began).ShouldBeLessThan(3 * TopicReads.PartitionReadPatience, "each of the two is waited for once");
        cluster.Put(wide.Of(0), 9);
        reader.Fails = _ => false;
        (await ReceiveWide(QueueLimits.WaitMax)).Deliveries.ShouldHaveSingleItem().Entry.Value.ToArray()
            .ShouldBe([9], "one that is back is read");

        Task<QueueRpcResponse> ReceiveWide(TimeSpan wait) =>
            cluster[2].Groups.ReceiveAsync(wide, Billing, 9, Visibility, wait, CancellationToken.None).AsTask();
    });

    /// <summary>
    /// Whoever had entries could not say so while others were told again and again that there may be more, and was told that nobody took
    /// it, though the group's owner was well.
    /// </summary>
    [Fact]
    public void Partitions_ThatCannotBeRead_HoldUpNoAcknowledgements() => Run(async cluster =>
    {
        cluster.Create("wide", 1, 1, 1);
        TopicId wide = new(3);
        cluster.Put(wide.Of(2), 1);
        QueueRpcResponse got = await ReceiveWide();
        cluster[1].Reader.Fails = partition => partition.Topic == wide && partition.Number.Value < 2;
        Task<QueueRpcResponse> waiting = ReceiveWide();
        await Pause(cluster, TimeSpan.FromSeconds(1));

        long began = cluster.Time.GetTimestamp();
        QueueSettlement settled = await cluster[2].Groups.AcknowledgeAsync(wide, Billing, Receipts(got), CancellationToken.None);

        settled.Status.ShouldBe(CursorStatus.Done, settled.Reason);
        cluster.Time.GetElapsedTime(began).ShouldBeLessThan(TimeSpan.FromMilliseconds(100));
        (await waiting).Status.ShouldBe(CursorStatus.Unavailable);

        Task<QueueRpcResponse> ReceiveWide() =>
            cluster[2].Groups.ReceiveAsync(wide, Billing, 9, Visibility, TimeSpan.Zero, CancellationToken.None).AsTask();
    });

    [Theory]
    [InlineData(10)]
    [InlineData(1_000)]
    public void ReceiveAsync_OneRecordBesideIdlePartitions_ReadsOnlyItsPartition(int partitions) => Run(async cluster =>
    {
        cluster.Create("wide", [.. Enumerable.Repeat(1, partitions)]);
        TopicId wide = new(3);
        Task<QueueRpcResponse> waiting =
            cluster[1].Groups.ReceiveAsync(wide, Billing, 9, Visibility, TimeSpan.FromSeconds(5), CancellationToken.None).AsTask();
        await Pause(cluster, TimeSpan.FromMilliseconds(200));
        int reads = cluster[1].Reader.Looks;

        cluster.Put(wide.Of(7), 1);

        (await waiting).Deliveries.ShouldHaveSingleItem().Receipt.Partition.Value.ShouldBe(7);
        (cluster[1].Reader.Looks - reads).ShouldBe(1);
    });

    [Fact]
    public void Partition_ThatAnnouncesEntriesAndHasNone_IsLookedAtAfterPauses() => Run(async cluster =>
    {
        cluster.Put(Logs, 1);
        cluster[1].Reader.Hides = true;
        int reads = cluster[1].Reader.Reads;
        TimeSpan wait = TimeSpan.FromSeconds(2);
        (await cluster[1].Groups.ReceiveAsync(Topic, Billing, 1, Visibility, wait, CancellationToken.None)).Status
            .ShouldBe(CursorStatus.Empty);
        (cluster[1].Reader.Looks - reads).ShouldBeLessThan((int)(3 * (wait / ActiveQueue.GroupWatchPause)));
    });

    [Fact]
    public void Question_BeyondTheBounds_IsNone()
    {
        QueueKey key = new(Topic, Billing);
        QueueRpcRequest[] good =
        [
            new(QueueVerb.Receive, key)
            {
                EntriesMax = QueueLimits.EntriesMax,
                Wait = QueueLimits.WaitMax,
                Visibility = QueueLimits.VisibilityMax,
            },
            new(QueueVerb.Acknowledge, key) { Receipts = [.. new DeliveryReceipt[QueueLimits.ReceiptsMax]] },
        ];
        QueueRpcRequest[] bad =
        [
            good[0] with { EntriesMax = QueueLimits.EntriesMax + 1 },
            good[0] with { EntriesMax = 0 },
            good[0] with { Wait = QueueLimits.WaitMax + TimeSpan.FromMilliseconds(1) },
            good[0] with { Visibility = QueueLimits.VisibilityMax + TimeSpan.FromMilliseconds(1) },
            good[1] with { Receipts = [.. new DeliveryReceipt[QueueLimits.ReceiptsMax + 1]] },
        ];
        good.ShouldAllBe(question => QueueRequestCodec.Decode(QueueRequestCodec.Encode(question)) != null);
        bad.ShouldAllBe(question => QueueRequestCodec.Decode(QueueRequestCodec.Encode(question)) == null);
        QueueLimits.VisibilityMin.ShouldBeLessThan(QueueLimits.VisibilityMax);
    }

    private static void Run(Func<FakeCluster, Task> test) =>
        FakeCluster.Run(() => EagerQueue.In(FakeCluster.WithCursors(3), Billing), test);

    private static Task<QueueRpcResponse> Receive(FakeNode node, int max) =>
        node.Groups.ReceiveAsync(Topic, Billing, max, Visibility, TimeSpan.Zero, CancellationToken.None).AsTask();

    private static async Task<QueueRpcResponse> Ask(CursorCoordinator ownership, QueueRpcRequest question)
    {
        PendingQueueRequest turn = new(question, new NodeId(1), CancellationToken.None);
        ownership.Groups.Take(turn);
        return await turn.End;
    }

    private static ImmutableArray<DeliveryReceipt> Receipts(QueueRpcResponse read) =>
        [.. read.Deliveries.Select(delivery => delivery.Receipt)];

    private static Task Pause(FakeCluster cluster, TimeSpan time) => Task.Delay(time, cluster.Time);
}
