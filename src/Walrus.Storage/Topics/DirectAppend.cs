using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage.Topics;

/// <summary>
/// Appends that complete synchronously: where the schedule does not flush each, a caller that finds the committer's role free and nothing queued writes its
/// batch into the journal's stage itself and is done. No queue, no request. Everything out of the ordinary (a full file, a bound reached, a deleted topic, a
/// closed engine) is left to the queue, which deals with it.
/// </summary>
/// <remarks>
/// Single entries that come to one partition in a row share a batch (decision 0023). It stays open between the calls, and its <see cref="OpenBatchNote"/> keeps
/// the entries. It is closed when it is full, when anything else is to be written or flushed by the clock, and when a reader looks at the partition.
/// </remarks>
internal sealed class DirectAppend(
    Committer committer, JournalWriter writer, Flusher flusher, StageDrainer drainer, StorageMeter meter, TimeMarks times, BatchBuilder builder)
{
    private const int SharedEntryBytesMax = Limits.JournalOpenBatchBytesMax / 4;

    // The partition of the last batch, the position at which its append began, and whether it is still open.
    private PartitionIndex? _index;
    private int _began;
    private bool _isOpen;
    private Action? _close;

    /// <summary>Appends entries of at most <paramref name="bytesMax"/>. False when they have to queue: nothing was done.</summary>
    /// <exception cref="StorageException">The write failed, and with it the engine.</exception>
    public bool TryAppend(PartitionIndex index, EntryTimestamp now, in AppendedEntries entries, int bytesMax, out AppendResult result)
    {
        result = default;
        if (HasHeaders(entries.Batch) || !committer.TryTakeRole())
        {
            return false;
        }

        try
        {
            OpenBatchNote? note = MayShare(index, entries, bytesMax) ? writer.Note : null;
            if (note is null || builder.RecordBytes + bytesMax > Limits.JournalOpenBatchBytesMax || index.IsTimeDue(now))
            {
                committer.CloseBatch();
            }

            if (!_isOpen)
            {
                if (!MayWrite(index, note is null ? RecordFrame.Bytes + BatchHeader.Bytes + bytesMax : Limits.JournalOpenBatchBytesMax))
                {
                    return false;
                }

                builder.Reset();
            }

            // The caller's memory may throw (a memory manager of its own): that is no failure of the engine.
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

    /// <summary>Headers are the caller's own list type, whose code is not to run under the role.</summary>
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
    /// An empty entry shares no batch, because it could fit into the padding: after a power cut an older note must not give a record that ends where the
    /// whole one does, or recovery would go on behind it without the entry.
    /// </summary>
    private bool MayShare(PartitionIndex index, in AppendedEntries entries, int bytesMax) =>
        ReferenceEquals(index, _index) && entries.Batch.IsEmpty && bytesMax > BatchBuilder.EntryBytesMax(0) && bytesMax <= SharedEntryBytesMax;

    private bool MayWrite(PartitionIndex index, int recordBytes) =>
        !index.IsDeleted && committer.MayWrite && !flusher.IsOverdue && writer.Fits(TimeMarks.RecordBytes + recordBytes);

    /// <summary>Makes what the builder has got since <paramref name="before"/> safe against a kill: in <paramref name="note"/>, or else as a record.</summary>
    private void Write(PartitionIndex index, EntryTimestamp now, OpenBatchNote? note, in BatchBuilder.Mark before)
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

    /// <summary>Takes the stage's room now, so that closing the batch never waits for the disk.</summary>
    private void Open(OpenBatchNote note)
    {
        writer.MakeStageRoom(OpenBatchNote.PlaceBytes);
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
            // The entries were acknowledged, and the stage's memory has the record whatever became of its file.
            Publish(position);
        }
    }

    private Span<byte> Finish() => builder.Finish(_index!.Next, writer.Current.Generation, _index.Partition, writer.FlushedTo, writer.SaltHere);

    /// <summary>The builder's record stands at <paramref name="position"/>: readers may see it, and the journal's workers are woken when something is due.</summary>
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

        if (file.End - file.Written > Limits.JournalDrainBytes)
        {
            drainer.RunSoon();
        }
    }
}
