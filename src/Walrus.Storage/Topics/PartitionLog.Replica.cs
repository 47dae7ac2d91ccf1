using Walrus.Storage.Batches;
using Walrus.Storage.Format;
using Walrus.Storage.Topics.Replicas;

namespace Walrus.Storage;

/// <content>Batches that go from one node's log to another's as they are.</content>
public sealed partial class PartitionLog
{
    /// <summary>
    /// Appends batches of another node's log: one or more complete record batches in Kafka's layout (v2), with the offsets that they have there,
    /// as <see cref="ReadBatches"/> and, where the store's level allows it (1 and above), <see cref="ReadStoredBatches"/> give them. They are stored unchanged,
    /// and only when they begin at <paramref name="expected"/> and the log ends there when their turn comes; otherwise nothing is written, and the result tells
    /// the end. Within a batch offsets may be left out, where the store's level allows it (1 and above). The bytes are checked, to the last entry, and copied
    /// before this returns its task. All of them or none; but a crash before completion may leave the first of several. Otherwise as
    /// <see cref="AppendAsync(ReadOnlySpan{byte}, CancellationToken)"/>.
    /// </summary>
    /// <param name="expected">Where they begin and this log should end.</param>
    /// <param name="recordBatches">The bytes; together, with 40 more for each batch, at most half a journal file.</param>
    /// <param name="cancellationToken">Stops only the wait.</param>
    /// <remarks>
    /// What another node gives from its packs comes in batches of up to <see cref="Limits.PackJoinedBytesMax"/> or its largest append, so a replica's journal
    /// files must have at least twice that.
    /// </remarks>
    /// <exception cref="BatchRefusedException">They are no such batches. Nothing was written.</exception>
    /// <exception cref="EntryTooLargeException">They are more than the journal takes at once. Nothing was written.</exception>
    /// <exception cref="DiskFullException">Nothing was written; repeat it when there is space.</exception>
    /// <exception cref="FlushFailedException">The batches may or may not be there after reopening.</exception>
    /// <exception cref="StorageException">The topic was deleted, or the engine has failed or is closed.</exception>
    public ValueTask<ReplicaAppendResult> AppendReplicaAsync(
        Offset expected, ReadOnlySpan<byte> recordBatches, CancellationToken cancellationToken = default) =>
        AppendReplicaAsync(expected, recordBatches, default, cancellationToken);

    /// <summary>As <see cref="AppendReplicaAsync(Offset, ReadOnlySpan{byte}, CancellationToken)"/>, with what the other node says about the batches.</summary>
    /// <exception cref="BatchRefusedException">They are no such batches. Nothing was written.</exception>
    /// <exception cref="EntryTooLargeException">They are more than the journal takes at once. Nothing was written.</exception>
    /// <exception cref="StorageException">As there.</exception>
    public ValueTask<ReplicaAppendResult> AppendReplicaAsync(
        Offset expected, ReadOnlySpan<byte> recordBatches, ReplicaOrigin origin, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return Cancellable(HandOver(expected, recordBatches, origin, mayRunHere: _context.WritesAtOnce), cancellationToken);
    }

    /// <summary>As <see cref="AppendReplicaAsync(Offset, ReadOnlySpan{byte}, CancellationToken)"/>, blocking.</summary>
    /// <exception cref="BatchRefusedException">They are no such batches. Nothing was written.</exception>
    /// <exception cref="EntryTooLargeException">They are more than the journal takes at once. Nothing was written.</exception>
    /// <exception cref="StorageException">As there.</exception>
    public ReplicaAppendResult AppendReplica(Offset expected, ReadOnlySpan<byte> recordBatches) =>
        SyncWait.For(HandOver(expected, recordBatches, default, mayRunHere: true));

    /// <summary>
    /// Reads stored batches as bytes, from an offset on: whole, verified batches up to <paramref name="bytesMax"/> bytes, at least one when one is visible. A
    /// batch is re-encoded, keeping every entry's key, value, headers and time, in two cases: when <paramref name="from"/> is in the middle of it (packs join
    /// small batches), it begins at that entry, or the next if the offset has none; and when it was truncated, only the remaining part is returned. Compressed
    /// batches are returned decompressed. Otherwise as <see cref="Read"/>. The caller disposes the result.
    /// </summary>
    /// <exception cref="StoreCorruptException">What is stored there is damaged; it is never skipped.</exception>
    /// <exception cref="TopicDeletedException">There is nothing to read any more.</exception>
    public BatchReadResult ReadBatches(Offset from, int bytesMax, Visibility visibility) => new(Read(from, bytesMax, visibility), bytesMax);

