using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Walrus.Benchmarks.Kafka.Comparison.Clients;

/// <summary>A monotonic clock with precise sleeps. Thread.Sleep would add up to a millisecond to each latency.</summary>
internal static partial class LoadClock
{
    private const int SleepMicrosecondsMax = 500_000;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);
    private static readonly long Origin = Stopwatch.GetTimestamp();

    public static TimeSpan Now => Stopwatch.GetElapsedTime(Origin);

    public static void SleepUntil(TimeSpan time)
    {
        for (TimeSpan left = time - Now; left > TimeSpan.Zero; left = time - Now)
        {
            _ = Sleep((uint)Math.Min(left.TotalMicroseconds + 1, SleepMicrosecondsMax));
        }
    }

    /// <summary>Polls a condition. Returns false if it does not hold by the deadline.</summary>
    public static bool WaitUntil(Func<bool> condition, TimeSpan deadline)
    {
        while (!condition())
        {
            if (Now >= deadline)
            {
                return false;
            }

            Thread.Sleep(PollInterval);
        }

        return true;
    }

    [LibraryImport("libc", EntryPoint = "usleep")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Sleep(uint microseconds);
}
