using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Node.Schedules;

internal readonly record struct AppendedBatch(Offset First, int Count);

/// <summary>Appends the first records of a sequence as one batch, and returns once the batch is acknowledged.</summary>
internal delegate Task<Result<AppendedBatch>> BatchSink(TopicMetadata topic, int partition, IEnumerable<Entry> records);

/// <summary>What the schedulers of one node share.</summary>
internal sealed record ScheduleContext(IClusterView View, ScheduleClock Clock, ScheduleMemory Memory, TimeProvider Time, ILogger Log)
{
    public required IPartitionReader Committed { get; init; }

    /// <summary>Reads checkpoints, which can follow an open transaction.</summary>
    public required IPartitionReader Uncommitted { get; init; }

    public required CommittedEnds Ends { get; init; }

    public required BatchSink Append { get; init; }

    public required Func<ImmutableArray<PartitionStart>, ValueTask<BrokerError?>> DeleteRecords { get; init; }

    /// <summary>True while a backup needs the records that were pending at its cut.</summary>
    public required Func<bool> IsDeletionPaused { get; init; }
}

/// <summary>Divides half of a node's budget equally among the partitions that cache records. Thread-safe.</summary>
internal sealed class ScheduleMemory(StateBudget budget)
{
    private long _bytes;
    private int _caches;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Returns a partition's share. It stays within the free memory, because the other caches shrink only later.</summary>
    public long ShareOf(long cachedBytes)
    {
        long share = budget.Limit / 2 / Math.Max(1, Volatile.Read(ref _caches) + (cachedBytes == 0 ? 1 : 0));
        return Math.Max(1, Math.Min(share, cachedBytes + budget.Limit - Bytes));
    }

    public void Update((long Bytes, long CachedBytes) before, (long Bytes, long CachedBytes) after)
    {
        Interlocked.Add(ref _bytes, after.Bytes - before.Bytes);
        Interlocked.Add(ref _caches, Math.Sign(after.CachedBytes) - Math.Sign(before.CachedBytes));
    }
}
