using Walrus.Storage.Packing;
using Walrus.Testing;

namespace Walrus.Storage.Tests.Journal;

/// <summary>Packing and merging pause for an awaited flush, and flushes cannot stop them for good.</summary>
public sealed class FlushPriorityTests
{
    private static readonly TimeSpan FlushTime = TimeSpan.FromMilliseconds(40);
    private readonly ManualTime _time = new();
    private readonly long _began;

    public FlushPriorityTests() => _began = _time.GetTimestamp();

    private TimeSpan Now => _time.GetElapsedTime(_began);

    [Fact]
    public void GiveWay_NoFlushIsAwaited_DoesNotPause() => PauseOf(Priority(static () => null)).ShouldBe(TimeSpan.Zero);

    [Fact]
    public void GiveWay_AFlushIsAwaited_PausesUntilItIsDone() => PauseOf(Priority(() => Now < FlushTime ? 7 : null)).ShouldBe(FlushTime);

    [Fact]
    public void GiveWay_AFlushHangs_GoesOnInTheEnd() => PauseOf(Priority(static () => 7)).ShouldBe(FlushPriority.PriorityMax);

    [Fact]
    public void GiveWay_OneFlushFollowsAnother_WorksBetweenItsPauses()
    {
        FlushPriority priority = Priority(() => (int)(Now / FlushTime));
        PauseOf(priority).ShouldBe(FlushTime);

        _time.Advance(FlushPriority.PriorityBreak / 2);
        PauseOf(priority).ShouldBe(TimeSpan.Zero);

        _time.Advance(FlushPriority.PriorityBreak / 2);
        PauseOf(priority).ShouldBeGreaterThan(TimeSpan.Zero);
    }

    [Fact]
    public void GiveWay_TheWorkerIsToStop_PausesOnce()
    {
        int pauses = 0;
        new FlushPriority(static () => 7, _ => ++pauses > 0, _time).YieldToFlush();
        pauses.ShouldBe(1);
    }

    private FlushPriority Priority(Func<int?> awaitedFlush) => new(awaitedFlush, Pause, _time);

    private bool Pause(TimeSpan time)
    {
        _time.Advance(time);
        return false;
    }

    private TimeSpan PauseOf(FlushPriority priority)
    {
        TimeSpan before = Now;
        priority.YieldToFlush();
        return Now - before;
    }
}
