using System.Buffers;
using System.Text;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// A fluent writer for the canonical field encoding of docs/internals/formats/metadata.md. Equal values produce equal bytes.
/// </summary>
internal readonly ref struct MetadataWriter(IBufferWriter<byte> into)
{
    private const int NumberBytesMax = 9;
    private const int GuidBytes = 16;

    public delegate MetadataWriter ItemWriter<in T>(MetadataWriter into, T item);

    public MetadataWriter Byte(byte value)
    {
        into.GetSpan(1)[0] = value;
        return Advance(1);
    }

    public MetadataWriter Flag(bool value) => Byte(value ? (byte)1 : (byte)0);

    /// <summary>Writes an unsigned LEB128 varint.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative or above <see cref="Offset.NumberMax"/>.</exception>
    public MetadataWriter Number(long value)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value, Offset.NumberMax);
        Span<byte> bytes = into.GetSpan(NumberBytesMax);
        int length = 0;
        while (value >= 0x80)
        {
            bytes[length++] = (byte)(value | 0x80);
            value >>= 7;
        }

        bytes[length++] = (byte)value;
        return Advance(length);
    }

    /// <summary>Writes a varint, or nothing for null. The caller encodes its presence separately.</summary>
    public MetadataWriter NumberIfAny(long? value) => value is { } number ? Number(number) : this;

    /// <summary>Writes a zigzag-encoded varint.</summary>
    public MetadataWriter Signed(long value) => Number((value << 1) ^ (value >> 63));

    public MetadataWriter Guid(Guid value)
    {
        value.TryWriteBytes(into.GetSpan(GuidBytes), bigEndian: true, out _);
        return Advance(GuidBytes);
    }

    /// <summary>Writes length-prefixed bytes.</summary>
    public MetadataWriter Blob(scoped ReadOnlySpan<byte> value)
    {
        Number(value.Length);
        value.CopyTo(into.GetSpan(value.Length));
        return Advance(value.Length);
    }

    /// <summary>Writes a length-prefixed UTF-8 name.</summary>
    public MetadataWriter Name(string value)
    {
        int length = Encoding.UTF8.GetByteCount(value);
        Number(length);
        return Advance(Encoding.UTF8.GetBytes(value, into.GetSpan(length)));
    }

    /// <summary>Writes length-prefixed text, which must be ASCII.</summary>
    public MetadataWriter Text(string value) => Blob(Encoding.ASCII.GetBytes(value));

    /// <summary>Writes a count-prefixed list.</summary>
    public MetadataWriter List<T>(IEnumerable<T> items, ItemWriter<T> write) => Number(items.Count()).Items(items, write);

    /// <summary>Writes items without a count.</summary>
    public MetadataWriter Items<T>(IEnumerable<T> items, ItemWriter<T> write)
    {
        foreach (T item in items)
        {
            write(this, item);
        }

        return this;
    }

    private MetadataWriter Advance(int bytes)
    {
        into.Advance(bytes);
        return this;
    }
}
