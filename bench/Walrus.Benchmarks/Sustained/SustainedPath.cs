using System.Diagnostics;
using System.Globalization;

namespace Walrus.Benchmarks.Sustained;

/// <summary>
/// A stream written as fast as it goes, by one writer and by four, without flushes but one at the end, whose time counts. Beside each rate stands what was written to the disk for each byte of an entry, by the kernel's
/// count for this process, from the start until it has written nothing for a while. Contenders take turns (<see cref="ContenderAt"/>).
/// </summary>
internal static class SustainedPath
{
    public const string Name = "sustained";

    /// <summary>The same for one writer and without RocksDB, for runs of a minute.</summary>
    public const string OneWriter = "sustained-one";

    /// <summary>The same for four.</summary>
    public const string FourWriters = "sustained-four";

    /// <summary>One writer of this engine alone, which is then left idle for <c>--minutes</c>: whatever it writes later counts.</summary>
    public const string Idle = "sustained-idle";

    public const int EntryBytesMax = 1_024;

    private const string Mode = "[no fsync until the end]";
    private const int EntryBytesMin = 500;
    private const int Sizes = 4_096;

    /// <summary>The disk rests for this share of a run's time before each: the host of a virtual disk goes on writing what the run before left.</summary>
    private const int RestShare = 3;

    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public static void Measure(BenchOptions options)
    {
        if (options.What == Idle)
        {
            SustainedResult idle = Run(options, 1, static directory => new OurLog(directory, topics: 1));
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{idle.WrittenPerByte:N3} written for each byte, until it had written nothing for {options.Steady.TotalMinutes} minutes"));
            return;
        }

        Console.WriteLine($"# entries of {EntryBytesMin} to {EntryBytesMax} bytes {Mode}, medians of {options.Runs} runs that took turns");
        bool isWhole = options.Wants(Name);
        foreach (int writers in isWhole ? [1, 4] : (int[])[options.What == OneWriter ? 1 : 4])
        {
            Func<string, ILogUnderLoad>[] contenders =
            [
                static directory => new BareFiles(directory),
                static directory => new OurLog(directory, topics: 1),
                directory => writers > 1 ? new OurLog(directory, writers) : new OurBatches(directory),
                static directory => new FasterPeer(directory),
                .. isWhole ? [directory => new RocksPeer(directory, writers)] : Array.Empty<Func<string, ILogUnderLoad>>(),
            ];
            var results = contenders.Select(static _ => new List<SustainedResult>()).ToArray();
            for (int run = 0; run < options.Runs; run++)
            {
                for (int turn = 0; turn < contenders.Length; turn++)
                {
                    int i = ContenderAt(run, turn, contenders.Length);
                    Thread.Sleep(options.Time / RestShare);

                    // The floor has one writer.
                    results[i].Add(Run(options, i == 0 ? 1 : writers, contenders[i]));
                }
            }

            double floor = Median(results[0], static result => result.PayloadPerSecond);
            foreach (List<SustainedResult> each in results)
            {
                double payload = Median(each, static result => result.PayloadPerSecond);
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{writers} writers  {each[0].Name,-28} {Median(each, static result => result.EntriesPerSecond),11:N0} entries/s {payload / 1e6,7:N0} MB/s {payload / floor,6:P0} of the first line  {Median(each, static result => result.WrittenPerByte),5:N2} written for each byte  {Median(each, static result => result.ProcessorPerGigabyte),5:N2} s of processor for a GB  runs: {Rates(each)} MB/s"));
            }
        }
    }

    /// <summary>
    /// Another contender begins each round, and each follows another one from round to round (0, 1, -1, 2 and so on from the first): a run meets the disk as
    /// the run before left it.
    /// </summary>
    private static int ContenderAt(int run, int turn, int count) => (run + count + (turn % 2 == 0 ? -turn / 2 : (turn + 1) / 2)) % count;

