using Walrus.Storage.Batches;
using Walrus.Storage.Format;
using Walrus.Storage.Topics.Replicas;

namespace Walrus.Storage;

/// <content>Raw record batch appends and reads for replication.</content>
public sealed partial class PartitionLog
{
    /// <summary>
    /// Appends Kafka v2 record batches from another replica unchanged. Both the first base offset and this log's end must equal
    /// <paramref name="expected"/>. Otherwise nothing is written and the result reports the log end. The bytes are validated and copied
    /// before the task is returned. A crash before completion may leave only the first batches. Cancellation stops only the wait.
    /// </summary>
    /// <remarks>
    /// Compression and offset gaps require the store's format level (on-disk format version) to be at least 1. The input may fill at most
    /// half a journal file, counting 40 extra bytes per batch. Journal files must therefore be at least twice the size of
    /// 256 KiB and of the source's largest append.
    /// </remarks>
    /// <exception cref="BatchRefusedException">A batch is invalid. Nothing was written.</exception>
    /// <exception cref="EntryTooLargeException">The batches exceed the size limit. Nothing was written.</exception>
    /// <exception cref="DiskFullException">Nothing was written. Free disk space and retry.</exception>
    /// <exception cref="FlushFailedException">The batches may or may not exist after the store is reopened.</exception>
    /// <exception cref="StorageException">The topic was deleted, or the engine has failed or is closed.</exception>
    public ValueTask<ReplicaAppendResult> AppendReplicaAsync(
        Offset expected, ReadOnlySpan<byte> recordBatches, CancellationToken cancellationToken = default) =>
        AppendReplicaAsync(expected, recordBatches, default, cancellationToken);

    /// <summary>
    /// Appends replicated batches together with metadata from the source node, such as the entries' ages. Otherwise behaves like
    /// <see cref="AppendReplicaAsync(Offset, ReadOnlySpan{byte}, CancellationToken)"/>.
    /// </summary>
    /// <exception cref="BatchRefusedException">A batch is invalid. Nothing was written.</exception>
    /// <exception cref="EntryTooLargeException">The batches exceed the size limit. Nothing was written.</exception>
    /// <exception cref="StorageException">The topic was deleted, the disk is full, or the engine has failed or is closed.</exception>
    public ValueTask<ReplicaAppendResult> AppendReplicaAsync(
        Offset expected, ReadOnlySpan<byte> recordBatches, ReplicaOrigin origin, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return Cancellable(Submit(expected, recordBatches, origin, mayRunHere: _context.WritesAtOnce), cancellationToken);
    }

    /// <summary>The synchronous version of <see cref="AppendReplicaAsync(Offset, ReadOnlySpan{byte}, CancellationToken)"/>.</summary>
    /// <exception cref="BatchRefusedException">A batch is invalid. Nothing was written.</exception>
    /// <exception cref="EntryTooLargeException">The batches exceed the size limit. Nothing was written.</exception>
    /// <exception cref="StorageException">The topic was deleted, the disk is full, or the engine has failed or is closed.</exception>
    public ReplicaAppendResult AppendReplica(Offset expected, ReadOnlySpan<byte> recordBatches) =>
        SyncWait.For(Submit(expected, recordBatches, default, mayRunHere: true));

    /// <summary>
    /// Reads whole, verified batches as bytes, starting at an offset. Returns up to <paramref name="bytesMax"/> bytes, and at least one
    /// batch if one is visible. If <paramref name="from"/> is inside a batch (archiving merges small batches), that batch is re-encoded to
    /// begin at the first entry at or after the offset. A partly truncated batch is re-encoded with only its remaining entries. Re-encoding
    /// preserves each entry's key, value, headers and timestamp. Compressed batches are returned decompressed. Otherwise behaves like
    /// <see cref="Read"/>. The caller disposes the result.
    /// </summary>
    /// <exception cref="StoreCorruptException">The stored data is corrupt. Corrupt data is never skipped.</exception>
    /// <exception cref="TopicDeletedException">The topic was deleted.</exception>
    public BatchReadResult ReadBatches(Offset from, int bytesMax, Visibility visibility) => new(Read(from, bytesMax, visibility), bytesMax);

