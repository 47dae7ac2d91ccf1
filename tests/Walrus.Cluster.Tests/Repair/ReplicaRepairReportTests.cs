using Walrus.Cluster.Metadata;
using Walrus.Peers;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Repair;

public sealed class ReplicaRepairReportTests
{
    [Fact]
    public void Report_OfAnything_IsReadAsItWasWritten()
    {
        ReplicaRepairReport report = new(
            IsSettled: true, Lacking: 3, Waiting: 2, UnderWay: 1, Done: 7, Bytes: 1L << 40, Damaged: 1,
            Segments: [new SegmentId(Partition(1, 2), Segment(3)), new SegmentId(Partition(4), Segment(5))]);

        ReplicaRepairReport read = ReplicaRepairReport.TryDecode(report.Encode()).ShouldNotBeNull();

        read.Segments.ShouldBe(report.Segments);
        (read with { Segments = report.Segments }).ShouldBe(report);
        byte[] bytes = report.Encode();
        ReplicaRepairReport.TryDecode(bytes.AsSpan(0, bytes.Length - 1)).ShouldBeNull();
        ReplicaRepairReport.TryDecode([.. bytes, 0]).ShouldBeNull();
        bytes[0]++;
        ReplicaRepairReport.TryDecode(bytes).ShouldBeNull("another version");
    }

    [Fact]
    public void Report_WithLaggingFollowers_AppendsThemToTheOlderFormat()
    {
        ReplicaRepairReport older = new(IsSettled: true, Lacking: 0, Waiting: 0, UnderWay: 0, Done: 0, Bytes: 0, Damaged: 0, Segments: []);
        LaggingReplica lagging = new(new SegmentId(Partition(1, 2), Segment(3)), new NodeId(4));

        byte[] bytes = (older with { Lagging = [lagging] }).Encode();

        ReplicaRepairReport.TryDecode(bytes).ShouldNotBeNull().Lagging.ShouldBe([lagging]);
        bytes.Take(older.Encode().Length).ShouldBe(older.Encode());
        ReplicaRepairReport.TryDecode(bytes.AsSpan(..^1)).ShouldBeNull();
    }

    [Fact]
    public void Report_WithAsManySegmentsAsItNames_FitsIntoAFrame()
    {
        SegmentId[] many = [.. Enumerable.Repeat(new SegmentId(Partition(1), Segment(1)), ReplicaRepairReport.SegmentsMax)];
        ReplicaRepairReport report =
            new(IsSettled: true, Lacking: many.Length, Waiting: 0, UnderWay: 0, Done: 0, Bytes: 0, Damaged: 0, Segments: [.. many]);
        byte[] bytes = report.Encode();
        bytes.Length.ShouldBeLessThan(PeerOptions.PeerFrameBytesMax);
        ReplicaRepairReport.TryDecode(bytes)!.Segments.Length.ShouldBe(ReplicaRepairReport.SegmentsMax);
        ReplicaRepairReport.TryDecode((report with { Segments = [.. many, many[0]] }).Encode()).ShouldBeNull();
        SegmentPeers.RepairReportPatience.ShouldBeLessThan(ClusterTimeouts.RouteWaitMax, "the operator's request waits for it");
    }

    [Fact]
    public async Task Progress_CountsFromWhenThereWasLastNothingToDo()
    {
        RepairProgress progress = new();
        await progress.CountAsync(() =>
        {
            progress.Copied(10);
            progress.Rested();
            return Task.FromResult(true);
        });
        progress.Read().ShouldBe((0, 0, 1, 10));
        await progress.CountAsync(() => Task.FromResult(true));
        progress.Read().ShouldBe((0, 0, 2, 10), "it did not rest while work was under way");
        progress.Rested();
        progress.Read().ShouldBe((0, 0, 2, 10), "what was done is told until more is to be done");
        await progress.CountAsync(() =>
        {
            progress.Read().ShouldBe((0, 1, 0, 0));
            progress.Planned(3);
            progress.Read().ShouldBe((3, 1, 0, 0));
            return Task.FromResult(false);
        });
    }
}
