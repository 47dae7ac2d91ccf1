using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>
/// Where the appends of one partition are encoded while they wait for the committer. Appends that come together share a batch; the order
/// of appends is the order in which callers get the gate.
/// </summary>
internal sealed class Staging(PartitionLog log, EngineContext context)
{
    private readonly Lock _gate = new();
    private StagedBatch? _open;

    /// <summary>Encodes one entry. <paramref name="blocks"/> says that the caller waits for the result on its own thread.</summary>
    /// <exception cref="EntryTooLargeException">Nothing was staged.</exception>
    public ValueTask<AppendResult> Append(ReadOnlySpan<byte> value, bool blocks) =>
        Append(new AppendedEntries { Value = value }, CheckSize(BatchBuilder.EntryBytesMax(value.Length), "The entry"), producer: null, blocks);

    /// <summary>Encodes one entry with a key.</summary>
    /// <exception cref="EntryTooLargeException">Nothing was staged.</exception>
    public ValueTask<AppendResult> Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool blocks) => Append(
        new AppendedEntries { HasKey = true, Key = key, Value = value }, CheckSize(BatchBuilder.EntryBytesMax((long)key.Length + value.Length), "The entry"), producer: null, blocks);

    /// <summary>
    /// Encodes entries that land as one: all in the same batch. Those of a <paramref name="producer"/> share it only with what the same one numbered directly
    /// before. Nothing is staged when it throws.
    /// </summary>
    /// <exception cref="EntryTooLargeException">They are too many, too large, or one has too many headers.</exception>
    /// <exception cref="ArgumentException">There is no entry, or a header has no name, or one that is no text.</exception>
    public ValueTask<AppendResult> Append(ReadOnlySpan<NewEntry> batch, ProducerStamp? producer, bool blocks)
    {
        if (batch.IsEmpty)
        {
            throw new ArgumentException("A batch has at least one entry.", nameof(batch));
        }

        if (batch.Length > Limits.BatchEntriesMax)
        {
            throw new EntryTooLargeException("The batch's entry count", batch.Length, Limits.BatchEntriesMax);
        }

        long total = 0;
        foreach (ref readonly NewEntry entry in batch)
        {
            total += BatchBuilder.EntryBytesMax(entry);
        }

        return Append(new AppendedEntries { Batch = batch }, CheckSize(total, "The batch"), producer, blocks);
    }

    /// <summary>The committer takes <paramref name="batch"/>: no more appends join it.</summary>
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

    /// <summary>An append that began at <paramref name="started"/> is acknowledged; 0 says that durations are not measured.</summary>
    public void Measured(long started)
    {
        if (started != 0)
        {
            context.Meter.Acknowledged(context.Time.GetElapsedTime(started));
        }
    }

    private long StartMeasuring() => context.Meter.WantsDurations ? context.Time.GetTimestamp() : 0;

    /// <summary>Writes the entries at once where that is possible, else queues them.</summary>
    private ValueTask<AppendResult> Append(in AppendedEntries entries, int bytes, ProducerStamp? producer, bool blocks)
    {
        long started = StartMeasuring();
        if (blocks && context.Committer.IsRingShort)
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

    /// <summary>Encodes the entries, of at most <paramref name="bytes"/>, into a batch that waits for the committer.</summary>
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
                    // All or nothing: what was encoded before the entry that was refused must not land.
                    batch.Builder.RollBack(before);
                    context.Budget.Return(bytes);
                    context.Budget.SignalRoom();
                    throw;
                }
                finally
                {
                    // Within the gate: a later batch of this partition must not overtake this one on the way to the committer.
                    if (isNew)
                    {
                        context.Committer.Add(batch);
                    }
                }
            }
        }
        finally
        {
            // The caller that opened a batch kicks the committer, also for appends that join it, and also when its own entry was refused.
            if (isNew)
            {
                context.Committer.Kick(mayRunHere: blocks || context.WritesAtOnce);
            }
        }
    }

    private EntryTimestamp Now() => EntryTimestamp.From(context.Time.GetUtcNow());

    /// <summary>Returns <paramref name="bytes"/> when a batch can hold that many.</summary>
    private int CheckSize(long bytes, string what)
    {
        long max = Math.Min(Limits.BatchBytesMax, context.Writer.RecordBytesMax) - RecordFrame.Bytes - BatchHeader.Bytes;
        return bytes <= max ? (int)bytes : throw new EntryTooLargeException($"{what}'s size in bytes", bytes, max);
    }

    /// <summary>The batch that takes the entries: the open one while it has room, else a new one, which the caller hands to the committer.</summary>
    private StagedBatch OpenFor(int bytes, int entries, ProducerStamp? producer, out bool isNew)
    {
        int max = Math.Min(Limits.CoalescedBatchBytesMax, context.Writer.RecordBytesMax);
        int barriers = context.Committer.Barriers;
        isNew = _open is null || _open.Barriers != barriers || _open.Builder.RecordBytes + bytes > max || _open.Builder.Count + entries > Limits.BatchEntriesMax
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
