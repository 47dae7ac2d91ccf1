using System.Diagnostics;
using System.Text.Json;
using Walrus.Benchmarks.Broker;

namespace Walrus.Benchmarks.Sustained;

/// <summary>One run of one contender, in a process of its own: so it meets no heap, threads or open files of another.</summary>
/// <param name="Contender">What is written to.</param>
/// <param name="Writers">How many threads append.</param>
/// <param name="Time">For how long.</param>
/// <param name="Quiet">The run ends when the process has written nothing for so long.</param>
/// <param name="Directory">An empty one.</param>
internal sealed record SustainedRun(Contender Contender, int Writers, TimeSpan Time, TimeSpan Quiet, string Directory)
{
    public const string Command = "sustained-run";

    public const int EntryBytesMin = 500;
    public const int EntryBytesMax = 1_024;

    private const int Sizes = 4_096;

    /// <summary>The last flush may have all of the page cache to write.</summary>
    private static readonly TimeSpan FlushPatience = TimeSpan.FromMinutes(10);

    /// <summary>Runs it in another process, which calls <see cref="RunHere"/>.</summary>
    public async Task<SustainedResult> RunAsync() =>
        JsonSerializer.Deserialize<SustainedResult>(
            await OwnProgram.RunAsync([Command, JsonSerializer.Serialize(this)], Time + FlushPatience + Quiet + ProcessWrites.Patience));

    public static int RunHere(string run)
    {
        Console.WriteLine(JsonSerializer.Serialize(JsonSerializer.Deserialize<SustainedRun>(run)!.Measure()));
        return 0;
    }

    private SustainedResult Measure()
    {
        long writtenBefore = ProcessWrites.Bytes();
        TimeSpan processorBefore = Environment.CpuUsage.TotalTime;
        string name;
        long entries;
        long bytes;
        TimeSpan loaded;
        TimeSpan took;
        using (ILogUnderLoad log = Open())
        {
            name = log.Name;
            long started = Stopwatch.GetTimestamp();
            (entries, bytes) = Load(log, Writers, Time, started);
            loaded = Stopwatch.GetElapsedTime(started);
            log.Flush();
            took = Stopwatch.GetElapsedTime(started);

            // Packing and merging belong to what an entry costs.
            ProcessWrites.AwaitQuiet(Quiet);
        }

        double written = ProcessWrites.Bytes() - writtenBefore;
        TimeSpan processor = Environment.CpuUsage.TotalTime - processorBefore;
        return new SustainedResult(
            name,
            entries / took.TotalSeconds,
            bytes / took.TotalSeconds,
            written / bytes,
            processor.TotalSeconds / (bytes / 1e9),
            took - loaded);
    }

    private ILogUnderLoad Open() => Contender switch
    {
        Contender.Floor => new BareFiles(Directory),
        Contender.OneTopic => new OurLog(Directory, topics: 1),
        Contender.OwnTopics => new OurLog(Directory, Writers),
        Contender.Batches => new OurBatches(Directory),
        Contender.FasterLog => new FasterPeer(Directory),
        Contender.RocksDb => new RocksPeer(Directory, Writers, flushesEach: false),
        Contender.OneTopicFlushed => new OurLog(Directory, topics: 1, flushesEach: true),
        Contender.RocksDbFlushed => new RocksPeer(Directory, Writers, flushesEach: true),
        _ => throw new UnreachableException(),
    };

    private static (long Entries, long Bytes) Load(ILogUnderLoad log, int writers, TimeSpan time, long started)
    {
        var counts = new (long Entries, long Bytes)[writers];
        Thread[] threads =
            [.. Enumerable.Range(0, writers).Select(writer => new Thread(() => counts[writer] = Write(log, writer, time, started)))];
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
}

/// <summary>The logs that a <see cref="SustainedRun"/> can write to.</summary>
internal enum Contender
{
    Floor,
    OneTopic,
    OwnTopics,
    Batches,
    FasterLog,
    RocksDb,
    OneTopicFlushed,
    RocksDbFlushed,
}

/// <summary>What a <see cref="SustainedRun"/> has measured.</summary>
internal readonly record struct SustainedResult(
    string Name, double EntriesPerSecond, double PayloadPerSecond, double WrittenPerByte, double ProcessorPerGigabyte, TimeSpan LastFlush);
