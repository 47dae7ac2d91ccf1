using Walrus.Storage.Topics;

namespace Walrus.Storage;

/// <content>Taking back the newest entries.</content>
public sealed partial class PartitionLog
{
    /// <summary>
    /// Truncates the partition: removes every entry at or beyond <paramref name="end"/>, so that the next entry gets that offset. Does nothing when there is no
    /// such entry. <paramref name="end"/> may be in the middle of a batch. Durable on completion, whatever the fsync schedule, and in force earlier: an append
    /// made after this call (which need not be awaited first) begins at <paramref name="end"/> and shares its flush, and removed entries are unreadable once
    /// the record is written.
    /// </summary>
    /// <remarks>
    /// Cursors beyond the end go back to it, with the same record. A wait for an offset beyond it continues until there is a new entry; a tail beyond it ends
    /// with <see cref="OffsetOutOfRangeException"/>. Cancelling stops only the wait.
    /// </remarks>
    /// <exception cref="CutRefusedException">
    /// <paramref name="end"/> lies below the start, in a sealed segment, or directly after an offset without an entry. Nothing was changed.
    /// </exception>
    /// <exception cref="StorageException">The topic was deleted, the engine has failed or is closed, or the disk is full.</exception>
    public ValueTask<CutResult> CutAsync(Offset end, CancellationToken cancellationToken = default) =>
        RunAsync(new CutCommand(this, end, _context), cancellationToken);

    /// <summary>As <see cref="CutAsync"/>, blocking.</summary>
    /// <exception cref="CutRefusedException">
    /// <paramref name="end"/> lies below the start, in a sealed segment, or directly after an offset without an entry. Nothing was changed.
    /// </exception>
    /// <exception cref="StorageException">The topic was deleted, the engine has failed or is closed, or the disk is full.</exception>
    public CutResult Cut(Offset end) => Run(new CutCommand(this, end, _context));
}
