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
}
