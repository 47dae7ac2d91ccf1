using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;
using Walrus.Cluster.Tests.Producers;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Replication.Hosts;

/// <summary>What a node says about producers while others tell it more.</summary>
public sealed class ProducerServiceTests
{
    private static readonly ProducerStamp Stamp = new(new ProducerId(1), new ProducerEpoch(0), SequenceNumber.First);

    /// <summary>
    /// A leader that has died since has the state at the base of the next segment kept just then, and what the copy noted is forgotten for
    /// that.
    /// </summary>
    [Fact]
    public async Task Answer_OfACopyThatIsForgottenWhileItIsRead_HasItsProducersAllTheSame()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(2);
        PartitionId partition = cluster.Create("orders", 1);
        AppendOutcome stored;
        do
        {
            stored = await cluster.EndAsync(
                cluster[1].Host.AppendAsync(partition, new SequencedEntries(Stamp, new[] { 1 }, "a"u8.ToArray())), "the batch");
            stored.Status.ShouldBeOneOf(AppendStatus.Acknowledged, AppendStatus.Unprepared, AppendStatus.NotLeader);
            int moments = 0;
            await cluster.UntilAsync(() => moments++ > 0, "a moment");
        }
        while (stored.Status != AppendStatus.Acknowledged);

        await cluster.RestartAllAsync(); // Now the copy has to be read.
        cluster.Isolate(1);
        cluster.Scene.Does(new BeginSeal(partition, SegmentNumber.First, SegmentEpoch.First, Life(2, 2)));
        cluster.Scene.Does(Complete(partition, 1, 2, Life(2, 2), 1, new SegmentAssignment(Life(2, 2), Nodes(2))));
        cluster.Publish(1);
        ProducerStore store = new(cluster[1].Engine, cluster.Time);
        store.Load();
        ProducerService service = new(store, cluster[1].Host, cluster.Time, new ProducerLog(NullLogger.Instance, new NodeId(1)));
        ProducerTable known = new();
        known.Stored(new(Stamp, 1), Offset.Zero, TimeSpan.Zero);
        int kept = 0;
        Interposed scheduler = new(turn: 3, async () =>
        {
            // The question has begun, and the copy has been read: what goes on now adds what was found.
            kept += await service.KeepAsync(
                new SegmentId(partition, Segment(2)),
                ProducerTableCodec.Encode(known, ProducerClock.Now(cluster.Time)),
                CancellationToken.None) ? 1 : 0;
        });

        Task<ProducerStateResponse> asked = Task.Factory.StartNew(
            () => service.AnswerAsync(
                new FetchProducerStateRequest(new SegmentId(partition, SegmentNumber.First), new Offset(1)), CancellationToken.None),
            CancellationToken.None,
            TaskCreationOptions.None,
            scheduler).Unwrap();
        ProducerStateResponse answer = await cluster.EndAsync(new ValueTask<ProducerStateResponse>(asked), "the answer");

        kept.ShouldBe(1);
        answer.Knowledge.ShouldBe(ProducerStateCoverage.All);
        answer.Table.Decide(Stamp, 1, TimeSpan.Zero).Verdict.ShouldBe(SequenceVerdict.Duplicate);
    }

    [Fact]
    public async Task Store_OfACrowd_KnowsItAfterARestart()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(1);
        PartitionId partition = cluster.Create("orders", 1);
        ProducerTable crowd = ProducerTableTests.Crowd(ProducerTable.ProducersPerPartitionMax);
        byte[] state = ProducerTableCodec.Encode(crowd, ProducerClock.Now(cluster.Time));
        state.Length.ShouldBeGreaterThan(2 * ProducerSnapshotChunks.PieceBytes);
        ProducerStore store = new(cluster[1].Engine, cluster.Time);
        (await store.KeepAsync(partition, SegmentNumber.First, new byte[] { 1, 0, 0, 0, 0 }, CancellationToken.None)).ShouldBeTrue();
        (await store.KeepAsync(partition, Segment(2), state, CancellationToken.None)).ShouldBeTrue();

        await cluster.RestartAllAsync();
        store = new ProducerStore(cluster[1].Engine, cluster.Time);
        store.Load();

        (SegmentNumber segment, ProducerTable table) = store.Find(partition).ShouldNotBeNull();
        segment.ShouldBe(Segment(2));
        ProducerTableCodec.Encode(table, ProducerClock.Now(cluster.Time)).ShouldBe(state);
    }

    /// <summary>
    /// Runs tasks as they come, and something else before one of them, counted from 1. One after another: who begins a task and awaits it
    /// has come to that when it begins, and so goes on in a turn of its own, however soon the task is done.
    /// </summary>
    private sealed class Interposed(int turn, Func<Task> before) : TaskScheduler
    {
        private readonly Lock _gate = new();
        private Task _last = Task.CompletedTask;
        private int _turns;

        protected override void QueueTask(Task task)
        {
            lock (_gate)
            {
                Task last = _last;
                bool isTurn = ++_turns == turn;
                _last = Task.Run(async () =>
                {
                    await last;
                    if (isTurn)
                    {
                        await before();
                    }

                    _ = TryExecuteTask(task);
                });
            }
        }

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

        protected override IEnumerable<Task> GetScheduledTasks() => [];
    }
}
