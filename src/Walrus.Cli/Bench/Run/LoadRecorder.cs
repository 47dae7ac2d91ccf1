using Walrus.Cli.Bench.Latency;
using Walrus.Client;

namespace Walrus.Cli.Bench.Run;

/// <summary>Records throughput and latency for one kind of operation. Thread-safe and allocation-free.</summary>
internal sealed class LoadRecorder
{
    private readonly TimeProvider _time;
    private readonly BenchWindow _window;
    private readonly LatencyHistogram _latencies = new(LatencyHistogram.PreciseBits);
    private readonly LatencySeries _series;
    private long _entries;
    private long _bytes;
    private long _entriesEver;
    private long _bytesEver;
    private long _failures;
    private string? _firstFailure;

    public LoadRecorder(string name, TimeProvider time, BenchWindow window, TimeSpan measured)
    {
        Name = name;
        _time = time;
        _window = window;
        _series = new LatencySeries(measured);
    }

    /// <summary>The display name.</summary>
    public string Name { get; }

    public LatencyHistogram Latencies => _latencies;

    /// <summary>The total records and bytes transferred so far, including those during the warm-up and after the measurement.</summary>
    public (long Entries, long Bytes) Ever => (Volatile.Read(ref _entriesEver), Volatile.Read(ref _bytesEver));

    /// <summary>Operations that failed.</summary>
    public long Failures => Volatile.Read(ref _failures);

    /// <summary>
    /// Records a completed operation. Its latency counts if its scheduled start was within the measurement. Its entries count if it
    /// completed within the measurement.
    /// </summary>
    public void Done(long intended, int entries, long bytes)
    {
        var now = _time.GetTimestamp();
        if (_window.Contains(intended))
        {
            Latency(intended, now);
        }

        Moved(now, entries, bytes);
    }

    /// <summary>Counts entries and bytes without recording latency.</summary>
    public void Moved(long now, int entries, long bytes)
    {
        Interlocked.Add(ref _entriesEver, entries);
        Interlocked.Add(ref _bytesEver, bytes);
        if (_window.Contains(now))
        {
            Interlocked.Add(ref _entries, entries);
            Interlocked.Add(ref _bytes, bytes);
        }
    }

    /// <summary>Records an entry's end-to-end latency from its scheduled send time.</summary>
    public void Delivered(long intended, long now)
    {
        if (_window.Contains(intended))
        {
            Latency(intended, now);
        }
    }

    /// <summary>Counts a failure. Failed operations are excluded from the latencies.</summary>
    public void Failed(WalrusException failure)
    {
        Interlocked.Increment(ref _failures);
        Interlocked.CompareExchange(ref _firstFailure, failure.Message.ReplaceLineEndings(" "), null);
    }

    public LoadResult Result() => new(
        Name,
        Volatile.Read(ref _entries),
        Volatile.Read(ref _bytes),
        LatencySummary.Of(_latencies),
        [.. LoadResult.Shares.Select(share => _latencies.AtQuantile(share))],
        _series.Intervals(),
        Failures,
        Volatile.Read(ref _firstFailure));

    private void Latency(long from, long to)
    {
        var latency = _time.GetElapsedTime(from, to);
        _latencies.Record(latency);
        _series.Record(_time.GetElapsedTime(_window.Begins, from), latency);
    }
}
