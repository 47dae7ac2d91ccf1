using System.Diagnostics;
using System.Globalization;
using Walrus.Storage;

namespace Walrus.Benchmarks.Sustained;

/// <summary>How long somebody waits for the disk who asks for a flush while another writes as fast as it goes: Raft, in a broker that flushes nothing else.</summary>
internal static class DurableBeside
{
    public const string Name = "sustained-durable";

    private const int Connections = 16;
    private const int BatchEntries = 256;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public static async Task MeasureAsync(BenchOptions options)
    {
        byte[] entry = new byte[options.EntryBytes];
        await MeasureAsync(options, "1 writer", (_, log, watch) => Task.Factory.StartNew(
            () =>
            {
                while (watch.Elapsed < options.Time)
                {
                    log.Append(entry);
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));

        NewEntry[] batch = [.. Enumerable.Repeat(new NewEntry(entry), BatchEntries)];
        await MeasureAsync(options, $"{Connections} connections", (engine, log, watch) => Task.WhenAll(Enumerable.Range(0, Connections).Select(_ => ServeAsync(engine, log, watch))));

        // As a server does for a client that sends without waiting for answers.
        async Task ServeAsync(LogEngine engine, PartitionLog log, Stopwatch watch)
        {
            Task last = Task.CompletedTask;
            while (watch.Elapsed < options.Time)
            {
                await Task.Yield();
                await engine.WaitForRoomAsync();
                last = log.AppendAsync(batch).AsTask();
            }

            await last;
        }
    }

    private static async Task MeasureAsync(BenchOptions options, string what, Func<LogEngine, PartitionLog, Stopwatch, Task> write)
    {
        string directory = Path.Combine(options.Directory, "beside");
        await using (LogEngine engine = await LogEngine.OpenAsync(new LogOptions { Directory = directory, Fsync = FsyncSchedule.NoFsync }))
        {
            PartitionLog log = (await engine.CreateTopicAsync(new TopicName("burst"))).Partitions[0];
            Task burst = write(engine, log, Stopwatch.StartNew());
            List<double> waits = [];
            while (!burst.IsCompleted)
            {
                long asked = Stopwatch.GetTimestamp();
                await engine.SetValueAsync(new ValueName("state"), new byte[64]);
                waits.Add(Stopwatch.GetElapsedTime(asked).TotalMilliseconds);
                await Task.Delay(Pause);
            }

            await burst;
            waits.Sort();
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"a durable value beside {what}: median {waits[waits.Count / 2]:N1} ms, 99th percentile {waits[waits.Count * 99 / 100]:N1} ms, worst {waits[^1]:N1} ms, {waits.Count} of them; {log.End.Value / options.Time.TotalSeconds:N0} entries/s meanwhile"));
        }

        Directory.Delete(directory, recursive: true);
    }
}
