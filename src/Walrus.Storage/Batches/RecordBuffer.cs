using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>
/// A growable pooled buffer of validated record batches, laid out as journal records. Each batch is preceded by a journal record header in
/// which only the length field is set.
/// </summary>
internal sealed class RecordBuffer : IDisposable
{
    private byte[] _buffer = [];

    /// <summary>The number of bytes in use, including record headers and padding.</summary>
    public int Bytes { get; private set; }

    public ReadOnlySpan<byte> Records => _buffer.AsSpan(0, Bytes);

    /// <summary>The first batch in the buffer, without its journal record header. The buffer must not be empty.</summary>
    public ReadOnlySpan<byte> FirstBatch => Records[RecordFrame.Bytes..RecordFrame.LengthOf(Records)];

    /// <summary>Returns space for a batch at the end of the buffer. The span is valid until the next call.</summary>
    public Span<byte> Reserve(int batchBytesMax)
    {
        PooledBytes.Grow(ref _buffer, Bytes + RecordFrame.PaddedBytes(RecordFrame.Bytes + batchBytesMax), retainedBytes: Bytes);
        return _buffer.AsSpan(Bytes + RecordFrame.Bytes, batchBytesMax);
    }

    /// <summary>Commits the batch written to the span from <see cref="Reserve"/>.</summary>
    public void Commit(int batchBytes)
    {
        int recordBytes = RecordFrame.Bytes + batchBytes;
        int padded = RecordFrame.PaddedBytes(recordBytes);
        Span<byte> record = _buffer.AsSpan(Bytes, padded);
        record[..RecordFrame.Bytes].Clear();
        record[recordBytes..].Clear();
        RecordFrame.WriteLength(record, recordBytes);
        Bytes += padded;
    }

    /// <summary>Truncates the buffer.</summary>
    public void CutTo(int bytes) => Bytes = bytes;

    /// <summary>Transfers the buffer to the caller, which must return it to the shared pool.</summary>
    public byte[] Detach()
    {
        byte[] buffer = _buffer;
        _buffer = [];
        Bytes = 0;
        return buffer;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        PooledBytes.Return(ref _buffer);
        Bytes = 0;
    }
}
