namespace Walrus.Storage.Tests.Engine.Faults;

/// <summary>
/// Runs that differ in the call that fails. They share nothing and mostly wait for threads to take turns, so several go side by side.
/// </summary>
internal static class Sweep
{
    private const int SideBySide = 4;

    /// <summary>Runs for each <paramref name="step"/>th call from <paramref name="first"/> to <paramref name="last"/>.</summary>
    public static Task RunAsync(int first, int last, int step, Func<int, Task> run) => Parallel.ForEachAsync(
        Enumerable.Range(0, Math.Max(0, ((last - first) / step) + 1)).Select(number => first + (number * step)),
        new ParallelOptions { MaxDegreeOfParallelism = SideBySide },
        async (at, _) => await run(at));
}
