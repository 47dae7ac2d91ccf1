using Walrus.Storage.Topics.Cursors;

namespace Walrus.Storage;

/// <content>
/// Delivers entries to readers. At-most-once mode persists the cursor's position before delivery, and at-least-once mode after it.
/// </content>
#pragma warning disable CA1001 // The semaphore's wait handle is never used, so it needs no disposal.
public sealed partial class Cursor
#pragma warning restore CA1001
{
    /// <summary>Serializes at-least-once readers, which may have to wait until the cursor's position is persisted.</summary>
    private readonly SemaphoreSlim _turn = new(1, 1);

    private ValueTask<T?> TakeAsync<TRead, T>(TRead read, CancellationToken cancellationToken)
        where TRead : struct, ICursorRead<T>
        where T : class
    {
        ThrowIfDeleted();
        if (!_consistency.IsStrict)
        {
            return TakeInTurnAsync<TRead, T>(read, cancellationToken);
        }

        if (Claim<TRead, T>(read, out ValueTask<AppendResult> move, out _) is not { } claimed)
        {
            return default;
        }

        _log.Kick();
        return Finish(read, claimed, move, cancellationToken);

        static async ValueTask<T?> Finish(TRead read, T claimed, ValueTask<AppendResult> move, CancellationToken cancellationToken)
        {
            try
            {
                _ = await PartitionLog.Cancellable(move, cancellationToken);
                return claimed;
            }
            catch
            {
                read.Abandon(claimed);
                throw;
            }
        }
    }

    private T? Take<TRead, T>(TRead read)
        where TRead : struct, ICursorRead<T>
        where T : class
    {
        ThrowIfDeleted();
        BeginRead(loop: null, CancellationToken.None);
        if (!_consistency.IsStrict)
        {
            return TakeInTurn<TRead, T>(read);
        }

        if (Claim<TRead, T>(read, out ValueTask<AppendResult> move, out _) is not { } claimed)
        {
            return null;
        }

        try
        {
            _log.Kick(mayRunHere: true);
            _ = SyncWait.For(move);
            return claimed;
        }
        catch
        {
            read.Abandon(claimed);
            throw;
        }
    }

    /// <summary>
    /// Performs an at-least-once read. If the cursor is too far ahead of its persisted position, first waits until a newer position is
    /// persisted.
    /// </summary>
    private async ValueTask<T?> TakeInTurnAsync<TRead, T>(TRead read, CancellationToken cancellationToken)
        where TRead : struct, ICursorRead<T>
        where T : class
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            while (true)
            {
                T? taken = Claim<TRead, T>(read, out ValueTask<AppendResult> move, out bool mustWait);
                if (!mustWait)
                {
                    return taken;
                }

                _ = await PartitionLog.Cancellable(move, cancellationToken);
            }
        }
        finally
        {
            _ = _turn.Release();
        }
    }

    private T? TakeInTurn<TRead, T>(TRead read)
        where TRead : struct, ICursorRead<T>
        where T : class
    {
        _turn.Wait();
        try
        {
            while (true)
            {
                T? taken = Claim<TRead, T>(read, out ValueTask<AppendResult> move, out bool mustWait);
                if (!mustWait)
                {
                    return taken;
                }

                _ = SyncWait.For(move);
            }
        }
        finally
        {
            _ = _turn.Release();
        }
    }

    /// <summary>
    /// Reads entries and advances the cursor. Returns null if there are no entries, or if <paramref name="mustWait"/> is set.
    /// </summary>
    /// <param name="read">The read strategy.</param>
    /// <param name="move">The position write to await, in at-most-once mode or if <paramref name="mustWait"/> is set.</param>
    /// <param name="mustWait">True if an at-least-once reader must wait until the position is persisted, and then retry.</param>
    private T? Claim<TRead, T>(TRead read, out ValueTask<AppendResult> move, out bool mustWait)
        where TRead : struct, ICursorRead<T>
        where T : class
    {
        lock (_readGate)
        {
            while (true)
            {
                (Offset at, Offset until, long cuts) = Allowance();
                mustWait = until == at && at < _log.VisibleEnd(_visibility);
                move = default;
                if (mustWait && !TryRecordProcessed(cuts, out move))
                {
                    continue;
                }

                if (until == at)
                {
                    return null;
                }

                if (read.Read(at, until) is { } found)
                {
                    if (TryPass(read, (at, cuts), found, out move))
                    {
                        return found;
                    }
                }
                else if (Position == at)
                {
                    return null;
                }
            }
        }
    }

    /// <summary>Returns the cursor's position, the offset up to which it may read now, and the number of log truncations so far.</summary>
    private (Offset At, Offset Until, long Cuts) Allowance()
    {
        lock (_gate)
        {
            Offset at = At;
            if (_consistency.IsStrict)
            {
                return (at, Furthest, _cuts);
            }

            return (at, CursorCheckpointPolicy.Until(at, Processed(at), _confirmed, _consistency.PersistEvery), _cuts);
        }
    }

    /// <summary>
    /// Queues a journal write that persists the end of the processed entries. Returns false if the log was truncated concurrently.
    /// </summary>
    private bool TryRecordProcessed(long cuts, out ValueTask<AppendResult> move)
    {
        _log.ThrowIfNotWritable();
        lock (_gate)
        {
            move = default;
            if (_cuts != cuts)
            {
                return false;
            }

            move = StageAndWait(Processed(At), isSeek: false);
        }

        _log.Kick();
        return true;
    }

    /// <summary>
    /// Advances the cursor past the entries just read, or returns false after a concurrent seek or log truncation. In at-most-once mode,
    /// the caller must wake the commit thread and await <paramref name="move"/>, the write of the new position. In at-least-once mode, the
    /// position is written only at intervals.
    /// </summary>
    private bool TryPass<TRead, T>(TRead read, (Offset At, long Cuts) place, T found, out ValueTask<AppendResult> move)
        where TRead : struct, ICursorRead<T>
        where T : class
    {
        bool isTaken = false;
        move = default;
        try
        {
            _log.ThrowIfNotWritable();
            lock (_gate)
            {
                isTaken = At == place.At && _cuts == place.Cuts;
                if (!isTaken)
                {
                    return false;
                }

                _position = read.Next(found);
                if (_consistency.IsStrict)
                {
                    move = StageAndWait(_position, isSeek: false);
                    return true;
                }

                _requested = place.At;
                read.Loop?.InFlight = place.At;
                Offset processed = Processed(place.At);
                if (!CursorCheckpointPolicy.IsMoveDue(processed, _staged, _consistency.PersistEvery))
                {
                    return true;
                }

                Stage(processed);
            }

            _log.Kick();
            return true;
        }
        finally
        {
            if (!isTaken)
            {
                read.Abandon(found);
            }
        }
    }
}
