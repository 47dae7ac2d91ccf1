using System.Diagnostics;
using System.Globalization;
using Walrus.Storage;

namespace Walrus.Benchmarks.Sustained;

/// <summary>How long somebody waits for the disk who asks for a flush while another writes as fast as it goes: Raft, in a broker that flushes nothing else.</summary>
internal static class DurableBeside
{
    public const string Name = "sustained-durable";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public static async Task MeasureAsync(BenchOptions options)
    {
        await using LogEngine engine = await LogEngine.OpenAsync(new LogOptions { Directory = Path.Combine(options.Directory, "beside"), Fsync = FsyncSchedule.NoFsync });
        PartitionLog log = (await engine.CreateTopicAsync(new TopicName("burst"))).Partitions[0];
        byte[] entry = new byte[options.EntryBytes];
        long started = Stopwatch.GetTimestamp();
        Thread writer = new(() =>
        {
            while (Stopwatch.GetElapsedTime(started) < options.Time)
            {
                _ = log.Append(entry);
            }
        });
        writer.Start();
        List<double> waits = [];
        while (writer.IsAlive)
        {
            long asked = Stopwatch.GetTimestamp();
            await engine.SetValueAsync(new ValueName("state"), entry.AsMemory(0, 64));
            waits.Add(Stopwatch.GetElapsedTime(asked).TotalMilliseconds);
            await Task.Delay(Pause);
        }

        waits.Sort();
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"a durable value beside 1 writer: median {waits[waits.Count / 2]:N1} ms, 99th percentile {waits[waits.Count * 99 / 100]:N1} ms, worst {waits[^1]:N1} ms, {waits.Count} of them; {log.End.Value / options.Time.TotalSeconds:N0} entries/s meanwhile"));
    }
}
