using System.Diagnostics;
using Microsoft.Win32.SafeHandles;
using Walrus.Benchmarks.Broker.Load;
using Walrus.Cli.Bench.Latency;
using Walrus.Storage;
using Walrus.Storage.Files;

namespace Walrus.Benchmarks.Broker.Floors;

/// <summary>
/// Entries that come at a fixed rate, whatever the disk does, and one thread that writes and flushes those that are due: no broker can be
/// faster for the same load. Flushes timed one after the other say less, for a pause of the machine then meets one of them, and here every
/// entry that was due in it.
/// </summary>
internal static unsafe class FlushesWhenDue
{
    private const int EntriesMax = 4096;

    /// <summary>
    /// From when an entry was due until it was durable, over <paramref name="time"/>; the file is made in <paramref name="directory"/> and
    /// removed.
    /// </summary>
    public static (TimeSpan P50, TimeSpan P99) Measure(string directory, int entryBytes, double rate, TimeSpan time)
    {
        string path = Path.Combine(directory, "due");
        using (IFile file = new OsFileSystem(JournalBackend.Positioned).Open(path, FileOpening.New))
        {
            file.Allocate(LogOptions.JournalFileBytesDefault);
            file.Flush();
        }

        using SafeFileHandle handle = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None, FileOptions.DeleteOnClose);
        return Run(handle, path, new byte[EntriesMax * entryBytes], entryBytes, rate, time);
    }

    private static (TimeSpan P50, TimeSpan P99) Run(
        SafeFileHandle file, string path, byte[] entries, int entryBytes, double rate, TimeSpan time)
    {
        _ = SocketCalls.Control(SocketCalls.TimerSlack, 1);
        LatencyHistogram latencies = new(LatencyHistogram.PreciseBits);
        long start = Stopwatch.GetTimestamp();
        long written = 0;
        long at = 0;
        for (TimeSpan now = TimeSpan.Zero; now < time; now = Stopwatch.GetElapsedTime(start))
        {
            int due = (int)Math.Min((now.TotalSeconds * rate) - written, EntriesMax);
            if (due == 0)
            {
                Wait(Due(written + 1, rate) - now);
                continue;
            }

            int bytes = due * entryBytes;
            at = at + bytes > LogOptions.JournalFileBytesDefault ? 0 : at;
            RandomAccess.Write(file, entries.AsSpan(0, bytes), at);
            FileFlush.Data(file, path);
            at += bytes;
            TimeSpan done = Stopwatch.GetElapsedTime(start);
            for (int i = 0; i < due; i++)
            {
                latencies.Record(done - Due(++written, rate));
            }
        }

        return (latencies.AtQuantile(0.5), latencies.AtQuantile(0.99));
    }

    private static TimeSpan Due(long entry, double rate) => TimeSpan.FromSeconds(entry / rate);

    private static void Wait(TimeSpan time)
    {
        SocketCalls.TimeSpec timeout =
            new() { Nanoseconds = (nint)(Math.Max(time.Ticks, 0) % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick) };
        _ = SocketCalls.Poll(null, 0, &timeout, 0);
    }
}
