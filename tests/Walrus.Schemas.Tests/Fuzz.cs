using System.Diagnostics;
using System.Globalization;

namespace Walrus.Schemas.Tests;

/// <summary>
/// Runs a check once per seed, under a cap on allocation. <c>WALRUS_FUZZ_MINUTES</c> selects the long mode, which uses new seeds and also
/// caps the time per input. <c>WALRUS_FUZZ_SEED</c> sets the first seed, to replay a failure.
/// </summary>
internal static class Fuzz
{
    /// <summary>Counts garbage too. To cap live memory, set <c>DOTNET_GCHeapHardLimit</c>.</summary>
    private const long AllocatedBytesMax = 1024 * 1024 * 1024;

    private static readonly TimeSpan InputTimeMax = TimeSpan.FromSeconds(60);

    /// <summary><paramref name="check"/> must derive its whole input from the <see cref="Random"/> that it receives.</summary>
    public static void Run(ITestOutputHelper output, int quickInputs, Action<Random> check, long allocatedBytesMax = AllocatedBytesMax)
    {
        int? minutes = Variable("WALRUS_FUZZ_MINUTES");
        int first = Variable("WALRUS_FUZZ_SEED") ?? (minutes is null ? 1 : Random.Shared.Next(int.MaxValue / 2));
        int seed = first;
        long mostBytes = 0;
        Stopwatch elapsed = Stopwatch.StartNew();
        Task run = Task.Factory.StartNew(CheckAll, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            // This thread watches the other one, so that an endless loop also reports its seed.
            for (int watched = first; !run.Wait(InputTimeMax); watched = Volatile.Read(ref seed))
            {
                Assert.True(minutes is null || Volatile.Read(ref seed) != watched, $"WALRUS_FUZZ_SEED={watched} exceeds {InputTimeMax}.");
            }
        }
        catch (AggregateException failure)
        {
            Assert.Fail($"WALRUS_FUZZ_SEED={seed} fails: {failure.InnerException}");
        }

        output.WriteLine($"Checked {seed - first} inputs from seed {first}. The largest allocated {mostBytes} bytes.");

        void CheckAll()
        {
            while (minutes is null ? seed - first < quickInputs : elapsed.Elapsed.TotalMinutes < minutes)
            {
                long before = GC.GetAllocatedBytesForCurrentThread();
                check(new Random(seed));
                mostBytes = Math.Max(mostBytes, GC.GetAllocatedBytesForCurrentThread() - before);
                mostBytes.ShouldBeLessThanOrEqualTo(allocatedBytesMax);
                Interlocked.Increment(ref seed);
            }
        }
    }

    private static int? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? int.Parse(value, CultureInfo.InvariantCulture) : null;
}
