using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Cluster.Tests.Queues;

public sealed class CrashSuspectTests
{
    private static readonly DeliveryStamp Stamp = new(new SegmentNumber(1), 1);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private Deliveries _part = Create(limit: 5);

    [Theory]
    [InlineData(2, 2)]
    [InlineData(3, 3)]
    [InlineData(5, 3)]
    public void Record_WhoseNeighbourKeepsCrashing_LosesAtMostTwoAttempts(int limit, int highestCount)
    {
        _part = Create(limit);

        int[] counts = [.. Enumerable.Range(0, 20).Select(_ => Crash(runsAlone: false))];

        counts.Max().ShouldBe(highestCount);
        _part.IsDead(Offset.Zero).ShouldBeFalse();
    }

    [Theory]
    [InlineData(2, new[] { 1, 2, 2, 2 })]
    [InlineData(3, new[] { 1, 2, 3, 3 })]
    [InlineData(5, new[] { 1, 2, 3, 4, 5 })]
    public void Record_ThatCrashesAlone_IsExhaustedAfterAtLeastTwoSuchCrashes(int limit, int[] expected)
    {
        _part = Create(limit);
        List<int> counts = [];

        while (!_part.IsDead(Offset.Zero))
        {
            counts.Add(Crash(runsAlone: _part.Suspects.Contains(Offset.Zero)));
        }

        counts.ShouldBe(expected);
    }

    [Fact]
    public void Suspect_AfterARolloverOfTheCoordinator_StaysOneUntilItIsReleased()
    {
        Crash(runsAlone: false);
        _part.Suspects.Contains(Offset.Zero).ShouldBeFalse();
        Crash(runsAlone: false);
        Deliveries next = Create(limit: 5);

        next.Inherit(_part);

        next.Suspects.Contains(Offset.Zero).ShouldBeTrue();
        next.HandOut(Offset.Zero, Stamp, Second, isolates: true);
        next.Release(Offset.Zero, Stamp);
        next.Suspects.Contains(Offset.Zero).ShouldBeFalse();
    }

    [Fact]
    public void Release_WithADelay_WithholdsTheRecordForThatTime()
    {
        _part.HandOut(Offset.Zero, Stamp, Second);

        _part.Release(Offset.Zero, Stamp, Second, delay: 9 * Second);

        _part.NextEnd.ShouldBe(10 * Second);
        _part.IsAvailable(Offset.Zero).ShouldBeFalse();
        _part.TakeUnstored().ShouldHaveSingleItem().Count.ShouldBe(1);
    }

    private static Deliveries Create(int limit)
    {
        QueueDeliveries group = new(new QueueState(default));
        group.Configure(new RetryPolicy(limit, LocksMax: 10, TimeSpan.Zero, TimeSpan.Zero));
        return group.Of(PartitionNumber.First);
    }

    /// <summary>Lets one lock expire, and returns the count of its delivery.</summary>
    private int Crash(bool runsAlone)
    {
        int count = _part.HandOut(Offset.Zero, Stamp, Second, isolates: true);
        _part.Extend(Offset.Zero, Stamp, Second, runsAlone);
        _part.Expire(Second);
        return count;
    }
}
