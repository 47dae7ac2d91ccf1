using System.Collections.Immutable;
using System.Text;
using System.Text.Unicode;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// Decodes the output of <see cref="MetadataWriter"/>. Never throws, and bounds its allocations by the input size. The first error sets
/// <see cref="IsBroken"/>, and later reads return zero.
/// </summary>
internal ref struct MetadataReader(ReadOnlySpan<byte> bytes)
{
    private const int NumberBitsMax = 63;

    private SpanReader _from = new(bytes);

    public delegate T ItemReader<out T>(ref MetadataReader from);

    /// <summary>True after a decoding or validation error.</summary>
    public readonly bool IsBroken => _from.IsFailed;

    /// <summary>True if all input was consumed without errors.</summary>
    public readonly bool IsAtEnd => _from.IsComplete;

    /// <summary>Marks the input as invalid.</summary>
    public void Break() => _from.Fail();

    /// <summary>Marks the input as invalid unless the condition holds.</summary>
    public void Require(bool isSound) => _ = _from.Checked(isSound, isSound);

    /// <summary>Like <see cref="Require"/>, and returns <paramref name="value"/>.</summary>
    public T Checked<T>(T value, bool isSound)
    {
        Require(isSound);
        return value;
    }

    public byte Byte() => _from.Byte();

    public byte Byte(byte max)
    {
        byte value = Byte();
        return _from.Checked(value, value <= max);
    }

    public bool Flag() => Byte(1) == 1;

    /// <summary>Reads a minimally encoded varint of at most <see cref="Offset.NumberMax"/>.</summary>
    public long Number()
    {
        long value = 0;
        for (int shift = 0; shift < NumberBitsMax; shift += 7)
        {
            byte next = Byte();
            value |= (long)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return _from.Checked(value, !IsBroken && value <= Offset.NumberMax && (next > 0 || shift == 0));
            }
        }

        Break();
        return 0;
    }

    /// <summary>Reads a zigzag-encoded varint.</summary>
    public long Signed()
    {
        long value = Number();
        return (value >> 1) ^ -(value & 1);
    }

    public int Number(int max)
    {
        long value = Number();
        return (int)_from.Checked(value, value <= max);
    }

    /// <summary>Reads an item count, which cannot exceed the remaining bytes.</summary>
    public int Count(int max)
    {
        int value = Number(max);
        return _from.Checked(value, value <= _from.Remaining);
    }

    /// <summary>Reads a count-prefixed list of at most <paramref name="max"/> items.</summary>
    public ImmutableArray<T> List<T>(int max, ItemReader<T> read) => Items(Count(max), read);

    /// <summary>Reads <paramref name="count"/> items, stopping at the first error.</summary>
    public ImmutableArray<T> Items<T>(int count, ItemReader<T> read)
    {
        ImmutableArray<T>.Builder items = ImmutableArray.CreateBuilder<T>(count);
        while (items.Count < count && !IsBroken)
        {
            items.Add(read(ref this));
        }

        return items.DrainToImmutable();
    }

    public Guid Guid() => _from.Guid();

    /// <summary>Reads length-prefixed bytes.</summary>
    public ReadOnlySpan<byte> Blob(int bytesMax) => _from.Bytes(Count(bytesMax));

    /// <summary>Reads a UTF-8 name of at most <see cref="NameRules.CharsMax"/> bytes.</summary>
    public string Name()
    {
        ReadOnlySpan<byte> name = Blob(NameRules.CharsMax);
        Require(Utf8.IsValid(name));
        return IsBroken ? "" : Encoding.UTF8.GetString(name);
    }

    /// <summary>Reads length-prefixed ASCII text.</summary>
    public string Text(int charsMax)
    {
        ReadOnlySpan<byte> text = Blob(charsMax);
        Require(Ascii.IsValid(text));
        return IsBroken ? "" : Encoding.ASCII.GetString(text);
    }
}
