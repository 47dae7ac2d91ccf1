using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics.Cursors;

/// <summary>Durably deletes a cursor. The name can be reused immediately.</summary>
internal sealed class DeleteCursorCommand(PartitionLog log, CursorName name, EngineContext context) : JournalCommand<bool>
{
    /// <summary>Always true, because retention may then delete the entries that only this cursor had not consumed.</summary>
    public override bool FreesSpace => true;

    /// <inheritdoc/>
    protected override bool Outcome => IsWritten;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (log.Index.IsDeleted)
        {
            return Reject(new TopicDeletedException(log.Topic));
        }

        if (log.FindCursor(name) is not { } cursor)
        {
            return true;
        }

        if (TryAppend(writer, RecordKind.CursorDeleted, log.Id, new CursorDeletedBody(name)))
        {
            // Mark the cursor as deleted before freeing its name. Otherwise a position update of the old cursor could be written after a
            // new cursor has taken that name.
            cursor.MarkDeleted();
            log.ForgetCursor(name);
        }

        return IsWritten;
    }

    /// <inheritdoc/>
    protected override void AfterCommit()
    {
        context.Catalog.ReleaseCheckpointSpace(CheckpointSize.OfCursor(name));
        context.AfterHistoryChanged?.Invoke();
    }
}
