using Walrus.Storage.Topics;

namespace Walrus.Storage;

/// <content>Log truncation.</content>
public sealed partial class PartitionLog
{
    /// <summary>
    /// Truncates the partition, removing all entries at or after <paramref name="end"/>, which may be inside a batch. The truncation is
    /// durable on completion, regardless of the fsync schedule. An append issued after this call starts at the new end, even if this call
    /// was not awaited.
    /// </summary>
    /// <remarks>
    /// Cursors past the new end are rewound atomically. A tailing read that is already past the new end throws
    /// <see cref="OffsetOutOfRangeException"/>. <see cref="WaitForAsync"/> keeps waiting. Cancellation stops the wait, but not the
    /// truncation.
    /// </remarks>
    /// <exception cref="CutRefusedException">
    /// <paramref name="end"/> is below the start, in a sealed segment, or directly after an offset without an entry. Nothing was changed.
    /// </exception>
    /// <exception cref="StorageException">The topic was deleted, the engine has failed or is closed, or the disk is full.</exception>
    public ValueTask<CutResult> CutAsync(Offset end, CancellationToken cancellationToken = default) =>
        RunAsync(new TruncateCommand(this, end, _context), cancellationToken);

    /// <summary>The synchronous version of <see cref="CutAsync"/>.</summary>
    /// <exception cref="CutRefusedException">
    /// <paramref name="end"/> is below the start, in a sealed segment, or directly after an offset without an entry. Nothing was changed.
    /// </exception>
    /// <exception cref="StorageException">The topic was deleted, the engine has failed or is closed, or the disk is full.</exception>
    public CutResult Cut(Offset end) => Run(new TruncateCommand(this, end, _context));
}
