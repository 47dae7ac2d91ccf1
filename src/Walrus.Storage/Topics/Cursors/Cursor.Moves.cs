using Walrus.Storage.Topics.Cursors;

namespace Walrus.Storage;

/// <content>Position tracking and persistence.</content>
public sealed partial class Cursor
{
    private static readonly Offset Furthest = new(long.MaxValue);

    /// <summary>
    /// Serializes reads. Separate from <see cref="_gate"/>, which the committer takes, so that appends never wait for a disk read.
    /// </summary>
    private readonly Lock _readGate = new();
    private readonly Lock _gate = new();

    private CursorMoveCommand? _openMove;
    private Offset _position;

    /// <summary>The last position queued for writing.</summary>
    private Offset _staged;

    /// <summary>The last committed position, at which the cursor would resume after a crash.</summary>
    private Offset _confirmed;

    /// <summary>The last position written to the journal. Requires the journal write lock.</summary>
    internal Offset Recorded { get; set; }

    /// <summary>
    /// The number of log truncations so far, used to discard reads that raced with a truncation. Guarded by <see cref="_gate"/>.
    /// </summary>
    private long _cuts;

    /// <summary>The cursor's position, or the log start offset if that is higher. The caller must hold <see cref="_gate"/>.</summary>
    private Offset At => Offset.Max(_position, _log.Start);

    /// <summary>Queues the end of the processed entries at shutdown. The caller must wake the committer.</summary>
    internal void RecordPosition()
    {
        lock (_gate)
        {
            Offset processed = Processed(Offset.Min(_requested, _position));
            if (!_consistency.IsStrict && processed > Offset.Max(_staged, _log.Start))
            {
                Stage(processed);
            }
        }
    }

    /// <summary>
    /// Rewinds the cursor's current, queued and persisted positions to at most <paramref name="end"/> after the log was truncated. The
    /// rewind needs no journal record, because recovery repeats it when it replays the truncation. Requires the journal write lock.
    /// </summary>
    internal void CutTo(Offset end)
    {
        lock (_gate)
        {
            _cuts++;
            ForgetInFlight(end);
            _position = Offset.Min(_position, end);
            _staged = Offset.Min(_staged, end);
            _confirmed = Offset.Min(_confirmed, end);
            Recorded = Offset.Min(Recorded, end);
            if (_openMove is { } move)
            {
                move.Target = Offset.Min(move.Target, end);
            }
        }
    }

    /// <summary>Closes a queued position update, so that later cursor moves create a new update instead of changing this one.</summary>
    internal void CloseMove(CursorMoveCommand move)
    {
        lock (_gate)
        {
            if (ReferenceEquals(_openMove, move))
            {
                _openMove = null;
            }
        }
    }

    /// <summary>
    /// Notes that a cursor position update has been committed to the journal, so the cursor would resume there after a crash.
    /// </summary>
    internal void ConfirmMove(CursorMoveCommand move)
    {
        lock (_gate)
        {
            // A later truncation may have lowered the position.
            _confirmed = Offset.Min(move.Target, Recorded);
        }
    }

    /// <summary>
    /// Returns the cursor to its last written position after a position update failed. In at-least-once mode only a seek is undone, because
    /// entries that were read have already been delivered.
    /// </summary>
    internal void AbandonMove(CursorMoveCommand move)
    {
        lock (_gate)
        {
            CloseMove(move);
            _staged = Recorded;
            if (_consistency.IsStrict || move.IsSeek)
            {
                _position = Recorded;
            }
        }
    }

    /// <summary>
    /// Queues a journal write of the cursor's position that no caller waits for. The caller must hold <see cref="_gate"/>.
    /// </summary>
    private void Stage(Offset to)
    {
        if (OpenMove(to, out CursorMoveCommand move))
        {
            _log.Add(move);
        }
    }

    /// <summary>
    /// Queues a journal write of the cursor's position, and returns a task that completes with that write. The caller must hold
    /// <see cref="_gate"/>.
    /// </summary>
    private ValueTask<AppendResult> StageAndWait(Offset to, bool isSeek)
    {
        bool isNew = OpenMove(to, out CursorMoveCommand move);
        move.IsSeek |= isSeek;

        // Register the waiter before calling Add, because Add fails the update immediately if the engine is closed.
        ValueTask<AppendResult> task = move.Join();
        if (isNew)
        {
            _log.Add(move);
        }

        return task;
    }

    /// <summary>
    /// Sets the target offset of the cursor's pending position update, creating the update if needed. Returns true if it is new and the
    /// caller must queue it.
    /// </summary>
    private bool OpenMove(Offset to, out CursorMoveCommand move)
    {
        bool isNew = _openMove is null;
        move = _openMove ??= _log.NewCursorMove(this);
        move.Target = to;
        _staged = to;
        return isNew;
    }
}
