using Walrus.Cluster.Tests.Failover;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Sealing;

/// <summary>Bounds of reading, sealing and repair: what they promise one another, and that they hold.</summary>
public sealed class SegmentBoundTests
{
    private static readonly SegmentId Id = new(Partition(1), Segment(1));

    [Fact]
    public void Pieces_AndTheLargestBatch_FitIntoAFrame()
    {
        (Limits.BatchBytesMax + CompleteHeader.Bytes).ShouldBeLessThan(Limits.PeerFrameBytesMax);
        (Limits.SegmentPieceBytesMax + CompleteHeader.Bytes).ShouldBeLessThan(Limits.PeerFrameBytesMax);
        (Limits.SegmentPieceBytesMax * Limits.SegmentReadsServedMax).ShouldBeLessThanOrEqualTo(64 * 1024 * 1024);
    }

    [Fact]
    public void Waiting_ForEntries_EndsBeforeAnybodyGivesTheLinkUp()
    {
        (Limits.SegmentWaitMax + Limits.SegmentReadPatience).ShouldBeLessThan(Limits.PeerWaitMax);
        Limits.SegmentWaitRetry.ShouldBeLessThan(Limits.SegmentWaitMax);
    }

    [Fact]
    public async Task Runs_AsManyAsMayBe_TakeNoMoreAndNoneTwice()
    {
        TaskCompletionSource<bool> go = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using SemaphoreSlim ended = new(0);
        using SegmentJobs runs = new(2, Limits.RepairRest, TimeProvider.System) { Ended = () => ended.Release() };
        runs.TryBegin(Id, _ => go.Task).ShouldBeTrue();
        runs.TryBegin(Id, _ => go.Task).ShouldBeFalse("it has work already");
        runs.TryBegin(Id with { Number = Segment(2) }, _ => go.Task).ShouldBeTrue();
        runs.TryBegin(Id with { Number = Segment(3) }, _ => go.Task).ShouldBeFalse("there is no room");
        go.SetResult(true);
        await ended.WaitAsync().Soon();
        await ended.WaitAsync().Soon();
        (await runs.SweepAsync()).ShouldBeTrue();
        runs.Count.ShouldBe(0);
        runs.TryBegin(Id, _ => go.Task).ShouldBeTrue();
        await runs.StopAsync();
    }

    [Fact]
    public async Task Runs_WorkThatFails_RestsAndLeavesTheOthersAlone()
    {
        Walrus.Testing.ManualTime time = new();
        List<Exception> failed = [];
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using SegmentJobs runs =
            new(2, Limits.RepairRest, time) { Failed = (_, defect) => failed.Add(defect), Ended = () => ended.TrySetResult() };
        runs.TryBegin(Id, _ => throw new InvalidOperationException("a test's")).ShouldBeTrue();
        await ended.Task.Soon();
        (await runs.SweepAsync()).ShouldBeTrue();
        failed.ShouldHaveSingleItem().Message.ShouldBe("a test's");
        runs.TryBegin(Id, _ => Task.FromResult(true)).ShouldBeFalse("it rests");
        time.Advance(Limits.RepairRest);
        await runs.SweepAsync();
        runs.TryBegin(Id, _ => Task.FromResult(true)).ShouldBeTrue();
        await runs.StopAsync();
    }

    [Fact]
    public async Task Questions_ForTheSame_ShareOneAndAreBounded()
    {
        TaskCompletionSource<ReplicaReadHeader?> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int asked = 0;
        WaitingPeers peers = new(() =>
        {
            Interlocked.Increment(ref asked);
            return answer.Task;
        });
        TailLongPolls questions = new(peers);
        WaitRequest request = new(Id, new Offset(5), Limits.SegmentWaitMax);
        Task<bool> first = questions.AskAsync(new NodeId(1), request);
        questions.AskAsync(new NodeId(1), request).ShouldBeSameAs(first);
        Task<bool>[] open = AskAll();

        (await new ValueTask<bool>(questions.AskAsync(new NodeId(1), request with { Seen = Offset.Zero })).Soon())
            .ShouldBeFalse("too many are open");
        answer.SetResult(new ReplicaReadHeader(ReplicaReadStatus.AtEnd, new Offset(6), new Offset(6)));
        (await new ValueTask<bool>(first).Soon()).ShouldBeTrue();
        await new ValueTask<bool[]>(Task.WhenAll(open)).Soon();
        asked.ShouldBe(Limits.SegmentWaitsMax);
        await new ValueTask<bool[]>(Task.WhenAll(AskAll())).Soon();
        asked.ShouldBe(2 * Limits.SegmentWaitsMax, "none of them is open any more");

        Task<bool>[] AskAll() =>
        [
            .. Enumerable.Range(5, Limits.SegmentWaitsMax)
            .Select(seen => questions.AskAsync(new NodeId(1), request with { Seen = new Offset(seen) })),
        ];
    }

    private sealed class WaitingPeers(Func<Task<ReplicaReadHeader?>> answer) : ISegmentPeers
    {
        private readonly InstantPeers _others = new();

        public ValueTask<ReplicaReadHeader?> WaitAsync(NodeId node, WaitRequest request, CancellationToken cancellationToken) =>
            new(answer());

        public ValueTask<ReplicaStats?> DescribeAsync(NodeId node, ContentRequest request, CancellationToken cancellationToken) =>
            _others.DescribeAsync(node, request, cancellationToken);

        public ValueTask<bool?> ConfirmLeaderAsync(NodeId node, ConfirmLeaderRequest request, CancellationToken cancellationToken) =>
            _others.ConfirmLeaderAsync(node, request, cancellationToken);

        public ValueTask<SegmentChunk?> ReadAsync(NodeId node, ReadRequest request, CancellationToken cancellationToken) =>
            _others.ReadAsync(node, request, cancellationToken);

        public ValueTask<ReplicaAges?> AgesAsync(NodeId node, AgesRequest request, CancellationToken cancellationToken) =>
            _others.AgesAsync(node, request, cancellationToken);

        public ValueTask<TimeResponse?> FindTimeAsync(NodeId node, TimeRequest request, CancellationToken cancellationToken) =>
            _others.FindTimeAsync(node, request, cancellationToken);

        public ValueTask<SealResponse?> SealAsync(NodeId node, SealRequest request, CancellationToken cancellationToken) =>
            _others.SealAsync(node, request, cancellationToken);

        public ValueTask<SealResponse?> CompleteAsync(
            NodeId node, CompleteHeader header, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken) =>
            _others.CompleteAsync(node, header, batches, cancellationToken);

        public ValueTask<CopyResponse?> CopyAsync(NodeId node, CopyRequest request, CancellationToken cancellationToken) =>
            _others.CopyAsync(node, request, cancellationToken);
    }
}
