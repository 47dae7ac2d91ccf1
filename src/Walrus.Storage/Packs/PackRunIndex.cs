using System.Buffers;
using Walrus.Storage.Files;

namespace Walrus.Storage.Packs;

/// <summary>
/// The sparse index of one run, read and checked: the items in the order of offsets, for one <c>foreach</c>, whose end returns the pooled buffer. Allocates
/// nothing.
/// </summary>
internal ref struct PackRunIndex(byte[] rented, int items, bool isKept)
{
    private SpanReader _reader = new(rented);
    private int _left = items;

    public PackIndexItem Current { get; private set; }

    /// <summary>Reads the index of <paramref name="run"/> with one read; <paramref name="isKept"/> says that its batches lie in a kept journal file.</summary>
    /// <exception cref="StoreCorruptException">The index is not as it was written.</exception>
    public static PackRunIndex Read(IReadOnlyFile pack, in PackRun run, bool isKept)
    {
        int bytes = checked((int)run.IndexBytes);
        byte[] index = ArrayPool<byte>.Shared.Rent(bytes);
        pack.ReadExactly(run.IndexPosition, index.AsSpan(0, bytes)); // After a fault the array is the collector's.
        return Crc32C.Compute(index.AsSpan(0, bytes)) == run.IndexCrc
            ? new PackRunIndex(index, run.IndexItems, isKept)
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
        Current = PackIndexItem.Read(ref _reader, isKept);
        return true;
    }

    /// <summary>Returns the buffer.</summary>
    public readonly void Dispose() => ArrayPool<byte>.Shared.Return(rented);
}
