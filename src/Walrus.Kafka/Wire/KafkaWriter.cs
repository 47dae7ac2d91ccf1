using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Walrus.Kafka;

/// <summary>Writes one item of an array.</summary>
public delegate void WriteItem<in T>(KafkaWriter to, T item);

/// <summary>Encodes Kafka protocol fields for one API version. Flexible versions use compact lengths and tagged fields.</summary>
public readonly ref struct KafkaWriter(IBufferWriter<byte> into, short version, bool isFlexible)
{
    private const int VarintBytesMax = 5;
    private const int UuidBytes = 16;

    /// <summary>Saves two interface calls for each field, which Native AOT cannot devirtualize.</summary>
    private ResponseBuffer? Response => into as ResponseBuffer;

    /// <summary>The API version that is being written.</summary>
    public short Version => version;

    /// <summary>Writes bytes that are already encoded, without a length prefix.</summary>
    public void Raw(ReadOnlySpan<byte> bytes) => into.Write(bytes);

    /// <summary>Writes a Boolean as one byte.</summary>
    public void Bool(bool value) => Int8(value ? (sbyte)1 : (sbyte)0);

    /// <summary>Writes a signed byte.</summary>
    public void Int8(sbyte value)
    {
        GetSpan(sizeof(sbyte))[0] = (byte)value;
        Advance(sizeof(sbyte));
    }

    /// <summary>Writes a big-endian integer.</summary>
    public void Int16(short value)
    {
        BinaryPrimitives.WriteInt16BigEndian(GetSpan(sizeof(short)), value);
        Advance(sizeof(short));
    }

    /// <inheritdoc cref="Int16"/>
    public void Int32(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(GetSpan(sizeof(int)), value);
        Advance(sizeof(int));
    }

    /// <inheritdoc cref="Int16"/>
    public void Int64(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(GetSpan(sizeof(long)), value);
        Advance(sizeof(long));
    }

    /// <summary>Writes an error code.</summary>
    public void Error(KafkaError error)
    {
        if (error.IsFailure() && Response is { } response)
        {
            response.HasFailure = true;
        }

        Int16((short)error);
    }

    /// <summary>Writes a 16-byte, big-endian UUID.</summary>
    public void Uuid(Guid value)
    {
        value.TryWriteBytes(GetSpan(UuidBytes), bigEndian: true, out _);
        Advance(UuidBytes);
    }

    /// <summary>Writes a nullable UTF-8 string.</summary>
    public void Text(string? value)
    {
        int length = value is null ? -1 : Encoding.UTF8.GetByteCount(value);
        if (isFlexible)
        {
            UnsignedVarint((uint)(length + 1));
        }
        else
        {
            Int16(checked((short)length));
        }

        if (length > 0)
        {
            Advance(Encoding.UTF8.GetBytes(value, GetSpan(length)));
        }
    }

    /// <summary>Writes a length-prefixed byte field.</summary>
    public void Bytes(ReadOnlySpan<byte> value)
    {
        BytesLength(value.Length);
        into.Write(value);
    }

    /// <summary>
    /// Writes a length-prefixed byte field. A <see cref="ResponseBuffer"/> may reference the memory instead of copying it, so the memory
    /// must stay valid until the response has been sent.
    /// </summary>
    public void Borrowed(ReadOnlyMemory<byte> value)
    {
        BytesLength(value.Length);
        if (Response is { } answer)
        {
            answer.Borrow(value);
        }
        else
        {
            into.Write(value.Span);
        }
    }

    private void BytesLength(int length)
    {
        if (isFlexible)
        {
            UnsignedVarint((uint)(length + 1));
        }
        else
        {
            Int32(length);
        }
    }

    /// <summary>Writes a nullable array of structs that have no tagged fields.</summary>
    public void Structs<T>(IReadOnlyCollection<T>? items, WriteItem<T> write)
    {
        Count(items?.Count ?? -1);
        foreach (T item in items ?? [])
        {
            write(this, item);
            EndStruct();
        }
    }

    /// <summary>Writes an array of structs. <paramref name="write"/> must also write each item's tagged fields.</summary>
    public void TaggedStructs<T>(IReadOnlyCollection<T> items, WriteItem<T> write)
    {
        Count(items.Count);
        foreach (T item in items)
        {
            write(this, item);
        }
    }

    /// <summary>Writes a nullable array of primitive values.</summary>
    public void Values<T>(IReadOnlyCollection<T>? items, WriteItem<T> write)
    {
        Count(items?.Count ?? -1);
        foreach (T item in items ?? [])
        {
            write(this, item);
        }
    }

    /// <summary>Writes an array length, or -1 for null. The caller writes the items.</summary>
    public void Count(int count)
    {
        if (isFlexible)
        {
            UnsignedVarint((uint)(count + 1));
        }
        else
        {
            Int32(count);
        }
    }

    /// <summary>Ends a struct with an empty tag buffer, in flexible versions.</summary>
    public void EndStruct() => Tags(0);

    /// <summary>Writes the number of tagged fields that follow, in flexible versions.</summary>
    public void Tags(int count)
    {
        if (isFlexible)
        {
            UnsignedVarint((uint)count);
        }
    }

    /// <summary>Writes a tagged field's number and size in bytes. Tags must be written in ascending order.</summary>
    public void Tag(int tag, int size)
    {
        UnsignedVarint((uint)tag);
        UnsignedVarint((uint)size);
    }

    /// <summary>Writes a tagged field whose size is not known in advance.</summary>
    public void Tagged<T>(int tag, T value, WriteItem<T> write)
    {
        ArrayBufferWriter<byte> field = new();
        write(new KafkaWriter(field, version, isFlexible), value);
        Tag(tag, field.WrittenCount);
        Raw(field.WrittenSpan);
    }

    private Span<byte> GetSpan(int bytes) => Response is { } response ? response.GetSpan(bytes) : into.GetSpan(bytes);

    private void Advance(int bytes)
    {
        if (Response is { } response)
        {
            response.Advance(bytes);
        }
        else
        {
            into.Advance(bytes);
        }
    }

    private void UnsignedVarint(uint value)
    {
        Span<byte> bytes = GetSpan(VarintBytesMax);
        int length = 0;
        while (value >= 0x80)
        {
            bytes[length++] = (byte)(value | 0x80);
            value >>= 7;
        }

        bytes[length++] = (byte)value;
        Advance(length);
    }
}
