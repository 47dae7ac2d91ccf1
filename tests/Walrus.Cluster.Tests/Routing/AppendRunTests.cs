using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Routing.Fakes;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Routing;

/// <summary>What is on its way to another node keeps its order, also when only some of it is refused.</summary>
public sealed class AppendRunTests
{
    private static readonly PartitionId Logs = Partition(1);
    private static readonly TimeSpan Way = TimeSpan.FromMilliseconds(20);

    [Theory]
    [InlineData(AppendStatus.Busy)]
    [InlineData(AppendStatus.RollingOver)]
    [InlineData(AppendStatus.NotLeader)]
    public void Entries_BehindOneThatTheLeaderRefused_AreNotTakenBeforeIt(AppendStatus refusal) => Run(async cluster =>
    {
        int calls = 0;
        cluster[1].Appender.Refuse = _ => ++calls == 2 ? new AppendOutcome(refusal) : null;

        Task<RoutedAppend>[] puts = [.. Enumerable.Range(0, 5).Select(value => Put(cluster[2], value))];

        (await Task.WhenAll(puts)).ShouldAllBe(end => end.Outcome == RoutingOutcome.Acknowledged);
        Values(cluster).ShouldBe([0, 1, 2, 3, 4]);
    });

    /// <summary>It was too long for what room the leader had for requests; those behind it are not.</summary>
    [Fact]
    public void Entries_BehindOneThatTheLinkRefused_AreNotTakenBeforeIt() => Run(async cluster =>
    {
        int calls = 0;
        cluster[2].Calls.Fault = _ => ++calls == 2 ? LinkFault.TurnedAway : LinkFault.None;

        Task<RoutedAppend>[] puts = [.. Enumerable.Range(0, 5).Select(value => Put(cluster[2], value))];

        (await Task.WhenAll(puts)).ShouldAllBe(end => end.Outcome == RoutingOutcome.Acknowledged);
        Values(cluster).ShouldBe([0, 1, 2, 3, 4]);
    });

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Entries_ForTheNextSegment_WaitForThoseThatAreOnTheirWayToTheLastLeader(int leader) => Run(async cluster =>
    {
        cluster[1].Appender.Refuse = _ => new AppendOutcome(AppendStatus.RollingOver);
        Task<RoutedAppend> first = Put(cluster[2], 0);
        cluster.Roll(Logs, leader);
        cluster.TellAll(); // The refusal is still on its way.
        Task<RoutedAppend> second = Put(cluster[2], 1);

        (await Task.WhenAll(first, second)).ShouldAllBe(end => end.Outcome == RoutingOutcome.Acknowledged);
        Values(cluster).ShouldBe([0, 1]);
    });

