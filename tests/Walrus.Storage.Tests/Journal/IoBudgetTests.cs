using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Journal;

public sealed class IoBudgetTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(2);

    private readonly ManualTime _time = new();
    private readonly IoBudget _budget;

    public IoBudgetTests() => _budget = new IoBudget(_time, static () => false);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Tasks_ThatAlwaysHaveWork_ShareHalfOfTheTime(int tasks)
    {
        const int Ticks = 1_000;
        int[] nextStart = new int[tasks];
        int[] steps = new int[tasks];
        for (int tick = 0; tick < Ticks; tick++)
        {
            _time.Advance(Step);
            foreach (int task in Enumerable.Range(0, tasks).Where(task => nextStart[task] <= tick))
            {
                steps[task]++;
                nextStart[task] = tick + 1 + (int)(_budget.Charge(Step) / Step);
            }
        }

        steps.ShouldAllBe(count => Math.Abs(count - (Ticks / 2 / tasks)) <= 1);
    }

    [Fact]
    public void Charge_AfterAnotherTaskIgnoredItsDelays_DelaysOnlyBriefly()
    {
        for (int step = 0; step < 1_000; step++)
        {
            _ = Work(Step);
        }

        Work(Step).ShouldBe(IoBudget.MaxDelayFactor * Step);
        _time.Advance(IoBudget.MaxDelay);
        Work(Step).ShouldBe(Step);
    }

    [Fact]
    public void Charge_AfterAStalledStep_DoesNotDoubleTheStall() => Work(TimeSpan.FromMinutes(1)).ShouldBe(IoBudget.MaxDelay);

    [Fact]
    public void Charge_AfterAnIdleHour_AllowsNoBurst()
    {
        _time.Advance(TimeSpan.FromHours(1));
        Work(Step).ShouldBe(Step);
    }

    [Theory]
    [InlineData(100, true)]
    [InlineData(20, false)]
    public async Task EngineBudget_DependingOnTheFreeSpace_DelaysOrNot(int journalFilesThatFit, bool delays)
    {
        TendedStore store = new(new SimFileSystem(512, capacityBytes: journalFilesThatFit * LogOptions.JournalFileBytesMin));
        await using LogEngine engine = store.Open();
        store.Time.Advance(Step);

        engine.SpareBytes.ShouldBeGreaterThan(0);
        (engine.IoBudget.Charge(Step) > TimeSpan.Zero).ShouldBe(delays);
    }

    private TimeSpan Work(TimeSpan duration)
    {
        _time.Advance(duration);
        return _budget.Charge(duration);
    }
}
