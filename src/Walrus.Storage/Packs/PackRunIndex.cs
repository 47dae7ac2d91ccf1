using System.Buffers;
using Walrus.Storage.Files;

namespace Walrus.Storage.Packs;

/// <summary>
/// A single-use enumerator over one partition's verified sparse index in a pack file. Disposal returns its pooled buffer.
/// </summary>
internal ref struct PackRunIndex(byte[] rented, int items, bool isRetained)
{
    private SpanReader _reader = new(rented);
    private int _left = items;

    public PackIndexItem Current { get; private set; }

    /// <summary>
    /// Reads and verifies one partition's sparse index in a pack file. <paramref name="isRetained"/> selects the format for batches that
    /// stay in a journal file.
    /// </summary>
    /// <exception cref="StoreCorruptException">The index is corrupt.</exception>
    public static PackRunIndex Read(IReadOnlyFile pack, in PackRun run, bool isRetained)
    {
        int bytes = checked((int)run.IndexBytes);
        byte[] index = ArrayPool<byte>.Shared.Rent(bytes);
        pack.ReadExactly(run.IndexPosition, index.AsSpan(0, bytes)); // On failure, the array is left to the GC.
        return Crc32C.Compute(index.AsSpan(0, bytes)) == run.IndexCrc
            ? new PackRunIndex(index, run.IndexItems, isRetained)
            : throw pack.Corrupt(run.IndexPosition, $"the checksum of partition {run.Partition}'s index does not match");
    }

    public readonly PackRunIndex GetEnumerator() => this;

    public bool MoveNext()
    {
        if (_left == 0)
        {
            return false;
        }

        _left--;
        Current = PackIndexItem.Read(ref _reader, isRetained);
        return true;
    }

    public readonly void Dispose() => ArrayPool<byte>.Shared.Return(rented);
}