    /// <summary>
    /// Like <see cref="ReadBatches"/>, but returns batches that are compressed with one of Kafka's codecs without decompressing them. A
    /// batch that is returned only in part is still decompressed.
    /// </summary>
    /// <exception cref="StoreCorruptException">The stored data is corrupt. Corrupt data is never skipped.</exception>
    /// <exception cref="TopicDeletedException">The topic was deleted.</exception>
    internal BatchReadResult ReadStoredBatches(Offset from, int bytesMax, Visibility visibility)
    {
        ThrowIfDeleted();
        bool mayBeCompressed = _context.Writer.Level >= StoreLevels.Compression;
        return new BatchReadResult(_reader.Read(from, bytesMax, visibility, mayBeCompressed), bytesMax);
    }

    /// <summary>
    /// Appends a validated batch without re-encoding it. Completes according to the fsync schedule. The bytes are copied before the task is
    /// returned, unless <see cref="ReadyBatch.Memory"/> is set.
    /// </summary>
    /// <exception cref="EntryTooLargeException">The batch exceeds the size limit. Nothing was written.</exception>
    /// <exception cref="DiskFullException">Nothing was written. Free disk space and retry.</exception>
    /// <exception cref="FlushFailedException">The batch may or may not exist after the store is reopened.</exception>
    /// <exception cref="StorageException">The topic was deleted, or the engine has failed or is closed.</exception>
    public ValueTask<AppendResult> AppendAsync(in ReadyBatch batch)
    {
        ThrowIfNotAppendable();
        if (batch.Gap < 0
            || (batch.Gap > 0 && (_context.Writer.Level < StoreLevels.Holes || batch.Gap > LogEngine.StartOffsetMax - End.Value)))
        {
            throw new BatchRefusedException(
                Topic,
                0,
                $"the gap of {batch.Gap} offsets before the batch is out of range, or requires store format level {StoreLevels.Holes}");
        }

        return Submit(
            _context.Writer.Level < StoreLevels.Compression
                && BatchHeader.TryRead(batch.Bytes.Span, out BatchHeader header)
                && header.IsCompressed ? batch.In(Decompress(batch, header)) : batch);
    }

    private byte[] Decompress(in ReadyBatch batch, in BatchHeader header)
    {
        using RecordBuffer plain = new();
        Invariant.Holds(
            _context.Decompressor.TryDecompress(batch.Bytes.Span, header, plain) == DecompressFault.None,
            "decompressing a validated batch must succeed");
        return plain.FirstBatch.ToArray();
    }

    private ValueTask<AppendResult> Submit(in ReadyBatch batch)
    {
        int recordBytes = TakeRoom(RecordFrame.PaddedBytes(RecordFrame.Bytes + batch.Bytes.Length));
        BatchAppendCommand work = _context.FreeReadyAppends.Take() ?? new BatchAppendCommand(_context);
        work.Take(this, batch, recordBytes);
        ValueTask<AppendResult> task = work.Task; // Read before Submit, after which the object may be reused.
        _context.Committer.Submit(work, mayRunHere: _context.WritesAtOnce);
        return task;
    }

    private ValueTask<ReplicaAppendResult> Submit(
        Offset expected, ReadOnlySpan<byte> recordBatches, in ReplicaOrigin origin, bool mayRunHere)
    {
        ThrowIfNotAppendable();
        FormatLevel level = _context.Writer.Level;
        ReplicaRules rules = new(level >= StoreLevels.Holes, origin.MayLeaveOut, level >= StoreLevels.Compression);
        if (ReplicaCheck.Fault(
            recordBatches, rules, origin.HasInflated ? null : _context.Decompressor, out int recordBytes, out int position) is { } reason)
        {
            throw new BatchRefusedException(Topic, position, reason);
        }

        ReplicaAppendCommand work = _context.FreeReplicaAppends.Take() ?? new ReplicaAppendCommand(_context);
        work.Take(this, expected, recordBatches, TakeRoom(recordBytes), origin);

        // Read before Submit, after which the object may be reused.
        ValueTask<ReplicaAppendResult> task = work.Task;
        _context.Committer.Submit(work, mayRunHere);
        return task;
    }

    private int TakeRoom(int recordBytes)
    {
        if (recordBytes > _context.Writer.RecordBytesMax)
        {
            throw new EntryTooLargeException(
                "The total size in bytes of the batches in this append", recordBytes, _context.Writer.RecordBytesMax);
        }

        _context.Budget.Take(recordBytes);
        return recordBytes;
    }
}
