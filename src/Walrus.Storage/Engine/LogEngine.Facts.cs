using Walrus.Storage.Journal;

namespace Walrus.Storage;

/// <content>Store identity, format level and limits.</content>
public sealed partial class LogEngine
{
    /// <summary>
    /// Chosen at random when the store was created, and recorded in all its files. A store made by <c>repair</c> has a different id, which
    /// tells its owner that data may be missing.
    /// </summary>
    public Guid StoreId => _context.Writer.Store.Id;

    /// <summary>The store's format level: every build that knows this level can read it.</summary>
    public FormatLevel Level => _context.Writer.Level;

    /// <summary>
    /// Durably upgrades the store's format level, unless it is already at that level. Irreversible: builds without support for the level
    /// can no longer open the store. Cancellation stops only the wait.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">This build does not support the level.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public async ValueTask RaiseLevelAsync(FormatLevel level, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(level, FormatLevel.Newest);
        _ = await RunAsync(JournalCommand.RaiseLevel(level), cancellationToken);
    }

    /// <summary>
    /// Bytes of the largest batch that this store takes, overhead included: <see cref="Limits.BatchBytesMax"/>, or half a journal file if
    /// that is less.
    /// </summary>
    public int BatchBytesMax => Math.Min(Limits.BatchBytesMax, _context.Writer.RecordBytesMax);
}
