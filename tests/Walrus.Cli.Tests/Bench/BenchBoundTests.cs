using Walrus.Cli.Bench.Nodes;
using Walrus.Cli.Bench.Plan;
using Walrus.Cli.Bench.Run;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Bench;

/// <summary>How far the bounds of a benchmark reach.</summary>
public sealed class BenchBoundTests
{
    [Fact]
    public void Answers_AreWaitedForUntilTheDrainIsOver()
    {
        ManualTime time = new();
        BenchWindow window = new(time, TimeSpan.Zero, BenchPlan.DurationMax);
        time.Advance(BenchPlan.DurationMax);
        window.Contains(time.GetTimestamp()).ShouldBeFalse();
        time.Advance(BenchWindow.DrainMax);
        window.IsDrained(time.GetTimestamp()).ShouldBeFalse();
        time.Advance(TimeSpan.FromTicks(1));
        window.IsDrained(time.GetTimestamp()).ShouldBeTrue();
    }

    [Fact]
    public void Close_EndsAWindowNowAndNeverLater()
    {
        ManualTime time = new();
        BenchWindow window = new(time, TimeSpan.Zero, ClusterUsageMonitor.NodeInterval);
        time.Advance(BenchLoad.BenchPause);
        window.Close();
        window.Length.ShouldBe(BenchLoad.BenchPause);
        time.Advance(ClusterUsageMonitor.NodeInterval);
        window.Close();
        window.Length.ShouldBe(BenchLoad.BenchPause);
    }

    [Fact]
    public void Lanes_AreFewEnoughForTheirEntries() =>
        ((long)BenchPlan.LanesMax * StampedEntry.BytesMin).ShouldBeLessThan(16 * 1024 * 1024);
}
