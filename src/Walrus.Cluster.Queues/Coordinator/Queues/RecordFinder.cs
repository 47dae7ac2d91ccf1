using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Selects the records for a consume request. It locks none of them, so the caller must check that they are still available. One search
/// runs at a time. The caller must not hold the queue's lock.
/// </summary>
internal sealed class RecordFinder
{
    private readonly QueueContext _queue;
    private readonly QueueDeliveries _deliveries;
    private readonly QueueCaches _caches;
    private readonly QueueSignal _signal;
    private readonly QueueReader _reader;
    private readonly OrderedScanner _scanner;
    private int _rotation;

    public RecordFinder(QueueContext queue, QueueLedger ledger, QueueCaches caches, QueueSignal signal)
    {
        _queue = queue;
        _deliveries = ledger.Deliveries;
        _caches = caches;
        _signal = signal;
        _reader = new QueueReader(queue, ledger, caches, signal);
        _scanner = new OrderedScanner(queue, ledger, caches, _reader, signal);
    }

    /// <summary>
    /// Selects one last attempt, so that no poison record can fail it. Otherwise selects redeliveries first, then new records.
    /// </summary>
    public async Task FindAsync(QueueSearch search, bool isFirst, bool mayBeLast)
    {
        if (search.Began.FindTopic(_queue.Key.Topic) is not { } topic)
        {
            search.IsGone = _queue.Key.Topic < search.Began.NextTopic;
            search.Problem = "the topic is not in the group coordinator's metadata";
            return;
        }

        bool hasChanged = _caches.Idle.Refresh(topic.Partitions.Length);
        if (hasChanged && !isFirst)
        {
            _signal.Wake(); // The change may concern a request that this round has already passed.
        }

        // The starting partition rotates for fairness. A share session rotates its own list.
        ImmutableArray<PartitionNumber> chosen = search.Request.Partitions;
        int partitions = chosen.Length;
        int first = 0;
        if (chosen.IsEmpty)
        {
            partitions = topic.Partitions.Length;
            first = (int)((uint)_rotation % (uint)partitions);
            _rotation++;
        }

        for (int i = 0; i < partitions && _deliveries.OrdersByKey; i++)
        {
            await _scanner.ScanInheritedAsync(search, PartitionAt(i));
        }

        if (_deliveries.OrdersByKey)
        {
            await _scanner.ScanForMovedKeysAsync(search, topic);
        }

        for (int i = 0; i < partitions && mayBeLast && search.Wants(search.Room); i++)
        {
            await FindReturnedAsync(search, PartitionAt(i), isLastAttempt: true);
            if (search.Found.Count > 0)
            {
                return;
            }
        }

        for (int i = 0; i < partitions && search.Wants(search.Room); i++)
        {
            await FindReturnedAsync(search, PartitionAt(i), isLastAttempt: false);
        }

        for (int i = 0; i < partitions && search.Wants(search.FreshRoom); i++)
        {
            await FindFreshAsync(search, PartitionAt(i));
            search.CompactBuffers();
        }

        PartitionNumber PartitionAt(int index) => chosen.IsEmpty ? new PartitionNumber((first + index) % partitions) : chosen[index];
    }

    /// <summary>
    /// Reads the partitions that the search skipped because they appeared idle, unless their leaders confirm that they have no new records.
    /// </summary>
    public async Task FindSkippedAsync(QueueSearch search)
    {
        search.IsConfirming = true;
        PartitionNumber[] unconfirmed = await _caches.Idle.TakeUnconfirmedAsync(search.Skipped, _queue.Owner.Over);
        foreach (PartitionNumber partition in unconfirmed)
        {
            await FindFreshAsync(search, partition);
            search.CompactBuffers();
        }

        search.Skipped.Clear();
    }

    private async Task FindReturnedAsync(QueueSearch search, PartitionNumber partition, bool isLastAttempt)
    {
        int room = isLastAttempt ? 1 : search.Room;
        IReadOnlyList<Offset> returned;
        lock (_queue.Gate)
        {
            returned = _deliveries.Of(partition).PeekReturned(search.Room - search.Found.Count, isLastAttempt);
        }

        foreach (Offset at in returned)
        {
            if (!search.Wants(room))
            {
                return;
            }

            Offset? next = await _reader.ReadAsync(search, partition, at, ReadPurpose.Reread);
            if (next is null || search.IsGone)
            {
                return;
            }

            search.CompactBuffers();
        }
    }

    private Task FindFreshAsync(QueueSearch search, PartitionNumber partition) =>
        _deliveries.OrdersByKey ? _scanner.FindReadyAsync(search, partition) : FindNextAsync(search, partition);

    private async Task FindNextAsync(QueueSearch search, PartitionNumber partition)
    {
        Offset from = Offset.Zero;
        int before = search.Found.Count;
        int room = search.FreshRoom;
        lock (_queue.Gate)
        {
            if (search.Request.Verb != QueueVerb.Take)
            {
                room = Math.Min(room, before + _deliveries.Of(partition).Room);
            }
        }

        while (search.Wants(room) && !search.IsGone && !_deliveries.OrdersByKey)
        {
            Offset at = TakeCached(search, partition, from, room);
            if (_caches.Idle.EndsAt(partition, at))
            {
                search.Skipped.Add(partition);
                return;
            }

            // Do not start another read of this partition once it has contributed records to the response.
            if (!search.Wants(room) || search.Found.Count > before)
            {
                return;
            }

            if (await _reader.ReadAsync(search, partition, at, ReadPurpose.Deliver) is not { } next)
            {
                return;
            }

            _caches.Entries.Prefetch(partition);
            from = next;
        }
    }

    /// <summary>
    /// Adds undelivered records from the group's read cache to the response being collected. Returns the offset at which to continue
    /// reading the partition.
    /// </summary>
    private Offset TakeCached(QueueSearch search, PartitionNumber partition, Offset from, int room)
    {
        lock (_queue.Gate)
        {
            Deliveries part = _deliveries.Of(partition);
            Offset at = part.FreshFrom(from);
            while (search.Wants(room) && _caches.Entries.TryTake(partition, at, search.Holds, out Entry? entry))
            {
                if (part.Reach(at, entry.Offset))
                {
                    search.Add(partition, entry);
                }

                at = part.FreshFrom(entry.Offset.Next);
            }

            return at;
        }
    }
}
