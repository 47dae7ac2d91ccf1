using Walrus.Storage.Batches;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Merges small adjacent batches, compresses them if worthwhile, and writes them to a pack. Verifies input and output. Not thread-safe.
/// </summary>
internal sealed class PackBatchWriter(PackWriter writer, PackEncoding encoding) : IDisposable
{
    private readonly BatchJoiner _joiner = new();
    private readonly BatchCompressor? _compressor = encoding.NewCompressor();
    private PartitionId _partition;
    private int _joinedBytesMax;
    private bool _compresses;

    /// <summary>
    /// Starts writing the next partition's batches. <paramref name="first"/> is the first offset that this file covers for the partition,
    /// including any offset gap before its first batch.
    /// </summary>
    public void Begin(PartitionId partition, Offset first)
    {
        Flush();
        _partition = partition;
        writer.RunFirst = first;
    }

    /// <summary>
    /// Adds the partition's next batch. Compressed batches are copied unchanged. <paramref name="isChecked"/> skips the CRC check.
    /// </summary>
    public void Add(ReadOnlySpan<byte> batch, bool isChecked = false)
    {
        // Verify the batch's CRC now, because merging batches computes a new CRC that would hide corruption. A corrupt batch is passed
        // unmerged to PackWriter, which reports it.
        bool isIntact = isChecked
            ? BatchHeader.TryRead(batch, out BatchHeader header)
            : BatchCheck.VerifyHeader(batch, out header) == BatchFault.None;
        if (!_joiner.IsEmpty && isIntact && _joiner.TryAdd(batch, _joinedBytesMax))
        {
            return;
        }

        Flush();
        if (isIntact && header.IsCompressed)
        {
            writer.AddChecked(_partition, batch, header, encoding.PlainBytes(batch, header));
            return;
        }

        _compresses = _compressor is not null && encoding.MayCompress;
        _joinedBytesMax = PackEncoding.JoinedBytesMax(_compresses);
        if (isIntact && _joiner.TryAdd(batch, _joinedBytesMax))
        {
            return;
        }

        if (isIntact && !_compresses)
        {
            writer.AddChecked(_partition, batch, header, batch.Length);
            return;
        }

        Write(batch);
    }

    /// <summary>
    /// Adds the partition's next batch through <see cref="PackWriter.Copy"/>, without merging it. Returns false if it is compressed or
    /// should be. The caller must have verified the frame, which covers the batch's length and base offset.
    /// </summary>
    public bool TryCopy(ReadOnlySpan<byte> head, IJournalFile source, long restAt)
    {
        if (!BatchHeader.TryRead(head, out BatchHeader header) || header.IsCompressed || (_compressor is not null && encoding.MayCompress))
        {
            return false;
        }

        Flush();
        writer.Copy(_partition, head, header, source, restAt);
        return true;
    }

    /// <inheritdoc cref="PackWriter.AddCorrupt"/>
    public void AddCorrupt(ReadOnlySpan<byte> record, OffsetRange offsets, EntryTimestamp latest)
    {
        Flush();
        writer.AddCorrupt(_partition, record, offsets, latest);
    }

    /// <summary>Writes any buffered batch. Call after the last batch.</summary>
    public void Flush()
    {
        if (!_joiner.IsEmpty)
        {
            Write(_joiner.Finish());
            _joiner.Clear();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _joiner.Dispose();
        _compressor?.Dispose();
    }

    private void Write(ReadOnlySpan<byte> batch)
    {
        ReadOnlySpan<byte> stored = batch;

        // Never compress control batches, because readers decode them without decompressing.
        if (_compresses && BatchHeader.TryRead(batch, out BatchHeader header)
            && header is { IsCompressed: false, Kind: BatchKind.Plain or BatchKind.Transactional })
        {
            CompressStatus status = _compressor!.TryCompressBatch(batch, out ReadOnlySpan<byte> compressed);
            stored = status == CompressStatus.Done ? compressed : batch;
            if (status == CompressStatus.Distrusted)
            {
                encoding.Distrust();
            }
        }

        writer.Add(_partition, batch, stored);
    }
}
