using System.IO.Hashing;

namespace Walrus.Cluster;

/// <summary>
/// Maps keys to their latest offsets in bounded memory, by storing 128-bit hashes in place of the keys. The table is reused between
/// passes. Not thread-safe.
/// </summary>
internal sealed class KeyOffsetMap(int maxKeys)
{
    private Slot[] _slots = [];
    private int _size;
    private int _capacity;
    private long _seed;

    /// <summary>The number of distinct keys.</summary>
    public int Count { get; private set; }

    /// <summary>
    /// Empties the map and sizes it for up to <paramref name="records"/> keys. The hash <paramref name="seed"/> must be unpredictable.
    /// Otherwise a producer could choose keys that collide, which would delete another key's records or slow down the pass.
    /// </summary>
    public void Reset(long records, long seed)
    {
        _seed = seed;
        _capacity = (int)Math.Clamp(records, 1, maxKeys);
        _size = SizeFor(_capacity);
        Count = 0;
        if (_slots.Length < _size)
        {
            // Grow in large steps, so that the discarded arrays stay small compared with the final table.
            _slots = new Slot[_capacity > maxKeys / 8 ? SizeFor(maxKeys) : 2 * _size];
        }
        else
        {
            Array.Clear(_slots, 0, _size);
        }
    }

    /// <summary>Records a key's offset. Returns false if the key is new and the map is full.</summary>
    public bool TrySet(ReadOnlySpan<byte> key, Offset offset)
    {
        UInt128 hash = XxHash128.HashToUInt128(key, _seed);
        ref Slot slot = ref SlotOf(hash);
        if (slot.IsEmpty && Count == _capacity)
        {
            return false;
        }

        Count += slot.IsEmpty ? 1 : 0;
        slot = new Slot((ulong)(hash >> 64), (ulong)hash, offset.Value + 1);
        return true;
    }

    /// <summary>True if the map has a later offset for the key.</summary>
    public bool IsSuperseded(ReadOnlySpan<byte> key, Offset offset) =>
        SlotOf(XxHash128.HashToUInt128(key, _seed)).OffsetPlusOne > offset.Value + 1;

    /// <summary>A quarter of the table stays empty, which keeps linear probing short.</summary>
    private static int SizeFor(int keys) => keys + (keys / 3) + 1;

    private ref Slot SlotOf(UInt128 hash)
    {
        (ulong high, ulong low) = ((ulong)(hash >> 64), (ulong)hash);
        int index = (int)Math.BigMul(low, (ulong)_size, out _);
        while (_slots[index] is { IsEmpty: false } slot && (slot.High != high || slot.Low != low))
        {
            index = index + 1 == _size ? 0 : index + 1;
        }

        return ref _slots[index];
    }

    /// <summary>
    /// The hash is stored as two halves, so an entry takes 24 bytes. With a <see cref="UInt128"/>, it would be padded to 32.
    /// </summary>
    private readonly record struct Slot(ulong High, ulong Low, long OffsetPlusOne)
    {
        public bool IsEmpty => OffsetPlusOne == 0;
    }
}
