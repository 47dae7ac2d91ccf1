namespace Walrus.Benchmarks.Broker;

/// <summary>Two builds that take turns under the same load.</summary>
internal static class Turns
{
    /// <summary>Runs that do not count: the runtime compiles for the first seconds of each kind of load.</summary>
    private const int WarmUps = 2;

    /// <summary>Adds a line with the median rates and the median of each run's ratio, and a note with how far those spread.</summary>
    public static async Task CompareAsync<TBuild>(
        GoalTable table, int runs, string what, TBuild newer, TBuild older, Func<TBuild, Task<double>> rate, double wanted = 1)
    {
        List<(double Newer, double Older)> all = (await Series.RepeatAsync(WarmUps + runs, async run =>
        {
            bool isNewerFirst = run % 2 == 0;
            double first = await rate(isNewerFirst ? newer : older);
            double second = await rate(isNewerFirst ? older : newer);
            return isNewerFirst ? (first, second) : (second, first);
        }))[WarmUps..];
        double[] ratios = [.. all.Select(static run => run.Newer / run.Older).Order()];
        table.Line(
            what,
            $"{all.Select(static run => run.Newer).Median():N0}/s",
            $"{all.Select(static run => run.Older).Median():N0}/s: the older build",
            ratios.Median(),
            Goal.AtLeast(wanted));
        int outside = OutsideConfidence(runs);
        table.Note(
            $"quartiles of the ratio {ratios[runs / 4]:N2} and {ratios[^(1 + (runs / 4))]:N2}"
                + (outside < 0 ? "" : $"; 95 % interval of its median {ratios[outside]:N2} to {ratios[^(1 + outside)]:N2}"));
    }

    /// <summary>
    /// How many runs lie on each side outside of the median's 95 % interval, whatever their distribution; negative when the runs are too
    /// few for one.
    /// </summary>
    /// <remarks>
    /// Each run is below the true median with a chance of one half, so their number is binomial, and this is its normal approximation.
    /// </remarks>
    private static int OutsideConfidence(int runs) => (int)Math.Floor((runs - 1 - (1.96 * Math.Sqrt(runs))) / 2);
}
