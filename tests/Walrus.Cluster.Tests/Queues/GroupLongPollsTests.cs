using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Queues;

/// <summary>Consumers that wait on a node that stops.</summary>
public sealed class GroupLongPollsTests
{
    /// <summary>A node that stopped waited for its consumers' whole time before it handed over what it led.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void EndWaitsAsync_OfANode_EndsTheWaitsOfItsConsumersOnly_WhoeverOwnsTheGroup(int node) =>
        FakeCluster.Run(() => FakeCluster.WithCursors(3), async cluster =>
        {
            Task<QueueRpcResponse> waiting = WaitAsync(cluster[node]);
            Task<QueueRpcResponse> other = WaitAsync(cluster[3]);
            await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
            long began = cluster.Time.GetTimestamp();
            using CancellationTokenSource drained = new();
            Task ending = cluster[node].Groups.EndWaitsAsync(drained.Token);

            (await waiting).Status.ShouldBe(CursorStatus.Empty);
            (await WaitAsync(cluster[node])).Status.ShouldBe(CursorStatus.Empty, "nobody waits there any more");

            cluster.Time.GetElapsedTime(began).ShouldBeLessThan(QueueLongPolls.GroupEndWaitsPause);
            other.IsCompleted.ShouldBeFalse();
            cluster.Put(Partition(1), 1);
            (await other).Deliveries.ShouldHaveSingleItem();
            await drained.CancelAsync();
            await ending;
        });

    [Fact]
    public void EndWaitsAsync_WhoseQuestionIsLost_AsksAgain() => FakeCluster.Run(() => FakeCluster.WithCursors(3), async cluster =>
    {
        Task<QueueRpcResponse> waiting = WaitAsync(cluster[2]);
        await Task.Delay(TimeSpan.FromSeconds(1), cluster.Time);
        cluster[2].Calls.Fault = _ => LinkFault.LostBefore;
        using CancellationTokenSource drained = new();
        Task ending = cluster[2].Groups.EndWaitsAsync(drained.Token);
        waiting.IsCompleted.ShouldBeFalse();
        cluster[2].Calls.Fault = _ => LinkFault.None;
        long began = cluster.Time.GetTimestamp();

        (await waiting).Status.ShouldBe(CursorStatus.Empty);

        cluster.Time.GetElapsedTime(began).ShouldBeInRange(QueueLongPolls.GroupEndWaitsPause, QueueLongPolls.GroupEndWaitsPause * 2);
        await drained.CancelAsync();
        await ending;
    });

    [Fact]
    public void EndWaitsAsync_WhileTheOwnerCannotBeReached_LengthensNoCall() =>
        FakeCluster.Run(() => FakeCluster.WithCursors(3), async cluster =>
        {
            cluster[2].Calls.Fault = _ => LinkFault.Down;
            long began = cluster.Time.GetTimestamp();
            Task<QueueRpcResponse> waiting = WaitAsync(cluster[2]);
            using CancellationTokenSource drained = new();
            Task ending = cluster[2].Groups.EndWaitsAsync(drained.Token);

            (await waiting).Status.ShouldBe(CursorStatus.Unavailable);

            cluster.Time.GetElapsedTime(began).ShouldBeLessThan(ClusterTimeouts.RouteWaitMax + ClusterTimeouts.RouteAnswerMin);
            await drained.CancelAsync();
            await ending;
        });

    private static Task<QueueRpcResponse> WaitAsync(FakeNode node) =>
        node.Groups.TakeAsync(new TopicId(1), new CursorName("billing"), 1, QueueLimits.WaitMax, CancellationToken.None).AsTask();
}
