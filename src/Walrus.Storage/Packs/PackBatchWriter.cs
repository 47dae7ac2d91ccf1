using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Hands batches to a pack's writer: small consecutive ones of a partition joined into larger ones, and compressed where that pays. Every
/// batch is checked before it is touched, and what was made of it before it is written. One thread at a time; buffers are pooled until disposed.
/// </summary>
internal sealed class PackBatchWriter(PackWriter writer, PackEncoding encoding) : IDisposable
{
    private readonly BatchJoiner _joiner = new();
    private readonly BatchCompressor? _compressor = encoding.NewCompressor();
    private PartitionId _partition;
    private int _joinedBytesMax;
    private bool _compresses;

    /// <summary>The batches of the next partition follow, which had ended at <paramref name="first"/> before them.</summary>
    public void Begin(PartitionId partition, Offset first)
    {
        Flush();
        _partition = partition;
        writer.RunFirst = first;
    }

    /// <summary>
    /// Adds a batch of the partition that was begun, in the order of <see cref="PackWriter.Add(PartitionId, ReadOnlySpan{byte})"/> and with its errors. One
    /// that is compressed already is taken over as it is, without a look inside.
    /// </summary>
    /// <param name="batch">The batch.</param>
    /// <param name="isChecked">The caller has just found its checksum right.</param>
    public void Add(ReadOnlySpan<byte> batch, bool isChecked = false)
    {
        // A checksum is made anew for what is joined, so the old one is looked at here; the writer says what is wrong with a bad one.
        bool isIntact = isChecked ? BatchHeader.TryRead(batch, out BatchHeader header) : BatchCheck.VerifyHeader(batch, out header) == BatchFault.None;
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

    /// <summary>Writes what is still held back: to be called after the last batch.</summary>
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
        if (_compresses && BatchHeader.TryRead(batch, out BatchHeader header) && !header.IsCompressed)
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
