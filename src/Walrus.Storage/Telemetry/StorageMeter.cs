using System.Diagnostics.Metrics;

namespace Walrus.Storage;

/// <summary>
/// The engine's metrics, published as <see cref="System.Diagnostics.Metrics"/> instruments of a meter named <see cref="Name"/>. Each engine
/// has its own meter. The tag <see cref="StorageActivities.DirectoryTag"/>, which identifies the engine, is set on the meter, so it costs
/// nothing per measurement.
/// </summary>
internal sealed class StorageMeter : IDisposable
{
    public const string Name = "Walrus.Storage";

    /// <summary>The version of the telemetry schema: the names and units of the instruments and spans.</summary>
    public const string Version = "1.0.0";

    private readonly Meter _meter;
    private readonly Histogram<double> _appends;
    private long _entries;
    private long _bytes;
    private long _batches;
    private readonly Histogram<double> _flushes;
    private readonly Counter<long> _packBytes;
    private readonly Counter<long> _packPlainBytes;
    private readonly Counter<long> _cutBytes;
    private readonly Counter<long> _mergedPacks;
    private readonly Counter<long> _mergedBytes;

    public StorageMeter(string directory)
    {
        _meter = new Meter(new MeterOptions(Name)
        {
            Version = Version,
            Tags = [new KeyValuePair<string, object?>(StorageActivities.DirectoryTag, directory)],
        });
        Activities = new StorageActivities(directory);
        _ = _meter.CreateObservableCounter(
            "walrus.storage.appends", () => Volatile.Read(ref _entries), "{entry}", "Entries written to the journal.");
        _ = _meter.CreateObservableCounter(
            "walrus.storage.append.bytes",
            () => Volatile.Read(ref _bytes),
            "By",
            "Bytes of entry records written to the journal, overhead included.");
        _ = _meter.CreateObservableCounter(
            "walrus.storage.append.batches", () => Volatile.Read(ref _batches), "{batch}", "Record batches written to the journal.");
        _appends = _meter.CreateHistogram<double>(
            "walrus.storage.append.duration", "s", "Time from the first append of a batch to its acknowledgement.");
        _flushes = _meter.CreateHistogram<double>("walrus.storage.flush.duration", "s", "How long each flush of the journal took.");
        _packBytes = _meter.CreateCounter<long>("walrus.storage.pack.bytes", "By", "Bytes written to pack files.");
        _packPlainBytes = _meter.CreateCounter<long>(
            "walrus.storage.pack.plain.bytes", "By", "Uncompressed size of the entries written to pack files.");
        _cutBytes =
            _meter.CreateCounter<long>("walrus.storage.recovery.cut.bytes", "By", "Bytes of torn writes truncated during recovery.");
        _mergedPacks =
            _meter.CreateCounter<long>("walrus.storage.merge.packs", "{pack}", "Pack files that were merged, rewritten or deleted.");
        _mergedBytes =
            _meter.CreateCounter<long>("walrus.storage.merge.bytes", "By", "Bytes written when merging and rewriting pack files.");
    }

    /// <summary>Records a merge: the number of input packs and the output size.</summary>
    public void Merged(int packs, long bytes)
    {
        _mergedPacks.Add(packs);
        _mergedBytes.Add(bytes);
    }

    /// <summary>True if the append latency histogram has a listener. Without one, callers need not read the clock.</summary>
    public bool WantsDurations => _appends.Enabled;

    public StorageActivities Activities { get; }

    public Meter Instruments => _meter;

    /// <summary>Counts appended entries. Requires the journal write lock, because the updates are not atomic.</summary>
    public void Appended(int entries, int bytes, bool isNewBatch = true)
    {
        Volatile.Write(ref _entries, _entries + entries);
        Volatile.Write(ref _bytes, _bytes + bytes);
        Volatile.Write(ref _batches, _batches + (isNewBatch ? 1 : 0));
    }

    public void Acknowledged(TimeSpan sinceFirstAppend) => _appends.Record(sinceFirstAppend.TotalSeconds);

    public void Flushed(TimeSpan duration) => _flushes.Record(duration.TotalSeconds);

    /// <summary>
    /// Records that a pack (an immutable data file) was written, with its file size and the uncompressed size of its entries.
    /// </summary>
    public void Packed(long bytes, long plainBytes)
    {
        _packBytes.Add(bytes);
        _packPlainBytes.Add(plainBytes);
    }

    public void Recovered(RecoveryReport report) => _cutBytes.Add(report.BytesCut);

    public void Dispose() => _meter.Dispose();
}
