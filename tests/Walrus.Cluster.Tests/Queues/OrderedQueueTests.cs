using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Queues;

/// <summary>Each record's value is also its key.</summary>
public sealed class OrderedQueueTests
{
    private static readonly PartitionId Logs = Partition(1);
    private static readonly PartitionId CursorLog = Partition(2);
    private static readonly CursorName Billing = new("billing");

    [Fact]
    public void FailedRecord_AfterAFailover_StillBlocksItsKey() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 1, 2);
        ImmutableArray<DeliveryReceipt> first = await ExpectAsync(cluster, 0, 1);
        await cluster[3].Groups.ReleaseAsync(Logs.Topic, Billing, [first[0]], CancellationToken.None);
        await AcceptAsync(cluster, [first[1]]);

        cluster.Roll(CursorLog, leader: 2);
        cluster.TellAll();

        await AcceptAsync(cluster, await ExpectAsync(cluster, 0, 3));
        await ExpectAsync(cluster, 2);
    });

    [Fact]
    public void LockedRecord_ThatCompactionRemoves_StillBlocksItsKeyAfterARollover() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 1);
        ImmutableArray<DeliveryReceipt> held = await ExpectAsync(cluster, 0);

        cluster[1].Reader.IsHole = static at => at == Offset.Zero;
        cluster.Roll(CursorLog, leader: 1);
        cluster.TellAll();

        await ExpectAsync(cluster);
        await AcceptAsync(cluster, held);
        await ExpectAsync(cluster, 1);
    });

    [Fact]
    public void Receive_WhileTheKnownHighWatermarkLags_FindsARecordBehindABlockedKey() => Run(async cluster =>
    {
        FakeReader reader = cluster[1].Reader;
        cluster.Put(Logs, 1);
        reader.KnownEnd = new Offset(1);
        await ExpectAsync(cluster, 0);

        cluster.Put(Logs, 1, 2);
        reader.BeforeOf = _ =>
        {
            reader.KnownEnd = new Offset(2);
            return Task.CompletedTask;
        };

        await ExpectAsync(cluster, 2);
    });

    [Fact]
    public void Order_TurnedOffAndOnWhileRecordsWait_SkipsNone() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 1, 2);
        ImmutableArray<DeliveryReceipt> first = await ExpectAsync(cluster, 0, 2);
        Configure(cluster, "none");
        ImmutableArray<DeliveryReceipt> second = await ExpectAsync(cluster, 1);

        Configure(cluster, "key");
        cluster.Put(Logs, 1, 3);

        await AcceptAsync(cluster, first);
        await ExpectAsync(cluster, 4);
        await AcceptAsync(cluster, second);
        await ExpectAsync(cluster, 3);
    });

    [Fact]
    public void Coordinator_ThatLacksTheConfig_DeliversOnlyOnceItHasIt() => Run(async cluster =>
    {
        Configure(cluster, "none");
        cluster.Put(Logs, 1, 1);
        Configure(cluster, "key", cluster[3]);

        Task receiving = ExpectAsync(cluster, 0);
        await Task.Delay(TimeSpan.FromMilliseconds(500), cluster.Time);
        receiving.IsCompleted.ShouldBeFalse();
        cluster.TellAll();
        await receiving;
    });

    [Fact]
    public void MillionRecords_OfOneKey_StayWithinTheLockLimitAndAreReadOnce() => Run(async cluster =>
    {
        const int Records = 1_000_000, Locks = 2_000, RecordsPerRead = 500;
        int drained = Sizes.AreFull ? Records : 3_000;
        cluster[1].Reader.EntriesMax = RecordsPerRead;
        cluster.Put(Logs, new byte[Records]);

        for (int offset = 0; offset < drained; offset++)
        {
            await AcceptAsync(cluster, await ExpectAsync(cluster, offset));
            cluster[1].Host.Deliveries.Bytes.ShouldBeLessThanOrEqualTo(Locks * StateBudgets.DeliveryBytes);
        }

        cluster[1].Reader.Looks.ShouldBeLessThanOrEqualTo(((drained + Locks) / RecordsPerRead) + 1);
    });

    [Fact]
    public void BlockedKeys_OfSevenPartitions_DoNotStopTheEighth() => Run(async cluster =>
    {
        cluster.Create("wide", 1, 1, 1, 1, 1, 1, 1, 1);
        TopicMetadata wide = cluster[1].View.State.FindTopic(new TopicName("wide"))!;
        cluster[1].Reader.EntriesMax = 500;
        for (int partition = 0; partition < 7; partition++)
        {
            cluster.Put(wide.PartitionId(partition), new byte[2_500]);
        }

        (await ReceiveAsync(cluster, wide.Id)).Length.ShouldBe(7);
        cluster.Put(wide.PartitionId(7), 1, 1, 2);

        (await ReceiveAsync(cluster, wide.Id)).Select(static one => (one.Partition.Value, one.Offset.Value)).ShouldBe([(7, 0), (7, 2)]);
    });

    private static void Run(Func<FakeCluster, Task> test) => FakeCluster.Run(() => FakeCluster.WithCursors(3), cluster =>
    {
        cluster.Nodes.ToList().ForEach(static node => node.Reader.HasKeys = true);
        Configure(cluster, "key");
        return test(cluster);
    });

    private static void Configure(FakeCluster cluster, string order, FakeNode? only = null)
    {
        QueueSettings settings = QueueSettings.None.With([new(QueueConfig.Order.Name, order), new(QueueConfig.Backoff.Name, "0")]);
        cluster.Scene.Does(new ConfigureQueue(cluster.Scene.State.Queues.Version, Billing.Value, settings));
        cluster.Nodes.Where(node => only is null || node == only).ToList().ForEach(node => node.Learn(cluster.Scene.State));
    }

    private static async Task<ImmutableArray<DeliveryReceipt>> ReceiveAsync(FakeCluster cluster, TopicId topic)
    {
        using QueueRpcResponse response =
            await cluster[3].Groups.ReceiveAsync(topic, Billing, 100, TimeSpan.FromHours(1), TimeSpan.Zero, CancellationToken.None);
        response.Reason.ShouldBeNull();
        return [.. response.Deliveries.Select(static delivery => delivery.Receipt)];
    }

    private static async Task<ImmutableArray<DeliveryReceipt>> ExpectAsync(FakeCluster cluster, params long[] offsets)
    {
        ImmutableArray<DeliveryReceipt> receipts = await ReceiveAsync(cluster, Logs.Topic);
        receipts.Select(static receipt => receipt.Offset.Value).ShouldBe(offsets);
        return receipts;
    }

    private static async Task AcceptAsync(FakeCluster cluster, ImmutableArray<DeliveryReceipt> receipts) =>
        (await cluster[3].Groups.AcknowledgeAsync(Logs.Topic, Billing, receipts, CancellationToken.None)).Late.ShouldBeEmpty();
}
