using Walrus.Storage;

namespace Walrus.Benchmarks.Sustained;

/// <summary>The engine for one writer that gathers its entries and appends them by batches, which have one header for all.</summary>
internal sealed class OurBatches : ILogUnderLoad
{
    private const int BatchEntries = 64;

    private readonly NewEntry[] _batch = new NewEntry[BatchEntries];
    private readonly byte[] _values = new byte[BatchEntries * SustainedRun.EntryBytesMax];
    private readonly LogEngine _engine;
    private readonly PartitionLog _log;
    private int _count;

    public OurBatches(string directory)
    {
        _engine = LogEngine.Open(new LogOptions { Directory = directory, Fsync = FsyncSchedule.NoFsync });
        _log = _engine.CreateTopic(new TopicName("t")).Partitions[0];
    }

    public string Name => $"Walrus.Storage, {BatchEntries} a batch";

    public void Append(int writer, ReadOnlySpan<byte> entry)
    {
        Memory<byte> value = _values.AsMemory(_count * SustainedRun.EntryBytesMax, entry.Length);
        entry.CopyTo(value.Span);
        _batch[_count++] = new NewEntry(value);
        if (_count == BatchEntries)
        {
            AppendGathered();
        }
    }

    public void Flush()
    {
        if (_count > 0)
        {
            AppendGathered();
        }

        _engine.FlushAsync().AsTask().GetAwaiter().GetResult();
    }

    public void Dispose() => _engine.Dispose();

    private void AppendGathered()
    {
        _ = _log.Append(_batch.AsSpan(0, _count));
        _count = 0;
    }
}