    /// <summary>
    /// A leader that only this node can reach holds up nobody for long; and what it refuses in the end is not sent to the next one, behind
    /// later entries.
    /// </summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Entries_BehindOnesThatACutOffLeaderDoesNotAnswer_GoToTheNextLeaderSoon(int leader) => Run(async cluster =>
    {
        TaskCompletionSource silence = new();
        cluster[1].Appender.Refuse = _ => new AppendOutcome(AppendStatus.RollingOver);
        cluster[2].Calls.Answering = silence.Task;
        Task<RoutedAppend> first = Put(cluster[2], 0);
        cluster[2].Calls.Answering = Task.CompletedTask;
        cluster.Roll(Logs, leader);
        cluster.TellAll();
        DateTimeOffset began = cluster.Time.GetUtcNow();

        (await Put(cluster[2], 1)).Outcome.ShouldBe(RoutingOutcome.Acknowledged);

        (cluster.Time.GetUtcNow() - began).ShouldBeLessThan(ClusterTimeouts.RouteWaitMax / 4);
        silence.SetResult();
        (await first).Outcome.ShouldBe(RoutingOutcome.Unavailable);
        Values(cluster).ShouldBe([1]);
    });

    /// <summary>
    /// One that is refused says nothing about the others: they stay unanswered, and hold up nobody for long all the same.
    /// </summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Entries_BehindOneThatACutOffLeaderRefusedAndOneThatItDoesNotAnswer_GoToTheNextLeaderSoon(int leader) => Run(async cluster =>
    {
        TaskCompletionSource silence = new();
        cluster[1].Appender.Refuse = _ => new AppendOutcome(AppendStatus.RollingOver);
        cluster[2].Calls.Answering = silence.Task;
        Task<RoutedAppend> unanswered = Put(cluster[2], 0);
        cluster[2].Calls.Answering = Task.CompletedTask;
        cluster[2].Calls.AnswerTakes = () => TimeSpan.Zero;
        Task<RoutedAppend> refused = Put(cluster[2], 1);
        cluster[2].Calls.AnswerTakes = () => Way;
        cluster.Roll(Logs, leader);
        cluster.TellAll();
        DateTimeOffset began = cluster.Time.GetUtcNow();

        (await Put(cluster[2], 2)).Outcome.ShouldBe(RoutingOutcome.Acknowledged);

        (cluster.Time.GetUtcNow() - began).ShouldBeLessThan(ClusterTimeouts.RouteWaitMax / 4);
        (await refused).Outcome.ShouldBe(RoutingOutcome.Acknowledged);
        silence.SetResult();
        (await unanswered).Outcome.ShouldBe(RoutingOutcome.Unavailable);
        Values(cluster).ShouldBe([1, 2]);
    });

    /// <summary>
    /// Nothing waits when the second entry is handed in; the refusal of the first one comes back before it has chosen its way.
    /// </summary>
    [Fact]
    public async Task Entry_ThatIsHandedInWhileAnEarlierOneComesBack_StaysBehindIt()
    {
        await using FakeCluster cluster = new(2);
        cluster.Create("logs", 1);
        TaskCompletionSource refused = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int calls = 0;
        cluster[1].Appender.Refuse = _ => ++calls == 1 ? new AppendOutcome(AppendStatus.Busy) : null;
        cluster[2].Calls.Answering = refused.Task;
        Task<RoutedAppend> first = Put(cluster[2], 0);
        cluster[2].View.Looking = () =>
        {
            cluster[2].View.Looking = () => { };
            refused.SetResult();
            SpinWait.SpinUntil(() => cluster.Time.ArmedTimers > 0, Wait.Timeout).ShouldBeTrue("it waits for its next attempt");
        };

        Task<RoutedAppend> second = Put(cluster[2], 1);
        while (!first.IsCompleted || !second.IsCompleted)
        {
            // While nobody waits for it, time stands still: else it might be over before those who are at work get on.
            _ = cluster.Time.TryAdvanceToNext();
            await Task.Yield();
        }

        Values(cluster).ShouldBe([0, 1]);
    }

    /// <summary>
    /// Both were refused, and the later one's refusal was the first to come back; the other comes while that one is on its way again.
    /// </summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Entry_ThatIsTriedAgainWhileAnEarlierOneComesBack_StaysBehindIt(int leader) => Run(async cluster =>
    {
        TaskCompletionSource late = new();
        cluster[1].Appender.Refuse = _ => new AppendOutcome(AppendStatus.RollingOver);
        cluster[2].Calls.AnswerTakes = () => TimeSpan.Zero;
        cluster[2].Calls.Answering = late.Task;
        Task<RoutedAppend> first = AtOnce(() => Put(cluster[2], 0));
        cluster[2].Calls.Answering = Task.CompletedTask;
        Task<RoutedAppend> second = Put(cluster[2], 1);
        cluster.Roll(Logs, leader);
        cluster.TellAll();
        cluster[2].View.Looking = () =>
        {
            cluster[2].View.Looking = () => { };
            AtOnce(late.TrySetResult).ShouldBeTrue();
        };

        (await Task.WhenAll(first, second)).ShouldAllBe(end => end.Outcome == RoutingOutcome.Acknowledged);
        Values(cluster).ShouldBe([0, 1]);
    });

    [Fact]
    public void Refusals_OfLongAgo_AreForgottenOnceThereAreMany()
    {
        ManualTime time = new();
        RejectedAppendRuns broken = new(time);
        for (int topic = 1; topic < RejectedAppendRuns.BrokenRunsKept; topic++)
        {
            broken.Add(Life(2), Partition(topic), run: 7, AppendStatus.Busy);
        }

        time.Advance(TimeSpan.FromMinutes(1));
        broken.Find(Life(2), Partition(1), run: 7).ShouldBe(AppendStatus.Busy);
        broken.Add(Life(2), Partition(RejectedAppendRuns.BrokenRunsKept), run: 7, AppendStatus.RollingOver);

        broken.Find(Life(2), Partition(1), run: 7).ShouldBeNull();
        broken.Find(Life(2), Partition(RejectedAppendRuns.BrokenRunsKept), run: 7).ShouldBe(AppendStatus.RollingOver);
        broken.Find(Life(2), Partition(RejectedAppendRuns.BrokenRunsKept), run: 8).ShouldBeNull();
        broken.Find(Life(3), Partition(RejectedAppendRuns.BrokenRunsKept), run: 7).ShouldBeNull();
    }

    /// <summary>Its sender has given that run up after a while, and begun another.</summary>
    [Fact]
    public void Refusal_OfAnEarlierRunThatComesLate_DoesNotHideThatOfTheLast()
    {
        RejectedAppendRuns broken = new(new ManualTime());
        broken.Add(Life(2), Logs, run: 8, AppendStatus.Busy);
        broken.Add(Life(2), Logs, run: 7, AppendStatus.NotLeader);
        broken.Find(Life(2), Logs, run: 8).ShouldBe(AppendStatus.Busy);
        broken.Add(Life(2, 2), Logs, run: 1, AppendStatus.RollingOver);
        broken.Find(Life(2, 2), Logs, run: 1).ShouldBe(AppendStatus.RollingOver, "a node that has started again counts anew");
    }

    private static void Run(Func<FakeCluster, Task> test) => FakeCluster.Run(
        () =>
        {
            FakeCluster cluster = new(3);
            cluster.Create("logs", 1);
            cluster[2].Calls.AnswerTakes = () => Way;
            return cluster;
        },
        test);

    /// <summary>
    /// What goes on because of <paramref name="step"/> has gone on when this returns; so does what is begun here and completed there.
    /// Otherwise it would take its turn behind the caller.
    /// </summary>
    private static T AtOnce<T>(Func<T> step)
    {
        SynchronizationContext? outer = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            return step();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outer);
        }
    }

    private static Task<RoutedAppend> Put(FakeNode node, int value) =>
        node.Router.AppendAsync(Logs, new ReadOnlySequence<byte>([(byte)value])).AsTask();

    private static byte[] Values(FakeCluster cluster) => [.. cluster.All(Logs).Select(value => value.ShouldHaveSingleItem())];
}
