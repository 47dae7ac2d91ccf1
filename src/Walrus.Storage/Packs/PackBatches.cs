using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>Enumerates verified batches in the caller's buffer, skipping frame headers and padding.</summary>
internal readonly ref struct PackBatches(ReadOnlySpan<byte> records, int batches, long next, int bytesNeeded)
{
    private readonly ReadOnlySpan<byte> _records = records;

    /// <summary>The number of bytes at the start of the caller's buffer that hold records.</summary>
    public int BytesUsed => _records.Length;

    public int Batches => batches;

    /// <summary>The file position for the next read.</summary>
    public long Next => next;

    /// <summary>The required buffer size if the first record did not fit, otherwise 0.</summary>
    public int BytesNeeded => bytesNeeded;

    public Enumerator GetEnumerator() => new(_records);

    internal ref struct Enumerator(ReadOnlySpan<byte> records)
    {
        private ReadOnlySpan<byte> _rest = records;

        public ReadOnlySpan<byte> Current { get; private set; }

        public bool MoveNext()
        {
            if (_rest.IsEmpty)
            {
                return false;
            }

            int length = RecordFrame.LengthOf(_rest);
            Current = _rest[RecordFrame.Bytes..length];
            _rest = _rest[RecordFrame.PaddedBytes(length)..];
            return true;
        }
    }
}
