using System.Diagnostics;
using Walrus.Storage;

namespace Walrus.Benchmarks.Broker;

/// <summary>
/// Appends that use only what the first release had, so that this code runs on the engine of any build (<see cref="EngineBuild"/>).
/// </summary>
internal static class ReleasedAppends
{
    /// <summary>
    /// Entries a second into a new store, which is removed afterwards. Without flushes each writer has a thread; with them it is a task.
    /// </summary>
    public static async Task<double> RateAsync(
        string directory, bool flushes, int writers, int topics, int batch, int entryBytes, TimeSpan time)
    {
        double rate;
        await using (LogEngine engine =
            LogEngine.Open(new LogOptions { Directory = directory, Fsync = flushes ? FsyncSchedule.SyncEach : FsyncSchedule.NoFsync }))
        {
            PartitionLog[] logs =
                [.. Enumerable.Range(0, topics).Select(topic => engine.CreateTopic(new TopicName($"t{topic}")).Partitions[0])];
            byte[] value = new byte[entryBytes];
            new Random(1).NextBytes(value);
            NewEntry[] entries = [.. Enumerable.Repeat(new NewEntry(value), batch)];
            Stopwatch watch = Stopwatch.StartNew();
            await Task.WhenAll(Enumerable.Range(0, writers).Select(writer => flushes
                ? Task.Run(() => AwaitAsync(logs[writer % topics]))
                : Task.Factory.StartNew(
                    () => Block(logs[writer % topics]), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
            rate = logs.Sum(static log => log.End.Value) / watch.Elapsed.TotalSeconds;

            async Task AwaitAsync(PartitionLog log)
            {
                while (watch.Elapsed < time)
                {
                    _ = await log.AppendAsync(entries);
                }
            }

            void Block(PartitionLog log)
            {
                while (watch.Elapsed < time)
                {
                    _ = batch == 1 ? log.Append(value) : log.AppendAsync(entries).AsTask().GetAwaiter().GetResult();
                }
            }
        }

        Directory.Delete(directory, recursive: true);
        return rate;
    }
}
