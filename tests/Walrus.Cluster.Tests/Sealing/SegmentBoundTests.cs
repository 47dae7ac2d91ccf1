using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Failover;
using Walrus.Peers;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Sealing;

/// <summary>Bounds of reading, sealing and repair: what they promise one another, and that they hold.</summary>
public sealed class SegmentBoundTests
{
    private static readonly SegmentId Id = new(Partition(1), Segment(1));

    [Fact]
    public void Pieces_AndTheLargestBatch_FitIntoAFrame()
    {
        (BatchLimits.BytesMax + CompleteHeader.Bytes).ShouldBeLessThan(PeerOptions.PeerFrameBytesMax);
        (PortableSegment.PieceBytesMax + CompleteHeader.Bytes).ShouldBeLessThan(PeerOptions.PeerFrameBytesMax);
        (PortableSegment.PieceBytesMax * ReadService.SegmentReadsServedMax).ShouldBeLessThanOrEqualTo(64 * 1024 * 1024);
    }

    [Fact]
    public void Waiting_ForEntries_EndsBeforeAnybodyGivesTheLinkUp()
    {
        (ClusterTimeouts.SegmentWaitMax + ClusterTimeouts.SegmentReadPatience).ShouldBeLessThan(PeerOptions.WaitMax);
        RemoteWatermarks.SegmentWaitRetry.ShouldBeLessThan(ClusterTimeouts.SegmentWaitMax);
    }

    [Fact]
    public async Task Runs_AsManyAsMayBe_TakeNoMoreAndNoneTwice()
    {
        TaskCompletionSource<bool> go = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using SemaphoreSlim ended = new(0);
        using SegmentJobs runs = new(2, GapFiller.RepairRest, TimeProvider.System) { Ended = () => ended.Release() };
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
            new(2, GapFiller.RepairRest, time) { Failed = (_, defect) => failed.Add(defect), Ended = () => ended.TrySetResult() };
        runs.TryBegin(Id, _ => throw new InvalidOperationException("a test's")).ShouldBeTrue();
        await ended.Task.Soon();
        (await runs.SweepAsync()).ShouldBeTrue();
        failed.ShouldHaveSingleItem().Message.ShouldBe("a test's");
        runs.TryBegin(Id, _ => Task.FromResult(true)).ShouldBeFalse("it rests");
        time.Advance(GapFiller.RepairRest);
        await runs.SweepAsync();
        runs.TryBegin(Id, _ => Task.FromResult(true)).ShouldBeTrue();
        await runs.StopAsync();
    }
}
