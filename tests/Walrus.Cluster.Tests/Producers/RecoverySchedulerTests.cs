using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Producers;

public sealed class RecoverySchedulerTests
{
    [Fact]
    public void Exit_WithAPromotedSegment_AdmitsItFirstAndOnlyOnce()
    {
        RecoveryScheduler scheduler = new(runningMax: 1);
        Task[] slots = [.. Enumerable.Range(0, 3).Select(number => scheduler.EnterAsync(SegmentOf(number), isUrgent: false))];
        slots.Select(slot => slot.IsCompleted).ShouldBe([true, false, false]);
        scheduler.Promote(SegmentOf(2));
        scheduler.Exit();
        slots.Select(slot => slot.IsCompleted).ShouldBe([true, false, true]);
        scheduler.Exit();
        slots[1].IsCompleted.ShouldBeTrue();
        scheduler.Exit();
        scheduler.EnterAsync(SegmentOf(3), isUrgent: false).IsCompleted.ShouldBeTrue();
        scheduler.EnterAsync(SegmentOf(4), isUrgent: true).IsCompleted.ShouldBeFalse();
    }

    private static SegmentId SegmentOf(int partition) => new(Partition(1, partition), SegmentNumber.First);
}
