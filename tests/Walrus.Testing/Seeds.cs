using System.Collections.Concurrent;
using System.Globalization;

namespace Walrus.Testing;

/// <summary>
/// Runs a test once for each of many seeds. A failure names its seed. <c>WALRUS_SEEDS</c> replaces the seeds, to repeat one or to search
/// longer. Examples are <c>17</c>, <c>1,5,9</c> and the inclusive range <c>100..200</c>.
/// </summary>
public static class Seeds
{
    /// <summary>The environment variable.</summary>
    public const string Variable = "WALRUS_SEEDS";

    private const int SideBySide = 6;

    /// <summary>An exhaustive sweep tests every n-th case: all in <c>make test-all</c>, and a sample in <c>make test</c>.</summary>
    public static int SweepStride => Count(5, all: 1);

    /// <summary>
    /// The number of seeds for a long test: <paramref name="first"/> in <c>make test</c>, and <paramref name="all"/> in
    /// <c>make test-all</c>.
    /// </summary>
    public static int Count(int first, int all) => Sizes.AreFull ? all : first;

    /// <summary>Runs <paramref name="test"/> with seeds 1 to <paramref name="count"/>.</summary>
    public static void Run(int count, Action<int> test)
    {
        foreach (int seed in Choose(count))
        {
            try
            {
                test(seed);
            }
            catch (Exception e)
            {
                throw new SeedFailedException(seed, e);
            }
        }
    }

    /// <summary>
    /// Like <see cref="Run"/>, but runs several seeds at once, each on its own thread. This suits tests that mostly wait for other threads.
    /// The seeds must share no state.
    /// </summary>
    public static void RunSideBySide(int count, Action<int> test)
    {
        ConcurrentQueue<int> seeds = new(Choose(count));
        SeedFailedException? failure = null;
        Thread[] threads = [.. Enumerable.Range(0, Math.Min(SideBySide, seeds.Count)).Select(_ => new Thread(Work))];
        Array.ForEach(threads, thread => thread.Start());
        Array.ForEach(threads, thread => thread.Join());
        if (failure is not null)
        {
            throw failure;
        }

        void Work()
        {
            while (Volatile.Read(ref failure) is null && seeds.TryDequeue(out int seed))
            {
                try
                {
                    test(seed);
                }
                catch (Exception e)
                {
                    _ = Interlocked.CompareExchange(ref failure, new SeedFailedException(seed, e), null);
                }
            }
        }
    }

    /// <summary>Runs <paramref name="test"/> with seeds 1 to <paramref name="count"/>, one after another.</summary>
    public static async Task RunAsync(int count, Func<int, Task> test)
    {
        foreach (int seed in Choose(count))
        {
            try
            {
                await test(seed);
            }
            catch (Exception e)
            {
                throw new SeedFailedException(seed, e);
            }
        }
    }

    /// <summary>Like <see cref="RunSideBySide"/>, for asynchronous tests.</summary>
    public static Task RunSideBySideAsync(int count, Func<int, Task> test) => Parallel.ForEachAsync(
        Choose(count),
        new ParallelOptions { MaxDegreeOfParallelism = SideBySide },
        async (seed, _) =>
        {
            try
            {
                await test(seed);
            }
            catch (Exception e)
            {
                throw new SeedFailedException(seed, e);
            }
        });

    /// <summary>Parses a list of seeds. Throws <see cref="FormatException"/> if it is invalid or empty.</summary>
    public static IReadOnlyList<int> Parse(string text)
    {
        List<int> seeds = [];
        foreach (string part in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            string[] ends = part.Split("..");
            if (ends.Length > 2 || !TryNumber(ends[0], out int first) || !TryNumber(ends[^1], out int last) || last < first)
            {
                throw new FormatException($"{Variable}: '{part}' is neither a number nor a range like 1..100.");
            }

            for (long seed = first; seed <= last; seed++)
            {
                seeds.Add((int)seed);
            }
        }

        return seeds.Count > 0 ? seeds : throw new FormatException($"{Variable} lists no seed.");
    }

    private static IEnumerable<int> Choose(int count) =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } text ? Parse(text) : Enumerable.Range(1, count);

    private static bool TryNumber(string text, out int number) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
