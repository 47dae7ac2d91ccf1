using Walrus.Storage;

namespace Walrus.Benchmarks.Sustained;

/// <summary>The engine with one topic for all writers, or one for each.</summary>
internal sealed class OurLog : ILogUnderLoad
{
    private readonly LogEngine _engine;
    private readonly PartitionLog[] _logs;

    public OurLog(string directory, int topics, bool flushesEach = false)
    {
        FsyncSchedule fsync = flushesEach ? FsyncSchedule.SyncEach : FsyncSchedule.NoFsync;
        _engine = LogEngine.Open(new LogOptions { Directory = directory, Fsync = fsync });
        _logs = [.. Enumerable.Range(0, topics).Select(i => _engine.CreateTopic(new TopicName($"t{i}")).Partitions[0])];
    }

    public string Name => _logs.Length == 1 ? "Walrus.Storage" : "Walrus.Storage, own topics";

    public void Append(int writer, ReadOnlySpan<byte> entry) => _ = _logs[writer % _logs.Length].Append(entry);

    public void Flush() => _engine.FlushAsync().AsTask().GetAwaiter().GetResult();

    public void Dispose() => _engine.Dispose();
}
