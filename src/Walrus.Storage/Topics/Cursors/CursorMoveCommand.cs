using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics.Cursors;

/// <summary>A queued cursor update. Concurrent moves are coalesced into one record and complete together.</summary>
internal sealed class CursorMoveCommand(Cursor cursor, AppendRequest.Pool requests, bool flushesEach) : StagedWork
{
    private readonly List<AppendRequest> _requests = [];
    private bool _isWritten;

    /// <summary>The position to persist. Set under the cursor's lock.</summary>
    public Offset Target { get; set; }

    /// <summary>True for an explicit seek, false for a read. Set under the cursor's lock.</summary>
    public bool IsSeek { get; set; }

    /// <inheritdoc/>
    public override bool NeedsFlush => flushesEach;

    /// <inheritdoc/>
    public override int Waiters => _requests.Count;

    /// <summary>Adds a waiter. Requires the cursor's lock.</summary>
    public ValueTask<AppendResult> Join()
    {
        AppendRequest request = requests.Rent(0, 0);
        _requests.Add(request);
        return request.Task;
    }

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (cursor.Deletion is not null)
        {
            cursor.CloseMove(this);
            return true;
        }

        // If the journal is full, later cursor moves can still join this update while it waits, and they share its outcome.
        if (!writer.TryReserve(RecordFrame.Bytes + new CursorMovedBody(cursor.Name, Target).Bytes))
        {
            return false;
        }

        // Stop further changes to Target before checking it. Until then, a reader that raced with a truncation can set it past the log end.
        cursor.CloseMove(this);
        if (Target > cursor.LogEnd)
        {
            // The target offset was truncated before this update was queued.
            Target = cursor.LogEnd;
            cursor.CutTo(cursor.LogEnd);
        }

        var body = new CursorMovedBody(cursor.Name, Target);
        writer.AppendControl(RecordKind.CursorMoved, cursor.Partition, body);
        cursor.Recorded = Target;
        _isWritten = true;
        return true;
    }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (!_isWritten)
        {
            Fail(cursor.Deletion ?? new TopicDeletedException(cursor.Topic));
            return;
        }

        cursor.ConfirmMove(this);
        foreach (AppendRequest request in _requests)
        {
            request.SetResult(Target, reached);
        }
    }

    /// <inheritdoc/>
    public override void Fail(StorageException cause)
    {
        cursor.AbandonMove(this);
        foreach (AppendRequest request in _requests)
        {
            request.SetException(cause);
        }
    }
}
