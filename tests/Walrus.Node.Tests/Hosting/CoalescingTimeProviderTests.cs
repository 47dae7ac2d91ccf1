using Walrus.Broker.Hosting;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Replication;
using Walrus.Peers;
using Walrus.Testing;

namespace Walrus.Node.Tests.Hosting;

public sealed class CoalescingTimeProviderTests : IDisposable
{
    private readonly ManualTime _clock = new();
    private readonly CoalescingTimeProvider _time;

    public CoalescingTimeProviderTests() => _time = new CoalescingTimeProvider(_clock);

    public void Dispose() => _time.Dispose();

    [Fact]
    public void Timers_ThatRepeatAtMultiplesOfTheBeat_ShareOne()
    {
        int quick = 0;
        int slow = 0;
        using ITimer first = Every(CoalescingTimeProvider.NodeBeat, () => quick++);
        using ITimer second = Every(CoalescingTimeProvider.NodeBeat * 3, () => slow++);
        _clock.ArmedTimers.ShouldBe(1);
        _clock.Advance(CoalescingTimeProvider.NodeBeat * 7);
        (quick, slow).ShouldBe((7, 2));
        second.Dispose();
        _clock.Advance(CoalescingTimeProvider.NodeBeat * 3);
        (quick, slow).ShouldBe((10, 2));
        _time.Shared.ShouldBe(1);
    }

    [Fact]
    public void Timer_ChangedToOtherTimesAndBack_FiresByThemAlone()
    {
        int fired = 0;
        using ITimer timer = Every(CoalescingTimeProvider.NodeBeat, () => fired++);
        timer.Change(CoalescingTimeProvider.NodeBeat / 2, CoalescingTimeProvider.NodeBeat / 2).ShouldBeTrue();
        _clock.Advance(CoalescingTimeProvider.NodeBeat * 2);
        fired.ShouldBe(4);
        timer.Change(CoalescingTimeProvider.NodeBeat * 2, CoalescingTimeProvider.NodeBeat * 2).ShouldBeTrue();
        _clock.Advance(CoalescingTimeProvider.NodeBeat * 4);
        fired.ShouldBe(6);
        timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan).ShouldBeTrue();
        _clock.Advance(CoalescingTimeProvider.NodeBeat * 4);
        fired.ShouldBe(6);
        timer.Dispose();
        timer.Change(CoalescingTimeProvider.NodeBeat, CoalescingTimeProvider.NodeBeat).ShouldBeFalse();
        _time.Shared.ShouldBe(0);
    }

    [Fact]
    public void Timer_ThatFiresOnce_IsExact()
    {
        int fired = 0;
        using ITimer timer = _time.CreateTimer(_ => fired++, null, TimeSpan.FromMilliseconds(7), Timeout.InfiniteTimeSpan);
        _clock.Advance(TimeSpan.FromMilliseconds(6));
        fired.ShouldBe(0);
        _clock.Advance(TimeSpan.FromMilliseconds(1));
        fired.ShouldBe(1);
    }

    [Fact]
    public void Intervals_OfTheRegularWork_AreMultiplesOfTheBeat()
    {
        foreach (TimeSpan interval in new[]
        {
            Reconciler.LeaseInterval,
            PeerOptions.SweepIntervalMax,
            RaftLimits.TickDefault * ClusterNode.NodeHeartbeatTicks,
            CommitTimeoutTracker.ReplicationRestInterval,
            FailoverController.RestInterval,
            GapFiller.RepairInterval,
        })
        {
            (interval.Ticks % CoalescingTimeProvider.NodeBeat.Ticks).ShouldBe(0, $"{interval} would need a timer of its own");
        }
    }

    private ITimer Every(TimeSpan period, Action act) => _time.CreateTimer(_ => act(), null, period, period);
}
