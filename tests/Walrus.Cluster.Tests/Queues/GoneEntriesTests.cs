using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;

namespace Walrus.Cluster.Tests.Queues;

/// <summary>Groups of topics whose entries are gone: by retention, or lost.</summary>
public sealed class GoneEntriesTests
{
    private static readonly TopicId Topic = new(1);
    private static readonly PartitionId Logs = Scene.Partition(1);
    private static readonly PartitionId Moves = Scene.Partition(2);
    private static readonly CursorName Billing = new("billing");

    [Fact]
    public void ReceiveAsync_OfTrimmedEntries_GoesOnAtTheStart() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        QueueRpcResponse first = await Receive(cluster[1], 3);
        (await cluster[1].Groups.ReleaseAsync(Topic, Billing, Receipts(first), CancellationToken.None)).Late.ShouldBeEmpty();
        cluster.GiveUpFirst(Logs, 4, 5);
        QueueRpcResponse read = await Receive(cluster[2], 9);
        Values(read).ShouldBe([4, 5]);
        (await Acknowledge(cluster[2], read)).Late.ShouldBeEmpty();
        (await Acknowledge(cluster[2], first)).Late.ShouldBeEmpty("they are done with, because they are gone");
        (await Place(cluster[2])).ShouldBe(new GroupPartitionProgress(PartitionNumber.First, new Offset(5), 0, 0));
    });

    /// <summary>
    /// An entry that is never acknowledged holds the position, and retention passes it. When the consumers are gone too, nobody reads: what
    /// was done with below the start was taken off the entries from there on, and a group that fell behind had no lag.
    /// </summary>
    [Fact]
    public void DescribeAsync_OfAGroupWhoseEntriesWereTrimmed_CountsWhatIsLeft() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        QueueRpcResponse got = await Receive(cluster[2], 3);
        (await cluster[2].Groups.AcknowledgeAsync(
            Topic, Billing, [got.Deliveries[1].Receipt, got.Deliveries[2].Receipt], CancellationToken.None)).Late.ShouldBeEmpty();

        cluster.GiveUpFirst(Logs, 4, 5);

        (await Place(cluster[3])).ShouldBe(new GroupPartitionProgress(PartitionNumber.First, new Offset(3), 0, 0));
    });

    /// <summary>
    /// A new owner has only the segment of the last acknowledgement from the log. A trim moved the group beyond that segment's end, which
    /// looked like a cut: it went back, and forgot what had been acknowledged since.
    /// </summary>
    [Fact]
    public void ReceiveAsync_AfterATrimMovedTheGroupIntoANewerSegment_DoesNotHandOutAcknowledgedEntries() =>
        FakeCluster.Run(() => FakeCluster.WithCursors(3), async cluster =>
        {
            cluster.Put(Logs, 1, 2);
            (await Acknowledge(cluster[2], await Receive(cluster[2], 9))).Late.ShouldBeEmpty();
            cluster.Roll(Logs, 1);
            cluster.Put(Logs, 3, 4, 5);
            cluster.TellAll();
            QueueRpcResponse held = await Receive(cluster[2], 2);
            Values(held).ShouldBe([3, 4]);
            cluster.Roll(Moves, 2);
            cluster.Scene.Does(new AdvanceStarts([new PartitionStart(Logs, new Offset(3))]));
            cluster.TellAll();
            (await Place(cluster[2])).Position.ShouldBe(new Offset(3));

            (await Acknowledge(cluster[2], held)).Late.ShouldBeEmpty();

            Values(await Receive(cluster[2], 9)).ShouldBe([5]);
        });

    [Fact]
    public void ReceiveAsync_ByANewGroupOfATrimmedTopic_BeginsItAtTheStart() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        cluster.GiveUpFirst(Logs, 4, 5);
        QueueRpcResponse read = await Receive(cluster[2], 9);
        Values(read).ShouldBe([4, 5]);
        (await Place(cluster[2])).ShouldBe(new GroupPartitionProgress(PartitionNumber.First, new Offset(3), 0, 2));
        (await Acknowledge(cluster[2], read)).Late.ShouldBeEmpty();
        (await Place(cluster[2])).ShouldBe(new GroupPartitionProgress(PartitionNumber.First, new Offset(5), 0, 0));
    });

    /// <summary>
    /// As with the shared cursor, <see cref="SharedCursorTests"/>; what is left and was not done with is still handed out, and nothing else
    /// of it.
    /// </summary>
    [Fact]
    public void ReceiveAsync_AfterEntriesWereLostThatHadBeenHandedOut_HandsOutThoseThatTakeTheirPlace() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5, 6);
        QueueRpcResponse first = await Receive(cluster[2], 9);
        DeliveryReceipt[] done = [first.Deliveries[0].Receipt, first.Deliveries[2].Receipt, first.Deliveries[4].Receipt];
        (await cluster[2].Groups.AcknowledgeAsync(Topic, Billing, [.. done], CancellationToken.None)).Late.ShouldBeEmpty();

        cluster.Lose(Logs, 2);
        cluster.Put(Logs, 7);

        Values(await Receive(cluster[3], 9)).ShouldBe([2, 4]);
        Values(await Receive(cluster[3], 9)).ShouldBe([7]);
        cluster.Roll(Moves, 2);
        cluster.TellAll();
        Values(await Receive(cluster[1], 9)).ShouldBe([2, 4], "the next owner knows");
        Values(await Receive(cluster[1], 9)).ShouldBe([7]);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ReceiveAsync_AfterMoreCameThanWasLost_HandsOutAllOfIt(bool isOwnerNew) => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5, 6);
        QueueRpcResponse first = await Receive(cluster[2], 9);
        (await cluster[2].Groups.AcknowledgeAsync(
            Topic, Billing, [.. first.Deliveries.Select(delivery => delivery.Receipt)], CancellationToken.None)).Late.ShouldBeEmpty();

        cluster.Lose(Logs, 4);
        cluster.Put(Logs, 7, 8, 9, 10, 11, 12);
        if (isOwnerNew)
        {
            cluster.Roll(Moves, 2);
            cluster.TellAll();
        }

        Values(await Receive(cluster[3], 9)).ShouldBe([7, 8, 9, 10, 11, 12]);
    });

    /// <summary>
    /// What was read ahead is of before the loss, and others have its offsets: they counted as done with when it was handed out, and nobody
    /// got them, ever.
    /// </summary>
    [Fact]
    public void TakeAsync_AfterEntriesWereLostThatHadBeenReadAhead_HandsOutThoseThatTakeTheirPlace() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5, 6);
        Values(await Take(cluster[2], 2)).ShouldBe([1, 2]);
        cluster.Lose(Logs, 2);
        cluster.Put(Logs, 7, 8, 9);

        (await TakeAll(cluster[2])).ShouldBe([3, 4, 7, 8, 9]);
    });

    [Fact]
    public void ReceiveAsync_AfterEntriesWereLostThatHadBeenReadAhead_HandsOutThoseThatTakeTheirPlace() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5, 6);
        QueueRpcResponse first = await Receive(cluster[2], 2);
        cluster.Lose(Logs, 2);
        cluster.Put(Logs, 7, 8, 9);
        (await Acknowledge(cluster[2], first)).Late.ShouldBeEmpty();

        byte[] rest = [.. Values(await Receive(cluster[2], 9)), .. Values(await Receive(cluster[2], 9))];

        rest.ShouldBe([3, 4, 7, 8, 9]);
    });

    /// <summary>The read ends after the loss of what it brings, because another partition keeps the group from looking at it.</summary>
    [Fact]
    public void TakeAsync_AfterEntriesWereLostThatALateReadBrings_HandsOutThoseThatTakeTheirPlace() => Run(async cluster =>
    {
        cluster.Create("wide", 1, 1);
        PartitionId late = new TopicId(3).Of(0);
        cluster.Put(late, 1, 2, 3);
        TaskCompletionSource answer = new();
        cluster[1].Reader.AfterOf = partition => partition == late ? answer.Task : Task.CompletedTask;
        (await Take(cluster[1], 9, late.Topic)).Status.ShouldBe(CursorStatus.Unavailable);

        cluster.Lose(late, 3);
        cluster.Put(late, 4, 5);
        answer.SetResult();

        Values(await Take(cluster[1], 9, late.Topic)).ShouldBe([4, 5]);
    });

    /// <summary>What was found in one partition is lost while the next one is read.</summary>
    [Fact]
    public void TakeAsync_OfEntriesThatAreLostWhileItLooksOn_HandsOutThoseThatTakeTheirPlace() => Run(async cluster =>
    {
        cluster.Create("wide", 1, 1);
        PartitionId first = new TopicId(3).Of(0);
        cluster.Put(first, 1, 2);
        cluster[1].Reader.AfterOf = partition =>
        {
            if (partition != first && cluster.Scene.Chain(3).Last.Number == Scene.Segment(1))
            {
                cluster.Lose(first, 2);
                cluster.Put(first, 3, 4, 5);
            }

            return Task.CompletedTask;
        };

        (await TakeAll(cluster[1], first.Topic)).ShouldBe([3, 4, 5]);
    });

    /// <summary>
    /// Else the place would look cut as soon as the owner learns of the segment, and the group would get what it was put behind.
    /// </summary>
    [Fact]
    public void SeekAsync_IntoASegmentThatTheOwnerDoesNotKnowYet_WaitsForIt() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2);
        Values(await Receive(cluster[2], 9)).ShouldBe([1, 2]);
        cluster.Roll(Logs, 1);
        cluster.Put(Logs, 3, 4);
        Task<QueueRpcResponse> seek = cluster[2].Groups.SeekAsync(Logs, Billing, new Offset(4), CancellationToken.None).AsTask();
        await Task.Delay(TimeSpan.FromMilliseconds(50), cluster.Time);
        seek.IsCompleted.ShouldBeFalse();
        cluster.TellAll();
        (await seek).Status.ShouldBe(CursorStatus.Done);
        cluster.Put(Logs, 5);
        Values(await Receive(cluster[2], 9)).ShouldBe([5]);
    });

    private static void Run(Func<FakeCluster, Task> test) => FakeCluster.Run(() => FakeCluster.WithCursors(3), test);

    private static Task<QueueRpcResponse> Receive(FakeNode node, int max) =>
        node.Groups.ReceiveAsync(Topic, Billing, max, TimeSpan.FromSeconds(12), TimeSpan.Zero, CancellationToken.None).AsTask();

    private static Task<QueueRpcResponse> Take(FakeNode node, int max, TopicId? topic = null) =>
        node.Groups.TakeAsync(topic ?? Topic, Billing, max, TimeSpan.Zero, CancellationToken.None).AsTask();

    private static async Task<byte[]> TakeAll(FakeNode node, TopicId? topic = null)
    {
        List<byte> values = [];
        while (await Take(node, 9, topic) is { Status: not CursorStatus.Empty } read)
        {
            values.AddRange(Values(read));
        }

        return [.. values];
    }

    private static Task<QueueSettlement> Acknowledge(FakeNode node, QueueRpcResponse read) =>
        node.Groups.AcknowledgeAsync(Topic, Billing, Receipts(read), CancellationToken.None).AsTask();

    private static async Task<GroupPartitionProgress> Place(FakeNode node) =>
        (await node.Groups.DescribeAsync(Topic, Billing, CancellationToken.None)).Places.ShouldHaveSingleItem();

    private static ImmutableArray<DeliveryReceipt> Receipts(QueueRpcResponse read) =>
        [.. read.Deliveries.Select(delivery => delivery.Receipt)];

    private static byte[] Values(QueueRpcResponse read)
    {
        read.Status.ShouldBe(CursorStatus.Done, read.Reason);
        return [.. read.Deliveries.Select(delivery => delivery.Entry.Value.Span[0])];
    }
}