    /// <summary>As <see cref="ReadBatches"/>, but batches compressed with one of Kafka's codecs stay compressed, unless only part of one is returned.</summary>
    /// <exception cref="StoreCorruptException">What is stored there is damaged; it is never skipped.</exception>
    /// <exception cref="TopicDeletedException">There is nothing to read any more.</exception>
    public BatchReadResult ReadStoredBatches(Offset from, int bytesMax, Visibility visibility)
    {
        ThrowIfDeleted();
        bool mayBeCompressed = _context.Writer.Level >= StoreLevels.Compression;
        return new BatchReadResult(_reader.Read(from, bytesMax, visibility, mayBeCompressed), bytesMax);
    }

    /// <summary>
    /// Appends a batch as it is, after the last entry of the log, and waits until it is as durable as the engine's schedule says. Its bytes are copied before
    /// this returns its task. Otherwise as <see cref="AppendAsync(ReadOnlySpan{byte}, CancellationToken)"/>.
    /// </summary>
    /// <exception cref="EntryTooLargeException">It is more than the journal takes at once. Nothing was written.</exception>
    /// <exception cref="DiskFullException">Nothing was written; repeat it when there is space.</exception>
    /// <exception cref="FlushFailedException">The batch may or may not be there after reopening.</exception>
    /// <exception cref="StorageException">The topic was deleted, or the engine has failed or is closed.</exception>
    public ValueTask<AppendResult> AppendAsync(in ReadyBatch batch)
    {
        ThrowIfNotAppendable();
        return HandOver(_context.Writer.Level < StoreLevels.Compression && BatchHeader.TryRead(batch.Bytes.Span, out BatchHeader header) && header.IsCompressed ? batch.In(Decompress(batch, header)) : batch);
    }

    private byte[] Decompress(in ReadyBatch batch, in BatchHeader header)
    {
        using RecordBuffer plain = new();
        Invariant.Holds(_context.Decompressor.TryDecompress(batch.Bytes.Span, header, plain) == DecompressFault.None, "a ready batch inflates");
        return plain.FirstBatch.ToArray();
    }

    private ValueTask<AppendResult> HandOver(in ReadyBatch batch)
    {
        int recordBytes = TakeRoom(RecordFrame.PaddedBytes(RecordFrame.Bytes + batch.Bytes.Length));
        ReadyAppendWork work = _context.FreeReadyAppends.Take() ?? new ReadyAppendWork(_context);
        work.Take(this, batch, recordBytes);
        ValueTask<AppendResult> task = work.Task; // Before it is added, as below.
        _context.Committer.Submit(work, mayRunHere: _context.WritesAtOnce);
        return task;
    }

    private ValueTask<ReplicaAppendResult> HandOver(Offset expected, ReadOnlySpan<byte> recordBatches, in ReplicaOrigin origin, bool mayRunHere)
    {
        ThrowIfNotAppendable();
        FormatLevel level = _context.Writer.Level;
        ReplicaRules rules = new(level >= StoreLevels.Holes, origin.MayLeaveOut, level >= StoreLevels.Compression);
        if (ReplicaCheck.Fault(recordBatches, rules, origin.HasInflated ? null : _context.Decompressor, out int recordBytes, out int position) is { } reason)
        {
            throw new BatchRefusedException(Topic, position, reason);
        }

        ReplicaAppendWork work = _context.FreeReplicaAppends.Take() ?? new ReplicaAppendWork(_context);
        work.Take(this, expected, recordBatches, TakeRoom(recordBytes), origin);

        // Before it is added: once it is, it may be done and used again at any moment.
        ValueTask<ReplicaAppendResult> task = work.Task;
        _context.Committer.Submit(work, mayRunHere);
        return task;
    }

    private int TakeRoom(int recordBytes)
    {
        if (recordBytes > _context.Writer.RecordBytesMax)
        {
            throw new EntryTooLargeException("The size in bytes of batches that are appended at once", recordBytes, _context.Writer.RecordBytesMax);
        }

        _context.Budget.Take(recordBytes);
        return recordBytes;
    }
}
