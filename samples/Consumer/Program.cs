// The manual shows the lines between the two markers. A test compares and runs them.
// <readme>
using System.Text;
using Walrus;
using Walrus.Storage;

LogOptions options = new()
{
    Directory = "jobs-log",
    Fsync = FsyncSchedule.Every(TimeSpan.FromMilliseconds(200)),   // A power failure can lose the last 200 ms.
};
await using LogEngine engine = await LogEngine.OpenAsync(options);
PartitionLog jobs = (await engine.CreateTopicAsync(new TopicName("jobs"))).Partitions[0];

Task watcher = FollowAsync(jobs, from: jobs.End, count: 3);        // Tails the log without a cursor.
await jobs.AppendAsync([Job("wash"), Job("iron"), Job("fold")]);   // One atomic batch.
await watcher;

Cursor worker = jobs.GetCursor(new CursorName("worker"));
while (true)
{
    using ReadResult batch = await worker.ReadBatchAsync(bytesMax: 64 * 1024);
    if (batch.Outcome == ReadOutcome.EndOfLog)
    {
        break;                                                     // worker.ConsumeAsync would wait for more.
    }

    foreach (EntryView job in batch.Entries)                       // Valid until the batch is disposed.
    {
        Console.WriteLine($"job {job.Offset}: {Encoding.UTF8.GetString(job.Value)}");
    }
}

Console.WriteLine($"{jobs.Statistics.Entries} jobs so far, the worker stands at {worker.Position}");

static NewEntry Job(string text) => new(Encoding.UTF8.GetBytes(text));

static async Task FollowAsync(PartitionLog log, Offset from, int count)
{
    await foreach (Entry entry in log.TailAsync(from, Visibility.Written))
    {
        Console.WriteLine($"new: {entry.Offset}");
        if (--count == 0)
        {
            return;
        }
    }
}
// </readme>
