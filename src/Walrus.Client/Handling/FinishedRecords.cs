namespace Walrus.Client;

/// <summary>
/// The records that a consumer has finished, but whose accept the broker has not confirmed. If the broker delivers one again, for example
/// after its restart, the consumer accepts it without running it. Thread-safe.
/// </summary>
/// <param name="retention">How long a record is remembered after its accept has failed, counted from the next successful poll.</param>
/// <param name="time">The clock.</param>
internal sealed class FinishedRecords(TimeSpan retention, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(int Partition, long Offset), Finished> _finished = [];
    private readonly Queue<Finished> _unconfirmed = [];

    public void Add(Delivery delivery)
    {
        lock (_gate)
        {
            _finished[(delivery.Partition, delivery.Offset)] = new Finished(delivery);
        }
    }

    /// <summary>Forgets the confirmed records of a batch of accepts.</summary>
    public void Settle(IEnumerable<HeldRecord> batch, IReadOnlySet<HeldRecord> unconfirmed)
    {
        lock (_gate)
        {
            foreach (HeldRecord record in batch)
            {
                (int, long) position = (record.Delivery.Partition, record.Delivery.Offset);
                if (!unconfirmed.Contains(record))
                {
                    _finished.Remove(position);
                }
                else if (_finished.TryGetValue(position, out Finished? finished))
                {
                    _unconfirmed.Enqueue(finished);
                }
            }

            while (_unconfirmed.Count > QueueLimits.InFlightMax)
            {
                Forget(_unconfirmed.Dequeue());
            }
        }
    }

    /// <summary>Call after each successful poll. A record that has not returned by then has gone to another consumer.</summary>
    public void Expire()
    {
        lock (_gate)
        {
            while (_unconfirmed.TryPeek(out Finished? oldest) && oldest.PolledAt is { } polled && time.GetElapsedTime(polled) > retention)
            {
                Forget(_unconfirmed.Dequeue());
            }

            foreach (Finished finished in _unconfirmed)
            {
                finished.PolledAt ??= time.GetTimestamp();
            }
        }
    }

    public bool IsRedelivery(Delivery delivery)
    {
        Finished? finished;
        lock (_gate)
        {
            finished = _finished.GetValueOrDefault((delivery.Partition, delivery.Offset));
        }

        // A receipt has the topic's ID, the partition, the offset, the coordinator's term and its counter.
        if (finished?.Receipt.Split('.') is not [var topic, _, _, var term, _]
            || delivery.Entry.Receipt.Split('.') is not [var newTopic, _, _, var newTerm, _])
        {
            return false;
        }

        // If the same coordinator has restarted the count, an operator has reset the group, and the record must run again.
        return newTopic == topic && (newTerm != term || delivery.Count > finished.Count);
    }

    private void Forget(Finished finished)
    {
        if (_finished.GetValueOrDefault(finished.Position) == finished)
        {
            _finished.Remove(finished.Position);
        }
    }

    /// <summary>Omits the record's bytes.</summary>
    private sealed class Finished(Delivery delivery)
    {
        public (int, long) Position { get; } = (delivery.Partition, delivery.Offset);

        public string Receipt { get; } = delivery.Entry.Receipt;

        public int Count { get; } = delivery.Count;

        public long? PolledAt { get; set; }
    }
}
