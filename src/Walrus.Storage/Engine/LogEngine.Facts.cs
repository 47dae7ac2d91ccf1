using Walrus.Storage.Journal;

namespace Walrus.Storage;

/// <content>Store identity, format level and limits.</content>
public sealed partial class LogEngine
{
    /// <summary>
    /// The store's ID, which is chosen at random when the store is created and is recorded in all its files. The <c>repair</c> command
    /// gives its output a new ID, so an application can detect that data may be missing.
    /// </summary>
    internal Guid StoreId => _context.Writer.Store.Id;

    /// <summary>
    /// The store's format level (its on-disk format version). Every Walrus release that supports this level can read the store.
    /// </summary>
    internal FormatLevel Level => _context.Writer.Level;

    /// <summary>
    /// Durably upgrades the store's format level (its on-disk format version), unless it is already at that level. The upgrade is
    /// irreversible: releases that do not support the level can no longer open the store. Cancellation stops only the wait, not the
    /// upgrade.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">This build does not support the level.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public async ValueTask RaiseLevelAsync(FormatLevel level, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(level, FormatLevel.Newest);
        _ = await RunAsync(JournalCommand.RaiseLevel(level), cancellationToken);
    }

    /// <summary>
    /// The maximum batch size in bytes, including overhead: 17 MiB or half a journal file, whichever is less.
    /// </summary>
    internal int BatchBytesMax => Math.Min(BatchLimits.BytesMax, _context.Writer.RecordBytesMax);
}
