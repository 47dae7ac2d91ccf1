using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using Walrus.Testing;
using Walrus.Testing.Faults;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Queues;

/// <summary>
/// Entries of groups lie where they were read until nobody looks at them any more; the fake reader spoils what is given back.
/// </summary>
public sealed class PooledValuesTests
{
    private const int Entries = 40;

    private static readonly TopicId Topic = new(1);
    private static readonly PartitionId Logs = Partition(1);
    private static readonly CursorName Billing = new("billing");
    private static readonly TimeSpan Visibility = TimeSpan.FromMilliseconds(50);

    [Fact]
    public void LetGo_ByEveryHolder_GivesTheMemoryBackOnce()
    {
        CountedLender lender = new();
        PooledValues values = new(lender, 100);
        using ValueHolds first = new();
        using ValueHolds second = new();
        first.Add(values);
        first.Add(values);
        first.Add(null);
        first.Bytes.ShouldBe(100);
        second.Add(values);
        values.Release();
        first.Dispose();
        first.Dispose();
        lender.Returns.ShouldBe(0, "the second still holds it");
        second.Dispose();
        lender.Returns.ShouldBe(1);
    }

    [Fact]
    public void TakeAsync_AfterASeekBack_HandsOutWhatAnEarlierAnswerHasGivenBack() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5, 6, 7);
        QueueRpcResponse first = await Take(cluster[1], 3);
        (await cluster[1].Groups.SeekAsync(Logs, Billing, Offset.Zero, CancellationToken.None)).Status.ShouldBe(CursorStatus.Done);
        QueueRpcResponse again = await Take(cluster[1], 4);
        cluster[1].Reader.Reads.ShouldBe(1, "both are of one read");
        first.Dispose();
        Values(again).ShouldBe([1, 2, 3, 4]);
        QueueRpcResponse rest = await Take(cluster[1], 9);
        again.Dispose();
        Values(rest).ShouldBe([5, 6, 7]);
        rest.Dispose();
        cluster[1].Reader.Lent.ShouldBe(0);
        Values(rest).ShouldAllBe(value => value == SpoiledMemory.Spoil);
    });

    [Fact]
    public void ReceiveAsync_OfLittleThatWasRead_KeepsLittle() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3, 4, 5, 6, 7);
        QueueRpcResponse first = await Receive(cluster[1], 1);
        QueueRpcResponse rest = await Receive(cluster[1], 9);
        rest.Dispose();
        cluster[1].Reader.Lent.ShouldBe(0, "the first has a copy of its one entry");
        Values(first).ShouldBe([1]);
        first.Dispose();
        Values(first).ShouldBe([1]);
    });

    [Fact]
    public void TakeAsync_ThroughAnotherNode_GivesTheOwnersMemoryBack() => Run(async cluster =>
    {
        cluster.Put(Logs, 1, 2, 3);
        using QueueRpcResponse read = await Take(cluster[3], 9);
        Values(read).ShouldBe([1, 2, 3]);
        cluster[1].Reader.Lent.ShouldBe(0);
    });

    [Fact]
    public void AnyCalls_InAnyOrder_ShowEachEntryAsItIsUntilItsAnswerIsDisposed() => Seeds.RunSideBySide(20, seed => Run(async cluster =>
    {
        System.Random random = new(seed);
        cluster.Put(Logs, [.. Enumerable.Range(0, Entries).Select(i => (byte)i)]);
        List<QueueRpcResponse> answers = [];
        for (int step = 0; step < 60; step++)
        {
            FakeNode node = cluster[random.Next(1, 4)];
            switch (random.Next(8))
            {
                case 0:
                    (await node.Groups.SeekAsync(Logs, Billing, new Offset(random.Next(Entries)), CancellationToken.None)).Status
                        .ShouldBe(CursorStatus.Done);
                    break;
                case 1:
                    await Task.Delay(Visibility / random.Next(1, 5), cluster.Time);
                    break;
                case 2 or 3 when answers.Count > 0:
                    int at = random.Next(answers.Count);
                    _ = await node.Groups.ReleaseAsync(
                        Topic, Billing, [.. answers[at].Deliveries.Take(2).Select(delivery => delivery.Receipt)], CancellationToken.None);
                    answers[at].Dispose();
                    answers.RemoveAt(at);
                    break;
                case 4 or 5:
                    answers.Add(await Receive(node, random.Next(1, 12)));
                    break;
                default:
                    answers.Add(await Take(node, random.Next(1, 12)));
                    break;
            }

            answers.RemoveAll(answer => answer.Status == CursorStatus.Empty);
            answers.SelectMany(answer => answer.Deliveries).Select(delivery => (long)delivery.Entry.Value.Span[0])
                .ShouldBe(answers.SelectMany(answer => answer.Deliveries).Select(delivery => delivery.Entry.Offset.Value));
        }

        answers.ForEach(answer => answer.Dispose());
        cluster[1].Reader.Lent.ShouldBeLessThanOrEqualTo(1, "what the group has read and not handed out");
    }));

    private static void Run(Func<FakeCluster, Task> test) => FakeCluster.Run(() => FakeCluster.WithCursors(3), test);

    private static Task<QueueRpcResponse> Take(FakeNode node, int max) =>
        node.Groups.TakeAsync(Topic, Billing, max, TimeSpan.Zero, CancellationToken.None).AsTask();

    private static Task<QueueRpcResponse> Receive(FakeNode node, int max) =>
        node.Groups.ReceiveAsync(Topic, Billing, max, Visibility, TimeSpan.Zero, CancellationToken.None).AsTask();

    private static byte[] Values(QueueRpcResponse read)
    {
        read.Status.ShouldBe(CursorStatus.Done, read.Reason);
        return [.. read.Deliveries.Select(delivery => delivery.Entry.Value.Span[0])];
    }

    private sealed class CountedLender : IDisposable
    {
        public int Returns { get; private set; }

        public void Dispose() => Returns++;
    }
}
