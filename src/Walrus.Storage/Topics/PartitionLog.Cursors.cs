using System.Collections.Concurrent;
using Walrus.Storage.Topics;
using Walrus.Storage.Topics.Cursors;

namespace Walrus.Storage;

/// <content>The partition's cursors.</content>
public sealed partial class PartitionLog
{
    /// <summary>Maximum cursors per partition.</summary>
    internal const int CursorsMax = 1_000;

    /// <summary>Null until the first cursor exists. An empty table takes 500 bytes, and a node's replicas have no cursors.</summary>
    private ConcurrentDictionary<CursorName, Cursor>? _cursors;

    /// <summary>
    /// The names of the partition's cursors (stored consumer positions), unordered. Includes those recovered from disk and those created
    /// since the store was opened. A cursor that never moved may be missing after reopening.
    /// </summary>
    public IReadOnlyCollection<CursorName> CursorNames => [.. Volatile.Read(ref _cursors)?.Keys ?? []];

    internal IEnumerable<Cursor> Cursors => Volatile.Read(ref _cursors)?.Values ?? [];

    private ConcurrentDictionary<CursorName, Cursor> CursorTable => LazyInitializer.EnsureInitialized(ref _cursors, static () => new());

    /// <summary>
    /// Gets or creates a cursor (a named, stored consumer position). A new cursor begins at the log start offset. Returns the same instance
    /// until the cursor is deleted.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// The name is not 1 to 249 characters of <c>[a-zA-Z0-9._-]</c>, or is <c>.</c> or <c>..</c>.
    /// </exception>
    /// <exception cref="TooManyTopicsException">
    /// The partition has the maximum number of cursors, or the store's metadata has reached its size limit.
    /// </exception>
    public Cursor GetCursor(CursorName name)
    {
        ThrowIfDeleted();
        if (FindCursor(name) is { } known)
        {
            return known;
        }

        if (!name.IsPlain)
        {
            throw new ArgumentException(
                $"'{name}' is not a valid cursor name. Use 1 to {NameRules.CharsMax} ASCII letters, digits, '.', '_' or '-'. "
                    + "The names '.' and '..' are reserved.",
                nameof(name));
        }

        if (CursorTable.Count >= CursorsMax || !_context.Catalog.TryReserveCheckpointSpace(CheckpointSize.OfCursor(name)))
        {
            throw new TooManyTopicsException(Topic);
        }

        Cursor made = new(this, name, Start, _context.CursorVisibility, _context.Consistency);
        Cursor kept = CursorTable.GetOrAdd(name, made);
        if (!ReferenceEquals(kept, made))
        {
            _context.Catalog.ReleaseCheckpointSpace(CheckpointSize.OfCursor(name)); // Another thread created the cursor first.
        }

        return kept;
    }

    /// <summary>
    /// Deletes a cursor durably, regardless of the fsync schedule. Returns false if the cursor does not exist. A deleted cursor no longer
    /// delays retention (<see cref="RetentionPolicy.DropsConsumed"/>), and its readers get <see cref="CursorDeletedException"/>. A new
    /// cursor with the same name begins at <see cref="Start"/>. Cancellation stops the wait, but not the deletion.
    /// </summary>
    /// <exception cref="StorageException">The topic was deleted, the engine has failed or is closed, or the disk is full.</exception>
    public ValueTask<bool> DeleteCursorAsync(CursorName name, CancellationToken cancellationToken = default) =>
        RunAsync(new DeleteCursorCommand(this, name, _context), cancellationToken);

    /// <summary>The synchronous version of <see cref="DeleteCursorAsync"/>.</summary>
    /// <exception cref="StorageException">The topic was deleted, the engine has failed or is closed, or the disk is full.</exception>
    public bool DeleteCursor(CursorName name) => Run(new DeleteCursorCommand(this, name, _context));

    internal Cursor? FindCursor(CursorName name) => Volatile.Read(ref _cursors)?.GetValueOrDefault(name);

    /// <summary>Removes a cursor from the partition's in-memory table, after its deletion was written to the journal.</summary>
    internal void ForgetCursor(CursorName name) => _ = CursorTable.TryRemove(name, out _);

    /// <summary>Adds a cursor that recovery read from disk to the partition's in-memory table.</summary>
    internal void RestoreCursor(CursorName name, Offset position) =>
        CursorTable[name] = new Cursor(this, name, position, _context.CursorVisibility, _context.Consistency);
}
