using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Queues.Cursors;

/// <summary>Cursors and groups over a partition in which some offsets have no entry.</summary>
public sealed class HoleTests
{
    private static readonly TopicId Topic = new(1);
    private static readonly PartitionId Logs = Partition(1);
    private static readonly CursorName Billing = new("billing");

    [Fact]
    public void NextAsync_OverHoles_GivesTheEntriesThatAreThere() => Run(async cluster =>
    {
        foreach (byte expected in (byte[])[0, 4, 8, 12, 16, 20])
        {
            CursorRpcResponse read = await cluster[(expected % 3) + 1].Cursors.NextAsync(Logs, CursorName.Shared, CancellationToken.None);
            read.Entry.ShouldNotBeNull(read.Reason).Value.ToArray().ShouldBe([expected]);
        }

        (await cluster[2].Cursors.NextAsync(Logs, CursorName.Shared, CancellationToken.None)).Status.ShouldBe(CursorStatus.Empty);
    });

    [Fact]
    public void TakeAsync_OverHoles_GivesTheEntriesThatAreThereAndReachesTheEnd() => Run(async cluster =>
    {
        Values(await cluster[1].Groups.TakeAsync(Topic, Billing, 2, TimeSpan.Zero, CancellationToken.None)).ShouldBe([0, 4]);
        Values(await cluster[2].Groups.TakeAsync(Topic, Billing, 9, TimeSpan.Zero, CancellationToken.None)).ShouldBe([8, 12, 16, 20]);
        (await Place(cluster[3])).ShouldBe(new GroupPartitionProgress(PartitionNumber.First, new Offset(21), 0, 0));
    });

    [Fact]
    public void AcknowledgeAsync_OverHoles_MovesThePositionPastThem() => Run(async cluster =>
    {
        QueueRpcResponse first = await Receive(cluster[1], 2);
        QueueRpcResponse others = await Receive(cluster[2], 9);
        Values(first).ShouldBe([0, 4]);
        Values(others).ShouldBe([8, 12, 16, 20]);
        (await cluster[1].Groups.AcknowledgeAsync(Topic, Billing, Receipts(others), CancellationToken.None)).Late.ShouldBeEmpty();
        (await Place(cluster[1])).Position.ShouldBe(Offset.Zero, "the first is still under way");
        (await cluster[3].Groups.AcknowledgeAsync(Topic, Billing, Receipts(first), CancellationToken.None)).Late.ShouldBeEmpty();
        (await Place(cluster[2])).ShouldBe(new GroupPartitionProgress(PartitionNumber.First, new Offset(21), 0, 0));
    });

    private static void Run(Func<FakeCluster, Task> test) => FakeCluster.Run(
        () => FakeCluster.WithCursors(3),
        cluster =>
        {
            foreach (FakeNode node in cluster.Nodes)
            {
                node.Reader.IsHole = offset => offset.Value % 4 != 0;
            }

            cluster.Put(Logs, [.. Enumerable.Range(0, 21).Select(i => (byte)i)]);
            return test(cluster);
        });

    private static Task<QueueRpcResponse> Receive(FakeNode node, int max) =>
        node.Groups.ReceiveAsync(Topic, Billing, max, TimeSpan.FromSeconds(12), TimeSpan.Zero, CancellationToken.None).AsTask();

    private static async Task<GroupPartitionProgress> Place(FakeNode node) =>
        (await node.Groups.DescribeAsync(Topic, Billing, CancellationToken.None)).Places.ShouldHaveSingleItem();

    private static int[] Values(QueueRpcResponse read) => [.. read.Deliveries.Select(delivery => (int)delivery.Entry.Value.Span[0])];

    private static ImmutableArray<DeliveryReceipt> Receipts(QueueRpcResponse read) =>
        [.. read.Deliveries.Select(delivery => delivery.Receipt)];
}
