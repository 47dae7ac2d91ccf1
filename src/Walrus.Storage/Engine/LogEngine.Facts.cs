using Walrus.Storage.Journal;

namespace Walrus.Storage;

/// <content>What is fixed about a store.</content>
public sealed partial class LogEngine
{
    /// <summary>
    /// Chosen at random when the store was created, and recorded in all its files. A store made by <c>repair</c> has a different id, which tells its owner that
    /// data may be missing.
    /// </summary>
    public Guid StoreId => _context.Writer.Store.Id;

    /// <summary>The store's format level: every build that knows this level can read it.</summary>
    public FormatLevel Level => _context.Writer.Level;

    /// <summary>
    /// Raises the store to a level, durably whatever the fsync schedule, or does nothing when it is there already. There is no way back: builds that do not
    /// know the level refuse the store from then on. Cancelling stops only the wait.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">This build does not know the level.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public async ValueTask RaiseLevelAsync(FormatLevel level, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(level, FormatLevel.Newest);
        _ = await RunAsync(JournalCommand.RaiseLevel(level), cancellationToken);
    }

    /// <summary>
    /// Bytes of the largest batch that this store takes, overhead included: <see cref="Limits.BatchBytesMax"/>, or half a journal file if that is less.
    /// </summary>
    public int BatchBytesMax => Math.Min(Limits.BatchBytesMax, _context.Writer.RecordBytesMax);
}
