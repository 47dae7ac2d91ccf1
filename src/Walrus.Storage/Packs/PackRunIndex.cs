using System.Buffers;
using Walrus.Storage.Files;

namespace Walrus.Storage.Packs;

/// <summary>The sparse index of one run, read and checked, in a pooled buffer until disposed. Allocates nothing.</summary>
internal readonly ref struct PackRunIndex(byte[] rented, int items, bool isKept)
{
    /// <summary>Reads the index of <paramref name="run"/> with one read; <paramref name="isKept"/> says that its batches lie in a kept journal file.</summary>
    /// <exception cref="StoreCorruptException">The index is not as it was written.</exception>
    public static PackRunIndex Read(IReadOnlyFile pack, in PackRun run, bool isKept)
    {
        int bytes = checked((int)run.IndexBytes);
        byte[] index = ArrayPool<byte>.Shared.Rent(bytes);
        try
        {
            pack.ReadExactly(run.IndexPosition, index.AsSpan(0, bytes));
            return Crc32C.Compute(index.AsSpan(0, bytes)) == run.IndexCrc
                ? new PackRunIndex(index, run.IndexItems, isKept)
                : throw pack.Corrupt(run.IndexPosition, $"the checksum of partition {run.Partition}'s index does not match");
        }
        catch (StorageException)
        {
            ArrayPool<byte>.Shared.Return(index);
            throw;
        }
    }

    /// <summary>For foreach: the items in the order of offsets.</summary>
    public Enumerator GetEnumerator() => new(rented, items, isKept);

    /// <summary>Returns the buffer.</summary>
    public void Dispose() => ArrayPool<byte>.Shared.Return(rented);

    /// <summary>Decodes one item after another.</summary>
    internal ref struct Enumerator(ReadOnlySpan<byte> index, int items, bool isKept)
    {
        private SpanReader _reader = new(index);
        private int _left = items;

        public PackIndexItem Current { get; private set; }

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
    }
}
