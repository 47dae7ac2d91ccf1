using System.Runtime.InteropServices;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The lock of an in-flight record. <paramref name="Member"/> identifies a Kafka share consumer, and is 0 for a native consumer.
/// </summary>
internal readonly record struct RecordLock(DeliveryStamp Stamp, TimeSpan Until, int Count, long Member = 0, bool IsLastAttempt = false)
{
    public LockIsolation Isolation { get; init; }
}

/// <summary>The records of one partition that consumers hold. No I/O; not thread-safe.</summary>
internal sealed class RecordLocks
{
    private const int DeadlinesSlack = 64;

    private readonly Dictionary<Offset, RecordLock> _locks = [];
    private readonly Dictionary<(long Member, bool IsLastAttempt), int> _held = [];
    private readonly PriorityQueue<Offset, TimeSpan> _deadlines = new();

    public IReadOnlyDictionary<Offset, RecordLock> All => _locks;

    /// <summary>The lock that expires first.</summary>
    public (Offset At, TimeSpan Until)? Next
    {
        get
        {
            while (_deadlines.TryPeek(out Offset at, out TimeSpan until))
            {
                if (Find(at)?.Until == until)
                {
                    return (at, until);
                }

                _deadlines.Dequeue();
            }

            return null;
        }
    }

    public RecordLock? Find(Offset at) => _locks.TryGetValue(at, out RecordLock found) ? found : null;

    public bool Holds(long member, bool isLastAttempt) => _held.ContainsKey((member, isLastAttempt));

    /// <summary>Outdated deadlines stay in the priority queue, which is rebuilt when they far outnumber the current ones.</summary>
    public void Set(Offset at, RecordLock held)
    {
        ref RecordLock slot = ref CollectionsMarshal.GetValueRefOrAddDefault(_locks, at, out bool exists);
        if (exists)
        {
            Count(slot, -1);
        }

        slot = held;
        Count(held, 1);
        _deadlines.Enqueue(at, held.Until);
        if (_deadlines.Count > (2 * _locks.Count) + DeadlinesSlack)
        {
            _deadlines.Clear();
            _deadlines.EnqueueRange(_locks.Select(static item => (item.Key, item.Value.Until)));
        }
    }

    public void Remove(Offset at)
    {
        if (_locks.Remove(at, out RecordLock held))
        {
            Count(held, -1);
        }

        if (_locks.Count == 0)
        {
            _deadlines.Clear();
        }
    }

    private void Count(in RecordLock held, int change)
    {
        (long, bool) key = (held.Member, held.IsLastAttempt);
        if (held.Member != 0 && (CollectionsMarshal.GetValueRefOrAddDefault(_held, key, out _) += change) == 0)
        {
            _held.Remove(key);
        }
    }
}
