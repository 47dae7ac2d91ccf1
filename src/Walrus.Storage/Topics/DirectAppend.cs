using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage.Topics;

/// <summary>
/// The synchronous fast path for appends that need no flush. If the committer is idle, the caller writes to the journal's write buffer
/// itself. Otherwise the append goes through the commit queue.
/// </summary>
/// <remarks>
/// Consecutive single entries for one partition share an open batch, which <see cref="OpenBatchBuffer"/> protects against a process crash.
/// The batch closes when it is full, before any other write or timed flush, and when the partition is read.
/// </remarks>
internal sealed class DirectAppend(
    Committer committer,
    JournalWriter writer,
    Flusher flusher,
    StageDrainer drainer,
    StorageMeter meter,
    AppendTimeRecorder times,
    BatchBuilder builder)
{
    /// <summary>Buffered bytes that trigger a write to the journal file.</summary>
    public const int JournalDrainBytes = 256 * 1024;

    private const int SharedEntryBytesMax = OpenBatchBuffer.JournalOpenBatchBytesMax / 4;

    // The partition of the last batch, the position at which its append began, and whether it is still open.
    private PartitionIndex? _index;
    private int _began;
    private bool _isOpen;
    private Action? _close;

    /// <summary>
    /// Appends entries of at most <paramref name="bytesMax"/> bytes. Returns false, without appending, if the caller must use the queue.
    /// </summary>
    /// <exception cref="StorageException">The write failed, which puts the engine in the failed state.</exception>
    public bool TryAppend(PartitionIndex index, EntryTimestamp now, in AppendedEntries entries, int bytesMax, out AppendResult result)
    {
        result = default;
        if (HasHeaders(entries.Batch) || !committer.TryTakeRole())
        {
            return false;
        }

        try
        {
            OpenBatchBuffer? note = MayShare(index, entries, bytesMax) ? writer.Note : null;
            if (note is null || builder.RecordBytes + bytesMax > OpenBatchBuffer.JournalOpenBatchBytesMax || index.IsTimeDue(now))
            {
                committer.CloseBatch();
            }

            if (!_isOpen)
            {
                int needed = note is null ? RecordFrame.Bytes + BatchHeader.Bytes + bytesMax : OpenBatchBuffer.JournalOpenBatchBytesMax;
                if (!MayWrite(index, needed))
                {
                    return false;
                }

                builder.Reset();
            }

            // Encoding reads the caller's memory, and a custom MemoryManager may throw. Encode before Write, where an exception would put
            // the engine in the failed state.
            BatchBuilder.Mark before = builder.TakeMark();
            entries.AddTo(builder, now);
            result = new AppendResult(index.Next + before.Count, entries.Count, Durability.Kernel);
            Write(index, now, note, before);
            return true;
        }
        finally
        {
            committer.ReturnRole();
        }
    }

    /// <summary>
    /// True if any entry has headers. Reading a header list may run the caller's code, which must not happen under the journal write lock.
    /// </summary>
    private static bool HasHeaders(ReadOnlySpan<NewEntry> entries)
    {
        foreach (ref readonly NewEntry entry in entries)
        {
            if (entry.Headers is not null)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// True if the entry may share a record batch with neighbouring appends. An empty entry may not. It could fit in the journal record's
    /// padding, and recovery could then mistake an earlier version of the batch for the complete one.
    /// </summary>
    private bool MayShare(PartitionIndex index, in AppendedEntries entries, int bytesMax) =>
        ReferenceEquals(index, _index)
        && entries.Batch.IsEmpty
        && bytesMax > BatchBuilder.EntryBytesMax(0)
        && bytesMax <= SharedEntryBytesMax;

    private bool MayWrite(PartitionIndex index, int recordBytes) =>
        !index.IsDeleted && committer.MayWrite && !flusher.IsOverdue && writer.Fits(AppendTimeRecorder.RecordBytes + recordBytes);

    /// <summary>
    /// Saves the entries added since <paramref name="before"/> so that they survive a process crash: in <paramref name="note"/>, the buffer
    /// for a batch that is still being filled, or else as a journal record.
    /// </summary>
    private void Write(PartitionIndex index, EntryTimestamp now, OpenBatchBuffer? note, in BatchBuilder.Mark before)
    {
        try
        {
            if (_isOpen)
            {
                note!.Extend(builder.Record);
                meter.Appended(1, builder.RecordBytes - before.End, isNewBatch: false);
                return;
            }

            (_index, _began) = (index, writer.NextPosition);
            if (index.IsTimeDue(now))
            {
                times.Mark(writer, index, index.Next);
            }

            if (note is null)
            {
                Publish(writer.Append(Finish()));
            }
            else
            {
                Open(note);
            }

            meter.Appended(builder.Count, builder.RecordBytes);
        }
        catch (Exception fault)
        {
            builder.RollBack(before);
            throw committer.Fail(fault);
        }
    }

    /// <summary>
    /// Starts a record batch that later appends can join. Reserves write buffer space now, so that finishing the batch never waits for the
    /// disk.
    /// </summary>
    private void Open(OpenBatchBuffer note)
    {
        writer.EnsureStageSpace(OpenBatchBuffer.PlaceBytes);
        note.Begin(writer.NextPosition);
        note.Extend(Finish());
        _isOpen = true;
        committer.LeaveOpen(_close ??= Close);
        _index!.PublishOpen(committer);
    }

    private void Close()
    {
        _isOpen = false;
        int position = writer.NextPosition;
        try
        {
            _ = writer.Append(Finish());
        }
        finally
        {
            // Publish even if the write failed: the entries are acknowledged and readable from the write buffer.
            Publish(position);
        }
    }

    private Span<byte> Finish() =>
        builder.Finish(_index!.Next, writer.Current.Generation, _index.Partition, writer.FlushedTo, writer.NextChecksumSeed);

    /// <summary>Makes the record at <paramref name="position"/> visible to readers and wakes background workers if needed.</summary>
    private void Publish(int position)
    {
        PartitionIndex index = _index!;
        JournalFile file = writer.Current;
        int bytes = builder.RecordBytes;
        writer.WriteOut();
        index.Add(file, new BatchSlot(index.Next, builder.Count, position, bytes, builder.MaxTimestamp));
        index.Publish();
        flusher.Touch(index);
        flusher.CountBytes(bytes);

        if (file.End > writer.NextWantedFrom && _began <= writer.NextWantedFrom)
        {
            committer.AfterGroup?.Invoke(false);
        }

        if (file.End - file.Written > JournalDrainBytes)
        {
            drainer.RunSoon();
        }
    }
}
