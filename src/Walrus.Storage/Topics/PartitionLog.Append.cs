namespace Walrus.Storage;

/// <content>Append overloads for keyed entries, idempotent producers and synchronous batches.</content>
public sealed partial class PartitionLog
{
    /// <summary>
    /// Appends one entry with a key. Otherwise behaves like <see cref="AppendAsync(ReadOnlySpan{byte}, CancellationToken)"/>.
    /// </summary>
    /// <exception cref="EntryTooLargeException">A size limit is exceeded. Nothing was written.</exception>
    /// <exception cref="StorageException">The topic was deleted, the disk is full, or the engine has failed or is closed.</exception>
    public ValueTask<AppendResult> AppendAsync(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfNotAppendable();
        return Cancellable(Staging.Append(key, value, blocks: false), cancellationToken);
    }

    /// <summary>Appends one entry with a key and blocks. Otherwise behaves like <see cref="Append(ReadOnlySpan{byte})"/>.</summary>
    /// <exception cref="EntryTooLargeException">A size limit is exceeded. Nothing was written.</exception>
    /// <exception cref="StorageException">The topic was deleted, the disk is full, or the engine has failed or is closed.</exception>
    public AppendResult Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        ThrowIfNotAppendable();
        return SyncWait.For(Staging.Append(key, value, blocks: true));
    }

    /// <summary>
    /// Appends entries with an idempotent producer's ID, epoch and sequence number (KIP-98). The entries are stored in one batch with
    /// earlier entries only if those come from the same producer and have the directly preceding sequence numbers. The caller must detect
    /// duplicates.
    /// </summary>
    /// <exception cref="ArgumentException">The batch is empty.</exception>
    /// <exception cref="EntryTooLargeException">A size limit is exceeded. Nothing was written.</exception>
    /// <exception cref="StorageException">The topic was deleted, the disk is full, or the engine has failed or is closed.</exception>
    public ValueTask<AppendResult> AppendAsync(
        ReadOnlySpan<NewEntry> batch, ProducerStamp producer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfNotAppendable();
        return Cancellable(Staging.Append(batch, producer, blocks: false), cancellationToken);
    }

    /// <summary>
    /// Appends entries atomically as one batch, and blocks. The batch is limited to 1,000,000 entries, to
    /// 17 MiB and to half a journal file. Otherwise behaves like
    /// <see cref="Append(ReadOnlySpan{byte})"/>.
    /// </summary>
    /// <exception cref="ArgumentException">The batch is empty.</exception>
    /// <exception cref="EntryTooLargeException">A size limit is exceeded. Nothing was written.</exception>
    /// <exception cref="StorageException">The topic was deleted, the disk is full, or the engine has failed or is closed.</exception>
    public AppendResult Append(ReadOnlySpan<NewEntry> batch)
    {
        ThrowIfNotAppendable();
        return SyncWait.For(Staging.Append(batch, producer: null, blocks: true));
    }
}
