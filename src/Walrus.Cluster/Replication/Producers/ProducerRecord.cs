namespace Walrus.Cluster.Replication.Producers;

/// <summary>
/// One idempotent producer's epoch and recent sequence numbers in a partition. Modified only by its <see cref="ProducerTable"/>.
/// <paramref name="runs"/> is the initial capacity of the list of sequence ranges, kept small because there can be many producers.
/// </summary>
internal sealed class ProducerRecord(ProducerEpoch epoch, TimeSpan seen, int runs = 1)
{
    /// <summary>
    /// How many ranges of sequence numbers are remembered per producer and partition, to detect duplicates. Twice the limit on batches in
    /// flight, because a failover may truncate as many batches as were in flight.
    /// </summary>
    public const int RunsKept = 2 * ProducerLimits.BatchesInFlightMax;

    private const int FixedBytes = 300;
    private const int RunBytes = 16;
    private const int InFlightBytes = 64;

    private readonly List<SequenceRun> _runs = new(runs);
    private readonly List<SequenceRun> _batches = new(1);
    private List<(SequenceNumber First, int Count)>? _inFlight;

    public ProducerEpoch Epoch { get; private set; } = epoch;

    /// <summary>The monotonic time of the producer's last append.</summary>
    public TimeSpan Seen { get; set; } = seen;

    /// <summary>The producer's node in the table's LRU list.</summary>
    public LinkedListNode<ProducerId>? Place { get; set; }

    /// <summary>The next expected sequence number, after all in-flight batches.</summary>
    public SequenceNumber Next { get; set; }

    /// <summary>The latest stored sequence ranges in offset order, at most <see cref="RunsKept"/>.</summary>
    public IReadOnlyList<SequenceRun> Runs => _runs;

    /// <summary>
    /// The latest stored batches in offset order, at most <see cref="RunsKept"/>. A snapshot below format level 4 does not
    /// have them, so <see cref="Runs"/> can cover recent records that are in none of these.
    /// </summary>
    public IReadOnlyList<SequenceRun> Batches => _batches;

    /// <summary>The producer's transaction state, or null if it has no transactions. A new epoch does not clear this state.</summary>
    public ProducerTransactions? Transactions { get; set; }

    /// <summary>True if the producer has in-flight batches.</summary>
    public bool IsUnderWay => _inFlight is { Count: > 0 };

    /// <summary>True if this record has seen the producer's very first batch, so that no earlier segment knows the producer.</summary>
    public bool HasFirstBatch { get; set; }

    /// <summary>True if the producer's last write is a transaction marker.</summary>
    public bool IsFinished =>
        !IsUnderWay && Transactions is { OpenFrom: null, LastMarker: { } marker } && (_runs.Count == 0 || _runs[^1].End <= marker);

    /// <summary>The estimated heap use, including the entries in its table.</summary>
    public int Bytes => FixedBytes + (RunBytes * (_runs.Capacity + _batches.Capacity)) + (_inFlight is null ? 0 : InFlightBytes)
        + (Transactions?.Bytes ?? 0);

    /// <summary>Starts a new epoch and clears the sequence history.</summary>
    public void Begin(ProducerEpoch epoch)
    {
        Epoch = epoch;
        Next = SequenceNumber.First;
        _runs.Clear();
        _batches.Clear();
        _inFlight?.Clear();
    }

    /// <summary>Marks the next batch as in flight.</summary>
    public void Start(SequenceNumber first, int count)
    {
        (_inFlight ??= new List<(SequenceNumber First, int Count)>(1)).Add((first, count));
        Next = first + count;
    }

    /// <summary>True if exactly this batch is in flight.</summary>
    public bool IsBatchInFlight(SequenceNumber first, int count) => _inFlight?.Contains((first, count)) == true;

    /// <summary>Returns the offset of the stored records that a batch repeats, or null if the batch is not a known duplicate.</summary>
    public Offset? Find(SequenceNumber first, int count, DuplicateRule rule)
    {
        for (int index = _runs.Count - 1; index >= 0; index--)
        {
            if (_runs[index].TryFind(first, count, out Offset at))
            {
                return rule == DuplicateRule.StoredRange || MayBeRecentBatch(new SequenceRun(first, count, at)) ? at : null;
            }
        }

        return null;
    }

