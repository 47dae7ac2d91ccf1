using System.Diagnostics.Metrics;
using System.Numerics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Logs and metrics of replica reads.</summary>
internal sealed partial class ReadLog(Meter meter, ILoggerFactory loggers) : IDisposable
{
    public const string MeterName = "Walrus.Cluster.Reading";

    private readonly ILogger _log = loggers.CreateLogger("Walrus.Cluster.PartitionReader");
    private readonly Counter<long> _damaged = meter.CreateCounter<long>(
        "walrus.reading.copies.unreadable", "{read}", "Reads of a local replica that failed and were served from another node.");
    private readonly Counter<long> _remote =
        meter.CreateCounter<long>("walrus.reading.remote", "{read}", "Reads sent to another node, by outcome.");
    private long _damages;
    private long _nonsense;

    /// <summary>The number of failed local reads.</summary>
    public long Damages => Volatile.Read(ref _damages);

    public static ReadLog Of(NodeMeters meters, ILoggerFactory loggers) => new(meters.Create(MeterName), loggers);

    /// <summary>Logs a failed local read. Throttled exponentially, because every consumer hits the same error.</summary>
    public void Unreadable(SegmentId segment, Offset from, StorageException failure)
    {
        _damaged.Add(1);
        long count = Interlocked.Increment(ref _damages);
        if (BitOperations.IsPow2(count))
        {
            LogUnreadable(_log, segment, from, failure.Message, count);
        }
    }

    /// <summary>Logs a read response with corrupt batches or wrong offsets.</summary>
    public void Nonsense(NodeId node, SegmentId segment, string fault)
    {
        long count = Interlocked.Increment(ref _nonsense);
        if (BitOperations.IsPow2(count))
        {
            LogNonsense(_log, node, segment, fault, count);
        }
    }

    public void Remote(ReplicaReadStatus? status) => _remote.Add(1, new KeyValuePair<string, object?>("answer", status switch
    {
        ReplicaReadStatus.Batches => "entries",
        ReplicaReadStatus.AtEnd => "at_end",
        ReplicaReadStatus.NoCopy => "no_copy",
        ReplicaReadStatus.Unreadable => "unreadable",
        _ => "none",
    }));

    public void Dispose() => meter.Dispose();

    [LoggerMessage(
        2100,
        LogLevel.Error,
        "The local replica of segment {Segment} cannot be read from offset {From}; readers use another replica, if there is one: "
            + "{Reason} ({Count} such reads)")]
    private static partial void LogUnreadable(ILogger logger, SegmentId segment, Offset from, string reason, long count);

    [LoggerMessage(2101, LogLevel.Error, "Node {Node} returned invalid batches for segment {Segment}: {Fault} ({Count} so far)")]
    private static partial void LogNonsense(ILogger logger, NodeId node, SegmentId segment, string fault, long count);
}
