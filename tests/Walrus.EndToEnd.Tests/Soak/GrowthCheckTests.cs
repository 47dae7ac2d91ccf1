namespace Walrus.EndToEnd.Tests.Soak;

public sealed class GrowthCheckTests
{
    private const string Plot = "Threads";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public void Trend_OfASteadyRise_KeepsGrowing() => TrendOf(static minute => 30 + minute).KeepsGrowing.ShouldBeTrue();

    [Fact]
    public void Trend_OfARiseInTheFirstHalf_IsLevel() => TrendOf(static minute => Math.Min(minute, 30)).KeepsGrowing.ShouldBeFalse();

    [Fact]
    public void Trend_OfOneLateStep_IsLevel() => TrendOf(static minute => minute < 48 ? 30 : 90).KeepsGrowing.ShouldBeFalse();

    [Fact]
    public void Trend_OfRisingPeaks_IsLevel() => TrendOf(static minute => minute % 4 == 0 ? minute * 10 : 30).KeepsGrowing.ShouldBeFalse();

    [Fact]
    public void Trend_WithoutSamples_Fails() =>
        Should.Throw<ShouldAssertException>(() => GrowthCheck.TrendOf([], Plot, allowance: 4, Hour));

    private static Trend TrendOf(Func<int, double> valueAt)
    {
        Sample[] samples =
            [.. Enumerable.Range(0, 60).Select(minute => new Sample(Plot, "node 1", TimeSpan.FromMinutes(minute), valueAt(minute)))];
        return GrowthCheck.TrendOf(samples, Plot, allowance: 4, Hour);
    }
}