    /// <summary>Merges in the sequence history of the same producer and partition from another source, such as another replica.</summary>
    public void Merge(ProducerRecord other)
    {
        foreach (SequenceRun run in other._runs)
        {
            Add(other.Epoch, run);
        }

        foreach (SequenceRun batch in other._batches)
        {
            AddBounds(other.Epoch, batch);
        }

        if (other.Epoch > Epoch)
        {
            Begin(other.Epoch);
            Next = other.Next;
        }

        if (other.Transactions is { } transactions)
        {
            (Transactions ??= new()).Merge(transactions);
        }

        Seen = other.Seen > Seen ? other.Seen : Seen;
    }

    /// <summary>Records a stored range of one or more batches. Idempotent. Ignores older epochs.</summary>
    public void Add(ProducerEpoch epoch, SequenceRun run)
    {
        if (epoch < Epoch)
        {
            return;
        }

        if (epoch > Epoch)
        {
            Begin(epoch);
        }

        bool wasInFlight = _inFlight?.Remove((run.First, run.Count)) == true;
        for (int index = _runs.Count - 1; index >= 0 && _runs[index].End >= run.Offset; index--)
        {
            if (_runs[index].TryJoin(run, out SequenceRun joined))
            {
                run = joined;
                _runs.RemoveAt(index);
            }
            else if (_runs[index].Overlaps(run))
            {
                // The old range was lost in a log truncation, and its offsets have been reused.
                _ = _batches.RemoveAll(_runs[index].Overlaps);
                _runs.RemoveAt(index);
            }
        }

        Insert(_runs, run);
        if (!wasInFlight && !IsUnderWay)
        {
            Next = _runs[^1].Next;
        }
    }

    /// <summary>Records that a range, which <see cref="Add"/> has recorded, is one batch. Idempotent. Ignores older epochs.</summary>
    public void AddBounds(ProducerEpoch epoch, SequenceRun batch)
    {
        if (epoch != Epoch)
        {
            return;
        }

        for (int index = _batches.Count - 1; index >= 0 && _batches[index].End > batch.Offset; index--)
        {
            if (_batches[index].Covers(batch))
            {
                return; // A replica whose log starts within a batch has only the rest of it.
            }

            if (_batches[index].Overlaps(batch))
            {
                _batches.RemoveAt(index);
            }
        }

        Insert(_batches, batch);
    }

    /// <summary>
    /// Rolls back a failed batch and all later in-flight batches. If one of them is stored after all, <see cref="Add"/> records it again.
    /// </summary>
    public void Fail(SequenceNumber first, int count)
    {
        int place = _inFlight?.IndexOf((first, count)) ?? -1;
        if (place >= 0)
        {
            _inFlight!.RemoveRange(place, _inFlight.Count - place);
            Next = first;
        }
    }

    /// <summary>Forgets the producer's batches at or after the offset <paramref name="end"/>. No batch may be in flight.</summary>
    public void Cut(Offset end)
    {
        Transactions?.Cut(end);
        while (_batches is [.., var batch] && batch.End > end)
        {
            _batches.RemoveAt(_batches.Count - 1);
        }

        while (_runs.Count > 0 && _runs[^1].End > end)
        {
            SequenceRun last = _runs[^1];
            _runs.RemoveAt(_runs.Count - 1);
            if (last.Offset < end)
            {
                _runs.Add(last with { Count = (int)(end - last.Offset) });
            }

            Next = last.Offset < end ? _runs[^1].Next : last.First;
        }
    }

    /// <summary>Inserts in offset order. The list keeps the latest entries, and never has a larger capacity than it can use.</summary>
    private static void Insert(List<SequenceRun> latest, SequenceRun run)
    {
        int place = latest.Count;
        while (place > 0 && latest[place - 1].Offset > run.Offset)
        {
            place--;
        }

        if (latest.Count == RunsKept)
        {
            if (place-- == 0)
            {
                return;
            }

            latest.RemoveAt(0);
        }
        else if (latest.Count == latest.Capacity)
        {
            latest.Capacity = Math.Clamp(2 * latest.Count, 1, RunsKept);
        }

        latest.Insert(place, run);
    }

    /// <summary>
    /// Whether stored records are one of the last five batches. Records in no known batch get the benefit of the doubt, because rejecting
    /// a true retry would stop its producer.
    /// </summary>
    private bool MayBeRecentBatch(SequenceRun stored) =>
        _batches.TrueForAll(batch => batch == stored || !batch.Overlaps(stored))
        && _batches.Count(batch => batch.Offset > stored.Offset) + (_inFlight?.Count ?? 0) < ProducerLimits.BatchesInFlightMax;
}
