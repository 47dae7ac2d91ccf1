using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>
/// Truncates a partition. Takes effect when the record is written, and is acknowledged after the flush. A crash in between may restore the
/// entries.
/// </summary>
internal sealed class TruncateCommand(PartitionLog log, Offset end, EngineContext context) : JournalCommand<CutResult>
{
    private readonly PartitionIndex _index = log.Index;
    private CutResult _result;

    /// <inheritdoc/>
    public override bool IsBarrier => true;

    /// <inheritdoc/>
    protected override CutResult Outcome => _result;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (_index.IsDeleted)
        {
            return Reject(new TopicDeletedException(log.Topic));
        }

        _result = new CutResult(_index.Next, 0);
        if (end >= _index.Next)
        {
            return true;
        }

        Offset open = log.SegmentList.Open.Base;
        if (end < _index.RecordedStart || end < open)
        {
            return Reject(end < _index.RecordedStart
                ? new CutRefusedException(log.Topic, end, CutRefusal.BelowStart, _index.RecordedStart)
                : new CutRefusedException(log.Topic, end, CutRefusal.SealedSegment, open));
        }

        if (end > _index.RecordedStart && IsBehindHole(out StorageException? fault))
        {
            return Reject(fault ?? new CutRefusedException(log.Topic, end, CutRefusal.Hole, Offset.Max(_index.RecordedStart, open)));
        }

        if (!TryAppend(writer, RecordKind.Cut, _index.Partition, new TruncatedBody(end)))
        {
            return false;
        }

        _result = new CutResult(end, _index.Next - end);
        _index.CutTo(end);
        foreach (Cursor cursor in log.Cursors)
        {
            cursor.CutTo(end);
        }

        return true;
    }

    /// <summary>True if the offset before the new end has no entry or cannot be read.</summary>
    private bool IsBehindHole(out StorageException? fault)
    {
        fault = null;
        var last = new Offset(end.Value - 1);
        PartitionLayout layout = _index.Layout;
        try
        {
            foreach (JournalRun run in layout.Journaled)
            {
                if (last >= run.First && last < run.Next)
                {
                    return run.Holes > 0 && !IsEntry(run, last);
                }
            }

            return layout.FindPacked(last) is { Run.Holes: > 0 } && log.ReadEntry(last, Visibility.Written) is null;
        }
        catch (StorageException unreadable)
        {
            fault = unreadable;
            return true;
        }
    }

    /// <summary>
    /// True if an entry exists at offset <paramref name="at"/>. Reads the journal file directly, because the batch may not be visible to
    /// readers yet.
    /// </summary>
    private static bool IsEntry(JournalRun run, Offset at)
    {
        BatchSlot slot = run.Slots[JournalRun.Find(run.Slots, at)];
        byte[] record = new byte[slot.RecordBytes];
        run.File.Read(slot.Position, record);
        BatchReader entries = new(record.AsSpan(RecordFrame.Bytes));
        while (entries.MoveNext())
        {
            if (entries.Current.Offset == at)
            {
                return true;
            }
        }

        return false;
    }

    /// <inheritdoc/>
    public override void Publish()
    {
        if (IsWritten)
        {
            _index.Publish();
            context.Flusher.Touch(_index);
        }
    }

    /// <inheritdoc/>
    protected override void AfterCommit()
    {
        context.AfterHistoryChanged?.Invoke();
        context.Events.Watched?.Raise(new EngineEvent.Cut(log.Topic, log.Number, end, _result.Removed));
    }
}
