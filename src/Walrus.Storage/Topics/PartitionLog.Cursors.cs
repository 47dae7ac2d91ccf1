using System.Collections.Concurrent;
using Walrus.Storage.Topics;
using Walrus.Storage.Topics.Cursors;

namespace Walrus.Storage;

/// <content>The partition's cursors.</content>
public sealed partial class PartitionLog
{
    private readonly ConcurrentDictionary<CursorName, Cursor> _cursors = new();

    /// <summary>The names of the cursors, unordered: those requested since the store was opened, and those that moved before.</summary>
    public IReadOnlyCollection<CursorName> CursorNames => [.. _cursors.Keys];

    internal IEnumerable<Cursor> Cursors => _cursors.Values;

    /// <summary>
    /// Gets or creates a cursor. A new cursor begins at <see cref="Start"/>. Returns the same instance until the cursor is deleted.
    /// </summary>
    /// <exception cref="ArgumentException">The name is not plain (<see cref="CursorName.IsPlain"/>).</exception>
    /// <exception cref="TooManyTopicsException">The cursor count or checkpoint size limit is reached.</exception>
    public Cursor GetCursor(CursorName name)
    {
        ThrowIfDeleted();
        if (_cursors.TryGetValue(name, out Cursor? known))
        {
            return known;
        }

        if (!name.IsPlain)
        {
            throw new ArgumentException(
                $"'{name}' is not a valid cursor name for an engine: 1 to {Limits.NameCharsMax} of [a-zA-Z0-9._-], not '.' or '..'.",
                nameof(name));
        }

        if (_cursors.Count >= Limits.PartitionCursorsMax || !_context.Catalog.TryReserveCheckpointSpace(CheckpointSize.OfCursor(name)))
        {
            throw new TooManyTopicsException(Topic);
        }

        Cursor made = new(this, name, Start, _context.CursorVisibility, _context.Consistency);
        Cursor kept = _cursors.GetOrAdd(name, made);
        if (!ReferenceEquals(kept, made))
        {
            _context.Catalog.ReleaseCheckpointSpace(CheckpointSize.OfCursor(name)); // Another caller was faster.
        }

        return kept;
    }

    /// <summary>
    /// Deletes the cursor of that name, durably, regardless of the fsync schedule. False when there is none. It no longer holds back
    /// retention (<see cref="RetentionPolicy.DropsConsumed"/>); readers that still hold it get <see cref="CursorDeletedException"/>; the
    /// name may be used again and begins at <see cref="Start"/>. Cancelling stops only the wait.
    /// </summary>
    /// <exception cref="StorageException">The topic was deleted, the engine has failed or is closed, or the disk is full.</exception>
    public ValueTask<bool> DeleteCursorAsync(CursorName name, CancellationToken cancellationToken = default) =>
        RunAsync(new DeleteCursorCommand(this, name, _context), cancellationToken);

    /// <summary>The synchronous version of <see cref="DeleteCursorAsync"/>.</summary>
    /// <exception cref="StorageException">The topic was deleted, the engine has failed or is closed, or the disk is full.</exception>
    public bool DeleteCursor(CursorName name) => Run(new DeleteCursorCommand(this, name, _context));

    internal Cursor? FindCursor(CursorName name) => _cursors.GetValueOrDefault(name);

    /// <summary>Called after the cursor's delete record is written.</summary>
    internal void ForgetCursor(CursorName name) => _ = _cursors.TryRemove(name, out _);

    /// <summary>Puts back a cursor that recovery found.</summary>
    internal void RestoreCursor(CursorName name, Offset position) =>
        _cursors[name] = new Cursor(this, name, position, _context.CursorVisibility, _context.Consistency);
}
