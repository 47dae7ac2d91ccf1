namespace Walrus.Benchmarks.Broker;

/// <summary>Two builds that take turns under the same load.</summary>
internal static class Turns
{
    /// <summary>Runs that do not count: the runtime compiles for the first seconds of each kind of load.</summary>
    private const int WarmUps = 2;

    /// <summary>Adds a line with the median rates and the median of each run's ratio, and a note with the quartiles of those.</summary>
    public static async Task CompareAsync<TBuild>(GoalTable table, int runs, string what, TBuild newer, TBuild older, Func<TBuild, Task<double>> rate, double wanted = 1)
    {
        List<(double Newer, double Older)> all = (await Series.RepeatAsync(WarmUps + runs, async run =>
        {
            bool isNewerFirst = run % 2 == 0;
            double first = await rate(isNewerFirst ? newer : older);
            double second = await rate(isNewerFirst ? older : newer);
            return isNewerFirst ? (first, second) : (second, first);
        }))[WarmUps..];
        double[] ratios = [.. all.Select(static run => run.Newer / run.Older).Order()];
        table.Line(what, $"{all.Select(static run => run.Newer).Median():N0}/s", $"{all.Select(static run => run.Older).Median():N0}/s: the older build", ratios.Median(), Goal.AtLeast(wanted));
        table.Note($"quartiles of the ratio {ratios[runs / 4]:N2} and {ratios[runs - 1 - (runs / 4)]:N2}");
    }
}
