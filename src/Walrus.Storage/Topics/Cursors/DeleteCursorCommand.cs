using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics.Cursors;

/// <summary>Deletes a cursor: its place in the checkpoint and its say in what was consumed go. Always flushed. Its name is free at once.</summary>
internal sealed class DeleteCursorCommand(PartitionLog log, CursorName name, PartitionServices services) : JournalCommand<bool>
{
    private bool _isDeleted;

    /// <summary>What only this cursor held may be trimmed then.</summary>
    public override bool FreesSpace => true;

    /// <inheritdoc/>
    protected override bool Outcome => _isDeleted;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (log.Index.IsDeleted)
        {
            Refusal = new TopicDeletedException(log.Topic);
            return true;
        }

        if (log.FindCursor(name) is not { } cursor)
        {
            return true;
        }

        var body = new CursorDeletedBody(name);
        if (!writer.TryReserve(RecordFrame.Bytes + body.Bytes, JournalReserve.Freeing))
        {
            return false;
        }

        writer.AppendControl(RecordKind.CursorDeleted, log.Id, body);

        // Mark the object before freeing the name: no move of the old cursor may follow once a new cursor has that name.
        cursor.MarkDeleted();
        log.ForgetCursor(name);
        _isDeleted = true;
        return true;
    }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (_isDeleted)
        {
            services.Catalog.ReturnCheckpointRoom(CheckpointSize.OfCursor(name));
            services.AfterTrim();
        }

        base.Complete(reached);
    }
}
