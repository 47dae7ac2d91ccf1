using static System.FormattableString;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>The medians of a plot in the three parts of a run's second half, and the rise that still counts as noise.</summary>
internal sealed record Trend(string Plot, double Allowance, double First, double Second, double Third)
{
    /// <summary>One step, such as a pool that grows once, is no leak. Each part must exceed the previous by half the allowance.</summary>
    public bool KeepsGrowing => Second - First > Allowance / 2 && Third - Second > Allowance / 2;

    public override string ToString() => Invariant($"{Plot}: {First:F0}, {Second:F0} and {Third:F0} in the second half");
}

/// <summary>Finds a resource that keeps growing after the warm-up. Medians ignore the peaks of faults and backups.</summary>
internal static class GrowthCheck
{
    /// <summary>In a shorter run, caches and pools are still filling in the second half.</summary>
    public static readonly TimeSpan DurationMin = TimeSpan.FromMinutes(45);

    public static Trend TrendOf(IReadOnlyList<Sample> samples, string plot, double allowance, TimeSpan duration)
    {
        return new Trend(plot, allowance, MedianOfSixth(3), MedianOfSixth(4), MedianOfSixth(5));

        double MedianOfSixth(int index)
        {
            TimeSpan start = duration * index / 6;
            TimeSpan end = duration * (index + 1) / 6;
            double[] values =
                [.. samples.Where(one => one.Plot == plot && one.At >= start && one.At < end).Select(static one => one.Value).Order()];
            values.ShouldNotBeEmpty($"{plot} has no sample between {start} and {end}.");
            return values[values.Length / 2];
        }
    }
}