    private static SustainedResult Run(BenchOptions options, int writers, Func<string, ILogUnderLoad> open)
    {
        string directory = Path.Combine(options.Directory, Guid.NewGuid().ToString("N"));
        _ = Directory.CreateDirectory(directory);
        long writtenBefore = WrittenBytes();
        TimeSpan processorBefore = Environment.CpuUsage.TotalTime;
        string name;
        long entries;
        long bytes;
        TimeSpan took;
        using (ILogUnderLoad log = open(directory))
        {
            name = log.Name;
            long started = Stopwatch.GetTimestamp();
            (entries, bytes) = Load(log, writers, options.Time, started);
            log.Flush();
            took = Stopwatch.GetElapsedTime(started);
            AwaitQuiet(options.What == Idle ? options.Steady : Quiet);
        }

        double written = WrittenBytes() - writtenBefore;
        TimeSpan processor = Environment.CpuUsage.TotalTime - processorBefore;
        Directory.Delete(directory, recursive: true);
        return new SustainedResult(name, entries / took.TotalSeconds, bytes / took.TotalSeconds, written / bytes, processor.TotalSeconds / (bytes / 1e9));
    }

    private static (long Entries, long Bytes) Load(ILogUnderLoad log, int writers, TimeSpan time, long started)
    {
        var counts = new (long Entries, long Bytes)[writers];
        Thread[] threads = [.. Enumerable.Range(0, writers).Select(writer => new Thread(() => counts[writer] = Write(log, writer, time, started)))];
        Array.ForEach(threads, static thread => thread.Start());
        Array.ForEach(threads, static thread => thread.Join());
        return (counts.Sum(static count => count.Entries), counts.Sum(static count => count.Bytes));
    }

    private static (long Entries, long Bytes) Write(ILogUnderLoad log, int writer, TimeSpan time, long started)
    {
        var random = new Random(writer);
        byte[] source = new byte[EntryBytesMax];
        random.NextBytes(source);
        int[] sizes = [.. Enumerable.Range(0, Sizes).Select(_ => random.Next(EntryBytesMin, EntryBytesMax + 1))];
        long entries = 0;
        long bytes = 0;
        while (Stopwatch.GetElapsedTime(started) < time)
        {
            for (int i = 0; i < 256; i++)
            {
                int size = sizes[entries++ % Sizes];
                log.Append(writer, source.AsSpan(0, size));
                bytes += size;
            }
        }

        return (entries, bytes);
    }

    /// <summary>Waits until nothing more is written: packing and merging belong to what an entry costs.</summary>
    private static void AwaitQuiet(TimeSpan quiet)
    {
        long began = Stopwatch.GetTimestamp();
        long changed = began;
        long written = WrittenBytes();
        while (Stopwatch.GetElapsedTime(changed) < quiet && Stopwatch.GetElapsedTime(began) < quiet + Patience)
        {
            Thread.Sleep(100);
            long now = WrittenBytes();
            changed = now == written ? changed : Stopwatch.GetTimestamp();
            written = now;
        }
    }

    private static long WrittenBytes()
    {
        const string Field = "write_bytes: ";
        return File.Exists("/proc/self/io")
            ? long.Parse(File.ReadLines("/proc/self/io").First(static line => line.StartsWith(Field, StringComparison.Ordinal))[Field.Length..], CultureInfo.InvariantCulture)
            : 0;
    }

    private static string Rates(List<SustainedResult> results) =>
        string.Join(' ', results.Select(static result => (result.PayloadPerSecond / 1e6).ToString("0", CultureInfo.InvariantCulture)));

    private static double Median(List<SustainedResult> results, Func<SustainedResult, double> figure)
    {
        double[] sorted = [.. results.Select(figure).Order()];
        return sorted[sorted.Length / 2];
    }

    private readonly record struct SustainedResult(string Name, double EntriesPerSecond, double PayloadPerSecond, double WrittenPerByte, double ProcessorPerGigabyte);
}
