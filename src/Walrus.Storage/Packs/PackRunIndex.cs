using System.Buffers;
using Walrus.Storage.Files;

namespace Walrus.Storage.Packs;

/// <summary>
/// A single-use enumerator over one partition's sparse index, as read from a pack file or as rebuilt. Disposal returns its pooled buffer.
/// </summary>
internal ref struct PackRunIndex
{
    private readonly byte[]? _rented;
    private readonly PackIndexItem[]? _rebuilt;
    private readonly bool _isRetained;
    private SpanReader _reader;
    private int _next;

    public PackRunIndex(PackIndexItem[] rebuilt)
    {
        _rebuilt = rebuilt;
        Count = rebuilt.Length;
    }

    private PackRunIndex(byte[] rented, int count, bool isRetained)
    {
        _rented = rented;
        _reader = new SpanReader(rented);
        _isRetained = isRetained;
        Count = count;
    }

    public int Count { get; }

    /// <summary>A rebuilt index lacks the batches whose space was freed.</summary>
    public readonly bool IsRebuilt => _rebuilt is not null;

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
        if (_next == Count)
        {
            return false;
        }

        Current = _rebuilt?[_next] ?? PackIndexItem.Read(ref _reader, _isRetained);
        _next++;
        return true;
    }

    public readonly void Dispose()
    {
        if (_rented is not null)
        {
            ArrayPool<byte>.Shared.Return(_rented);
        }
    }
}
