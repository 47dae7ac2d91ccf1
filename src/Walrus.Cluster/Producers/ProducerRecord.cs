namespace Walrus.Cluster.Producers;

/// <summary>
/// One idempotent producer's epoch and recent sequence numbers in a partition. Modified only by its <see cref="ProducerTable"/>.
/// <paramref name="runs"/> is the initial capacity of the list of sequence ranges, kept small because there can be many producers.
/// </summary>
internal sealed class ProducerRecord(ProducerEpoch epoch, TimeSpan seen, int runs = 1)
{
    private readonly List<SequenceRun> _runs = new(runs);
    private List<(SequenceNumber First, int Count)>? _inFlight;

    public ProducerEpoch Epoch { get; private set; } = epoch;

    /// <summary>The monotonic time of the producer's last append.</summary>
    public TimeSpan Seen { get; set; } = seen;

    /// <summary>The producer's node in the table's LRU list.</summary>
    public LinkedListNode<ProducerId>? Place { get; set; }

    /// <summary>The next expected sequence number, after all in-flight batches.</summary>
    public SequenceNumber Next { get; set; }

    /// <summary>The latest stored sequence ranges in offset order, at most <see cref="Limits.ProducerRunsKept"/>.</summary>
    public IReadOnlyList<SequenceRun> Runs => _runs;

    /// <summary>The producer's transaction state, or null if it has no transactions. A new epoch does not clear this state.</summary>
    public ProducerTransactions? Transactions { get; set; }

    /// <summary>True if the producer has in-flight batches.</summary>
    public bool IsUnderWay => _inFlight is { Count: > 0 };

    /// <summary>Starts a new epoch and clears the sequence history.</summary>
    public void Begin(ProducerEpoch epoch)
    {
        Epoch = epoch;
        Next = SequenceNumber.First;
        _runs.Clear();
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

    /// <summary>Returns the offset of a stored batch, or null if it is unknown.</summary>
    public Offset? Find(SequenceNumber first, int count)
    {
        for (int index = _runs.Count - 1; index >= 0; index--)
        {
            if (_runs[index].TryFind(first, count, out Offset at))
            {
                return at;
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

    /// <summary>Records a stored batch. Idempotent. Ignores batches of older epochs.</summary>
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
                _runs.RemoveAt(index); // The old range was lost in a log truncation, and its offsets have been reused.
            }
        }

        int place = _runs.Count;
        while (place > 0 && _runs[place - 1].Offset > run.Offset)
        {
            place--;
        }

        _runs.Insert(place, run);
        if (_runs.Count > Limits.ProducerRunsKept)
        {
            _runs.RemoveAt(0);
        }

        if (!wasInFlight && !IsUnderWay)
        {
            Next = _runs[^1].Next;
        }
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
}
