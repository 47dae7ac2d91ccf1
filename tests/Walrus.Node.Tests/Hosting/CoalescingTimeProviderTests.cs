using Walrus.Broker.Hosting;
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
        using ITimer first = Every(Limits.NodeBeat, () => quick++);
        using ITimer second = Every(Limits.NodeBeat * 3, () => slow++);
        _clock.ArmedTimers.ShouldBe(1);
        _clock.Advance(Limits.NodeBeat * 7);
        (quick, slow).ShouldBe((7, 2));
        second.Dispose();
        _clock.Advance(Limits.NodeBeat * 3);
        (quick, slow).ShouldBe((10, 2));
        _time.Shared.ShouldBe(1);
    }

    [Fact]
    public void Timer_ChangedToOtherTimesAndBack_FiresByThemAlone()
    {
        int fired = 0;
        using ITimer timer = Every(Limits.NodeBeat, () => fired++);
        timer.Change(Limits.NodeBeat / 2, Limits.NodeBeat / 2).ShouldBeTrue();
        _clock.Advance(Limits.NodeBeat * 2);
        fired.ShouldBe(4);
        timer.Change(Limits.NodeBeat * 2, Limits.NodeBeat * 2).ShouldBeTrue();
        _clock.Advance(Limits.NodeBeat * 4);
        fired.ShouldBe(6);
        timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan).ShouldBeTrue();
        _clock.Advance(Limits.NodeBeat * 4);
        fired.ShouldBe(6);
        timer.Dispose();
        timer.Change(Limits.NodeBeat, Limits.NodeBeat).ShouldBeFalse();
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
            Limits.LeaseInterval,
            Limits.PeerSweepIntervalMax,
            Limits.RaftTickDefault * Limits.NodeHeartbeatTicks,
            Limits.ReplicationRestInterval,
            Limits.FailoverRestInterval,
            Limits.RepairInterval,
        })
        {
            (interval.Ticks % Limits.NodeBeat.Ticks).ShouldBe(0, $"{interval} would need a timer of its own");
        }
    }

    private ITimer Every(TimeSpan period, Action act) => _time.CreateTimer(_ => act(), null, period, period);
}
