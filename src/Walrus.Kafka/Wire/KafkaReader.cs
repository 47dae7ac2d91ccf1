using System.Buffers.Binary;
using System.Text;

namespace Walrus.Kafka;

/// <summary>Reads one item of an array.</summary>
public delegate T ReadItem<out T>(ref KafkaReader from);

/// <summary>
/// Reads the fields of a request in one version of its layout (docs/formats/kafka-messages.txt). Never throws: the first thing that cannot be sets
/// <see cref="IsBroken"/>, and from then on everything reads as zero. A request has up to <see cref="KafkaLimits.RequestItemsMax"/> items in all its arrays,
/// and never more than it has bytes.
/// </summary>
/// <param name="bytes">What is behind the request's header. Payloads are slices of it.</param>
/// <param name="version">The version of the request.</param>
/// <param name="isFlexible">Whether that version has compact lengths and tagged fields.</param>
public ref struct KafkaReader(ReadOnlyMemory<byte> bytes, short version, bool isFlexible)
{
    private readonly ReadOnlySpan<byte> _span = bytes.Span;
    private int _at;
    private int _items;

    /// <summary>The version of the request.</summary>
    public readonly short Version => version;

    /// <summary>True once something could not be read, or a caller found a value that cannot be.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Bytes that have not been read.</summary>
    public readonly int Remaining => _span.Length - _at;

    /// <summary>The caller found something that cannot be.</summary>
    public void Break()
    {
        IsBroken = true;
        _at = _span.Length;
    }

    /// <summary>One byte, 0 or anything else.</summary>
    public bool Bool() => Int8() != 0;

    /// <summary>A signed byte.</summary>
    public sbyte Int8()
    {
        ReadOnlySpan<byte> field = Take(sizeof(sbyte));
        return field.IsEmpty ? (sbyte)0 : (sbyte)field[0];
    }

    /// <summary>A big-endian number.</summary>
    public short Int16()
    {
        ReadOnlySpan<byte> field = Take(sizeof(short));
        return field.IsEmpty ? (short)0 : BinaryPrimitives.ReadInt16BigEndian(field);
    }

    /// <inheritdoc cref="Int16"/>
    public int Int32()
    {
        ReadOnlySpan<byte> field = Take(sizeof(int));
        return field.IsEmpty ? 0 : BinaryPrimitives.ReadInt32BigEndian(field);
    }

    /// <inheritdoc cref="Int16"/>
    public long Int64()
    {
        ReadOnlySpan<byte> field = Take(sizeof(long));
        return field.IsEmpty ? 0 : BinaryPrimitives.ReadInt64BigEndian(field);
    }

    /// <summary>16 bytes in the order in which the id is printed.</summary>
    public Guid Uuid()
    {
        const int UuidBytes = 16;
        ReadOnlySpan<byte> field = Take(UuidBytes);
        return field.IsEmpty ? Guid.Empty : new Guid(field, bigEndian: true);
    }

    /// <summary>A text that has to be there; null breaks.</summary>
    public string Text()
    {
        string? text = NullableText();
        if (text is null)
        {
            Break();
        }

        return text ?? "";
    }

    /// <summary>A text, or null. What is no UTF-8 reads with replacement characters, as in Kafka.</summary>
    public string? NullableText()
    {
        int length = isFlexible ? CompactLength() : Int16();
        if (length > short.MaxValue)
        {
            Break();
            return null;
        }

        return length < 0 ? null : Encoding.UTF8.GetString(Take(length));
    }

    /// <summary>Bytes that have to be there; null breaks.</summary>
    public ReadOnlyMemory<byte> Bytes()
    {
        ReadOnlyMemory<byte>? value = NullableBytes();
        if (value is null)
        {
            Break();
        }

        return value ?? default;
    }

    /// <summary>Bytes, or null: a slice of the request.</summary>
    public ReadOnlyMemory<byte>? NullableBytes()
    {
        int length = isFlexible ? CompactLength() : Int32();
        if (length < 0)
        {
            return null;
        }

        int start = _at;
        Take(length);
        return IsBroken ? null : bytes.Slice(start, length);
    }

    /// <summary>An array of structs; null reads as empty. Each item ends with its tagged fields.</summary>
    public T[] Structs<T>(ReadItem<T> read) => NullableStructs(read) ?? [];

    /// <summary>An array of structs, or null.</summary>
    public T[]? NullableStructs<T>(ReadItem<T> read)
    {
        int count = Count();
        if (count < 0)
        {
            return null;
        }

        T[] items = new T[count];
        for (int i = 0; i < count && !IsBroken; i++)
        {
            items[i] = read(ref this);
            EndStruct();
        }

        return IsBroken ? [] : items;
    }

    /// <summary>An array of plain values; null reads as empty.</summary>
    public T[] Values<T>(ReadItem<T> read) => NullableValues(read) ?? [];

    /// <summary>An array of plain values, or null.</summary>
    public T[]? NullableValues<T>(ReadItem<T> read)
    {
        int count = Count();
        if (count < 0)
        {
            return null;
        }

        T[] items = new T[count];
        for (int i = 0; i < count && !IsBroken; i++)
        {
            items[i] = read(ref this);
        }

        return IsBroken ? [] : items;
    }

    /// <summary>What a struct ends with in flexible versions: tagged fields, all of which are passed over.</summary>
    public void EndStruct()
    {
        if (!isFlexible)
        {
            return;
        }

        for (uint left = UnsignedVarint(); left > 0 && !IsBroken; left--)
        {
            UnsignedVarint();
            uint size = UnsignedVarint();
            Take(size > int.MaxValue ? int.MaxValue : (int)size);
        }
    }

    /// <summary>How many items follow, -1 for null.</summary>
    private int Count()
    {
        int count = isFlexible ? CompactLength() : Int32();
        if (count > Math.Min(Remaining, KafkaLimits.RequestItemsMax - _items))
        {
            Break();
        }

        _items += Math.Max(count, 0);
        return IsBroken ? 0 : Math.Max(count, -1);
    }

    private int CompactLength()
    {
        uint length = UnsignedVarint();
        if (length > int.MaxValue)
        {
            Break();
            return 0;
        }

        return (int)length - 1;
    }

    private uint UnsignedVarint()
    {
        const int BytesMax = 5;
        uint value = 0;
        for (int i = 0; i < BytesMax; i++)
        {
            ReadOnlySpan<byte> next = Take(1);
            if (next.IsEmpty)
            {
                return 0;
            }

            value |= (uint)(next[0] & 0x7F) << (7 * i);
            if (next[0] < 0x80)
            {
                return value;
            }
        }

        Break();
        return 0;
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count < 0 || count > Remaining)
        {
            Break();
            return default;
        }

        ReadOnlySpan<byte> taken = _span.Slice(_at, count);
        _at += count;
        return taken;
    }
}
