namespace Walrus.Cluster.Queues;

/// <summary>Unfinished records that retention or DeleteRecords took from a queue at <paramref name="Time"/>.</summary>
internal sealed record QueueLoss(QueueKey Queue, long Count, DateTimeOffset Time, bool AreLetters = false);

/// <summary>Counts the unfinished records that this node's queues have lost, for metrics and the cluster's status. Thread-safe.</summary>
internal sealed class QueueLosses
{
    private const int RecentMax = 5;

    private readonly Lock _gate = new();
    private readonly List<QueueLoss> _recent = [];
    private long _deleted;
    private long _compacted;

    public long Deleted => Interlocked.Read(ref _deleted);

    public long Compacted => Interlocked.Read(ref _compacted);

    /// <summary>The last queues that have lost records to deletion, each with its total.</summary>
    public IReadOnlyList<QueueLoss> Recent
    {
        get
        {
            lock (_gate)
            {
                return [.. _recent];
            }
        }
    }

    public void AddCompacted(long count) => Interlocked.Add(ref _compacted, count);

    public void AddDeleted(QueueLoss loss)
    {
        Interlocked.Add(ref _deleted, loss.Count);
        lock (_gate)
        {
            long earlier = _recent.Find(one => one.Queue == loss.Queue)?.Count ?? 0;
            _recent.RemoveAll(one => one.Queue == loss.Queue);
            _recent.Add(loss with { Count = earlier + loss.Count });
            if (_recent.Count > RecentMax)
            {
                _recent.RemoveAt(0);
            }
        }
    }
}
