using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>A partition's record accumulator. Encodes concurrent appends into shared batches, in lock acquisition order.</summary>
internal sealed class Staging(PartitionLog log, EngineContext context)
{
    /// <summary>Maximum size of a record batch that the storage engine builds by combining separate appends.</summary>
    public const int CoalescedBatchBytesMax = 256 * 1024;

    private readonly Lock _gate = new();
    private StagedBatch? _open;

    /// <summary>Appends one entry. <paramref name="blocks"/> is true if the caller waits for the result on its own thread.</summary>
    /// <exception cref="EntryTooLargeException">The entry is too large. Nothing was queued.</exception>
    public ValueTask<AppendResult> Append(ReadOnlySpan<byte> value, bool blocks) =>
        Append(
            new AppendedEntries { Value = value },
            CheckSize(BatchBuilder.EntryBytesMax(value.Length), "The entry"),
            producer: null,
            blocks);

    /// <summary>Appends one entry with a key.</summary>
    /// <exception cref="EntryTooLargeException">The entry is too large. Nothing was queued.</exception>
    public ValueTask<AppendResult> Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool blocks) => Append(
        new AppendedEntries { HasKey = true, Key = key, Value = value },
        CheckSize(BatchBuilder.EntryBytesMax((long)key.Length + value.Length), "The entry"),
        producer: null,
        blocks);

    /// <summary>Appends entries atomically in one batch. Queues nothing if an entry is invalid or a limit is exceeded.</summary>
    public ValueTask<AppendResult> Append(ReadOnlySpan<NewEntry> batch, ProducerStamp? producer, bool blocks)
    {
        if (batch.IsEmpty)
        {
            throw new ArgumentException("A batch must contain at least one entry.", nameof(batch));
        }

        if (batch.Length > BatchLimits.EntriesMax)
        {
            throw new EntryTooLargeException("The batch's entry count", batch.Length, BatchLimits.EntriesMax);
        }

        long total = 0;
        foreach (ref readonly NewEntry entry in batch)
        {
            total += BatchBuilder.EntryBytesMax(entry);
        }

        return Append(new AppendedEntries { Batch = batch }, CheckSize(total, "The batch"), producer, blocks);
    }

    /// <summary>Stops further appends from joining <paramref name="batch"/>, because it is about to be written to the journal.</summary>
    public void Close(StagedBatch batch)
    {
        lock (_gate)
        {
            if (ReferenceEquals(_open, batch))
            {
                _open = null;
            }
        }
    }

    /// <summary>Records append latency, unless <paramref name="started"/> is 0.</summary>
    public void Measured(long started)
    {
        if (started != 0)
        {
            context.Meter.Acknowledged(context.Time.GetElapsedTime(started));
        }
    }

    private long StartMeasuring() => context.Meter.WantsDurations ? context.Time.GetTimestamp() : 0;

    /// <summary>Writes the entries to the journal on the calling thread if possible. Otherwise adds them to the commit queue.</summary>
    private ValueTask<AppendResult> Append(in AppendedEntries entries, int bytes, ProducerStamp? producer, bool blocks)
    {
        long started = StartMeasuring();
        if (blocks && context.Committer.IsJournalNearlyFull)
        {
            context.Budget.WaitForRing();
        }

        if (producer is null && context.Direct is { } direct && direct.TryAppend(log.Index, Now(), entries, bytes, out AppendResult result))
        {
            Measured(started);
            return new ValueTask<AppendResult>(result);
        }

        return Queue(entries, bytes, producer, blocks);
    }

    /// <summary>
    /// Encodes the entries into a batch in the commit queue. <paramref name="bytes"/> is an upper bound for their encoded size.
    /// </summary>
    private ValueTask<AppendResult> Queue(in AppendedEntries entries, int bytes, ProducerStamp? producer, bool blocks)
    {
        context.Budget.Take(bytes);
        bool isNew = false;
        try
        {
            lock (_gate)
            {
                StagedBatch batch = OpenFor(bytes, entries.Count, producer, out isNew);
                BatchBuilder.Mark before = batch.Builder.TakeMark();
                try
                {
                    batch.Builder.MakeRoom(bytes);
                    entries.AddTo(batch.Builder, Now());
                    return batch.Join(entries.Count, bytes).Task;
                }
                catch
                {
                    // The append is atomic, so discard the entries encoded before the failure.
                    batch.Builder.RollBack(before);
                    context.Budget.Return(bytes);
                    context.Budget.SignalRoom();
                    throw;
                }
                finally
                {
                    // Queue inside the lock to preserve the partition's batch order.
                    if (isNew)
                    {
                        context.Committer.Add(batch);
                    }
                }
            }
        }
        finally
        {
            // The caller that opened the batch wakes the committer, even if its own entry was rejected.
            if (isNew)
            {
                context.Committer.Kick(mayRunHere: blocks || context.WritesAtOnce);
            }
        }
    }

    private EntryTimestamp Now() => EntryTimestamp.From(context.Time.GetUtcNow());

    /// <summary>Returns <paramref name="bytes"/> if a batch can hold that many, and throws otherwise.</summary>
    private int CheckSize(long bytes, string what)
    {
        long max = Math.Min(BatchLimits.BytesMax, context.Writer.RecordBytesMax) - RecordFrame.Bytes - BatchHeader.Bytes;
        return bytes <= max ? (int)bytes : throw new EntryTooLargeException($"{what}'s size in bytes", bytes, max);
    }

    /// <summary>Returns the open batch if the entries can join it. Otherwise opens a new batch, which the caller must queue.</summary>
    private StagedBatch OpenFor(int bytes, int entries, ProducerStamp? producer, out bool isNew)
    {
        int max = Math.Min(CoalescedBatchBytesMax, context.Writer.RecordBytesMax);
        int barriers = context.Committer.Barriers;
        isNew = _open is null
            || _open.Barriers != barriers
            || _open.Builder.RecordBytes + bytes > max
            || _open.Builder.Count + entries > BatchLimits.EntriesMax
            || !_open.Builder.MayJoin(producer);
        if (isNew)
        {
            _open = context.FreeBatches.Take() ?? new StagedBatch(context);
            _open.Open(log, barriers, StartMeasuring());
            _open.Builder.Producer = producer;
        }

        return _open!;
    }
}
