using System.Diagnostics;
using System.Globalization;

namespace Walrus.Benchmarks.Sustained;

/// <summary>What this process has written to disks, by the kernel's count.</summary>
internal static class ProcessWrites
{
    private const string Counts = "/proc/self/io";
    private const string Field = "write_bytes: ";

    /// <summary>An engine that has written nothing for so long has no full journal file left to pack.</summary>
    public static readonly TimeSpan Quiet = TimeSpan.FromSeconds(3);

    /// <summary>How much longer than it was asked to <see cref="AwaitQuiet"/> waits for a process that goes on writing.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Zero where the system does not tell it.</summary>
    public static long Bytes() =>
        File.Exists(Counts)
            ? long.Parse(
                File.ReadLines(Counts).First(static line => line.StartsWith(Field, StringComparison.Ordinal))[Field.Length..],
                CultureInfo.InvariantCulture)
            : 0;

    /// <summary>Waits until nothing has been written for <paramref name="quiet"/>, or gives up <see cref="Patience"/> later.</summary>
    /// <remarks>It polls, because the kernel signals no change of its count.</remarks>
    public static void AwaitQuiet(TimeSpan quiet)
    {
        long began = Stopwatch.GetTimestamp();
        long changed = began;
        long written = Bytes();
        while (Stopwatch.GetElapsedTime(changed) < quiet && Stopwatch.GetElapsedTime(began) < quiet + Patience)
        {
            Thread.Sleep(100);
            long now = Bytes();
            changed = now == written ? changed : Stopwatch.GetTimestamp();
            written = now;
        }
    }
}
