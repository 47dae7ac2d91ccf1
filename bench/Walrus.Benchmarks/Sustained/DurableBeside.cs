using System.Diagnostics;
using System.Globalization;
using Walrus.Storage;

namespace Walrus.Benchmarks.Sustained;

/// <summary>
/// How long somebody waits for the disk who asks for a flush while another writes as fast as it goes: Raft, in a broker that flushes
/// nothing else.
/// </summary>
internal static class DurableBeside
{
    public const string Name = "sustained-durable";

    private const int Connections = 16;
    private const int BatchEntries = 256;
    private const int ManyTopics = 1_000;

    /// <summary>Frequent flushes keep the disk's own cache empty. A rare one meets all that the engine has left there.</summary>
    private static readonly TimeSpan[] Pauses = [TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(250)];

    /// <summary>The journal files of one topic are kept as they are; those of many are packed, and the packs share the disk.</summary>
    public static async Task MeasureAsync(BenchOptions options)
    {
        byte[] entry = new byte[options.EntryBytes];
        NewEntry[] batch = [.. Enumerable.Repeat(new NewEntry(entry), BatchEntries)];
        await MeasureAsync(options, "1 writer", topics: 1, WriteAsync);
        await MeasureAsync(
            options, $"{Connections} connections", topics: 1, (engine, logs, watch) => ServeAllAsync(engine, logs, watch, batch));
        await MeasureAsync(options, $"1 writer to {ManyTopics} topics", ManyTopics, WriteAsync);
        await MeasureAsync(
            options,
            $"{Connections} connections to {ManyTopics} topics",
            ManyTopics,
            (engine, logs, watch) => ServeAllAsync(engine, logs, watch, batch[..1]));

        Task WriteAsync(LogEngine engine, PartitionLog[] logs, Stopwatch watch) => Task.Factory.StartNew(
            () =>
            {
                for (long i = 0; watch.Elapsed < options.Time; i++)
                {
                    logs[i % logs.Length].Append(entry);
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        Task ServeAllAsync(LogEngine engine, PartitionLog[] logs, Stopwatch watch, NewEntry[] request) =>
            Task.WhenAll(Enumerable.Range(0, Connections).Select(connection => ServeAsync(engine, logs, watch, request, connection)));

        // As a server does for a client that sends without waiting for answers.
        async Task ServeAsync(LogEngine engine, PartitionLog[] logs, Stopwatch watch, NewEntry[] request, int connection)
        {
            Task last = Task.CompletedTask;
            for (long i = connection; watch.Elapsed < options.Time; i += Connections)
            {
                await Task.Yield();
                await engine.WaitForRoomAsync();
                last = logs[i % logs.Length].AppendAsync(request).AsTask();
            }

            await last;
        }
    }

    private static async Task MeasureAsync(
        BenchOptions options, string what, int topics, Func<LogEngine, PartitionLog[], Stopwatch, Task> write)
    {
        foreach (TimeSpan pause in Pauses)
        {
            await CalmDisk.AwaitAsync(options.Directory);
            await MeasureAsync(options, what, topics, pause, write);
        }
    }

    private static async Task MeasureAsync(
        BenchOptions options, string what, int topics, TimeSpan pause, Func<LogEngine, PartitionLog[], Stopwatch, Task> write)
    {
        string directory = Path.Combine(options.Directory, "beside");
        await using (LogEngine engine = await LogEngine.OpenAsync(new LogOptions { Directory = directory, Fsync = FsyncSchedule.NoFsync }))
        {
            PartitionLog[] logs = await Task.WhenAll(
                Enumerable.Range(0, topics).Select(async i => (await engine.CreateTopicAsync(new TopicName($"t{i}"))).Partitions[0]));
            Task burst = write(engine, logs, Stopwatch.StartNew());
            List<double> waits = [];
            while (!burst.IsCompleted)
            {
                long asked = Stopwatch.GetTimestamp();
                await engine.SetValueAsync(new ValueName("state"), new byte[64]);
                waits.Add(Stopwatch.GetElapsedTime(asked).TotalMilliseconds);
                await Task.Delay(pause);
            }

            await burst;
            waits.Sort();
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"a durable value every {pause.TotalMilliseconds} ms beside {what}: median {waits[waits.Count / 2]:N1} ms, 99th percentile "
                    + $"{waits[waits.Count * 99 / 100]:N1} ms, worst {waits[^1]:N1} ms, {waits.Count} of them; "
                    + $"{logs.Sum(static log => log.End.Value) / options.Time.TotalSeconds:N0} entries/s meanwhile"));
        }

        Directory.Delete(directory, recursive: true);
    }
}
