using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>The logs and metrics of log compaction.</summary>
internal sealed partial class CompactionLog : IDisposable
{
    private readonly ILogger _log;
    private readonly Meter _meter;
    private readonly Counter<long> _passes;
    private readonly Counter<long> _read;
    private readonly Counter<long> _removed;

    public CompactionLog(ILogger log, NodeMeters meters, Func<long> blocked)
    {
        _log = log;
        _meter = meters.Create(FailoverLog.MeterName);
        _passes = _meter.CreateCounter<long>("walrus.compaction.passes", "{pass}", "Compaction passes, by outcome.");
        _read = _meter.CreateCounter<long>("walrus.compaction.read", "By", "Uncompressed bytes that compaction has read.");
        _removed = _meter.CreateCounter<long>("walrus.compaction.removed", "{record}", "Records that compaction has removed.");
        _meter.CreateObservableGauge("walrus.compaction.blocked", blocked, "{partition}", "Partitions whose last compaction pass failed.");
    }

    public void Read(long bytes) => _read.Add(bytes);

    public void Completed(PartitionId partition, CompactionResult result)
    {
        _passes.Add(1, new KeyValuePair<string, object?>("outcome", "completed"));
        _removed.Add(result.Removed);
        LogCompleted(_log, partition, result.CleanEnd, result.Retained, result.Removed, result.Duration);
    }

    public void Failed(PartitionId partition, string reason, TimeSpan backoff)
    {
        _passes.Add(1, new KeyValuePair<string, object?>("outcome", "failed"));
        LogFailed(_log, partition, reason, backoff);
    }

    public void Died(Exception defect) => LogDied(_log, defect);

    public void Dispose() => _meter.Dispose();

    [LoggerMessage(
        2700, LogLevel.Information,
        "Compacted partition {Partition} up to offset {End}: kept {Kept} records and removed {Removed} in {Took}")]
    private static partial void LogCompleted(ILogger logger, PartitionId partition, Offset end, long kept, long removed, TimeSpan took);

    [LoggerMessage(2701, LogLevel.Warning, "Partition {Partition} cannot be compacted now: {Reason}. Retrying in {Backoff}")]
    private static partial void LogFailed(ILogger logger, PartitionId partition, string reason, TimeSpan backoff);

    [LoggerMessage(2702, LogLevel.Critical, "Log compaction stopped because of an unexpected exception")]
    private static partial void LogDied(ILogger logger, Exception exception);
}
