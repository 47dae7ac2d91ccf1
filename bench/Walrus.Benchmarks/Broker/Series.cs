namespace Walrus.Benchmarks.Broker;

/// <summary>What several runs gave.</summary>
internal static class Series
{
    public static double Median(this IEnumerable<double> runs)
    {
        double[] sorted = [.. runs.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    /// <summary>
    /// As <see cref="RepeatAsync"/>, once more than asked: the first run, in which code is still being compiled, does not count. A single
    /// run is only a try, and counts.
    /// </summary>
    public static async Task<List<T>> MeasureAsync<T>(int runs, Func<int, Task<T>> measure) =>
        runs == 1 ? await RepeatAsync(1, measure) : (await RepeatAsync(runs + 1, measure))[1..];

    /// <summary>Measures so often, one run after the other; each is told its number, from 0.</summary>
    public static async Task<List<T>> RepeatAsync<T>(int runs, Func<int, Task<T>> measure)
    {
        List<T> all = [];
        for (int run = 0; run < runs; run++)
        {
            all.Add(await measure(run));
        }

        return all;
    }
}
