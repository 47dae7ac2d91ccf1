namespace Walrus.Cluster.Schedules;

/// <summary>
/// A node's memory for scheduled records. The partitions' tables divide one half equally. The other half is for the records that are being
/// read or delivered, and partitions take turns when it is full. Thread-safe.
/// </summary>
internal sealed class ScheduleMemory(StateBudget budget)
{
    private readonly long _half = budget.Limit / 2;
    private readonly ByteBudget _rounds = new(budget.Limit / 2);
    private readonly Lock _gate = new();
    private long _tableBytes;
    private int _caches;

    public long Bytes => Volatile.Read(ref _tableBytes) + _rounds.Used;

    /// <summary>Waits for the memory of one round. A round that needs more than half of the budget runs alone.</summary>
    public ValueTask<MemoryLease> AcquireAsync(long bytes, CancellationToken stop) => _rounds.AcquireAsync(bytes, stop);

    /// <summary>The memory of one partition's table.</summary>
    public sealed class Account(ScheduleMemory memory)
    {
        private long _cachedBytes;
        private long _indexBytes;

        /// <summary>Returns how much the partition may cache now, and reserves up to <paramref name="wanted"/> bytes of that.</summary>
        public long Reserve(long wanted)
        {
            lock (memory._gate)
            {
                int caches = memory._caches + (_cachedBytes == 0 ? 1 : 0);
                long free = Math.Max(0, memory._half - memory._tableBytes);

                // The other caches shrink to their new shares only in their next rounds.
                long share = Math.Min(memory._half / caches, _cachedBytes + free);
                Set(Math.Min(share, wanted), _indexBytes);
                return share;
            }
        }

        /// <summary>Releases what the cache has not used of its reservation, and records the size of the block index.</summary>
        public void Settle(long cachedBytes, long indexBytes)
        {
            lock (memory._gate)
            {
                Set(Math.Min(_cachedBytes, cachedBytes), indexBytes);
            }
        }

        private void Set(long cachedBytes, long indexBytes)
        {
            memory._tableBytes += cachedBytes - _cachedBytes + indexBytes - _indexBytes;
            memory._caches += Math.Sign(cachedBytes) - Math.Sign(_cachedBytes);
            _cachedBytes = cachedBytes;
            _indexBytes = indexBytes;
        }
    }
}
