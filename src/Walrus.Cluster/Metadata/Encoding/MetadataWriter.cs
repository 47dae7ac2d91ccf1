using System.Buffers;
using System.Text;

namespace Walrus.Cluster;

/// <summary>
/// Writes the fields of docs/formats/metadata.md; each call returns the writer. Each value has one form only, so equal things give equal bytes.
/// </summary>
internal readonly ref struct MetadataWriter(IBufferWriter<byte> into)
{
    private const int NumberBytesMax = 9;
    private const int GuidBytes = 16;

    /// <summary>Writes one item of a list.</summary>
    public delegate MetadataWriter ItemWriter<in T>(MetadataWriter into, T item);

    public MetadataWriter Byte(byte value)
    {
        into.GetSpan(1)[0] = value;
        return Advance(1);
    }

    public MetadataWriter Flag(bool value) => Byte(value ? (byte)1 : (byte)0);

    /// <summary>Seven bits a byte, lowest first, the top bit set in all bytes but the last.</summary>
    /// <exception cref="ArgumentOutOfRangeException">Negative or above <see cref="Limits.MetadataNumberMax"/>: no such number is in metadata.</exception>
    public MetadataWriter Number(long value)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value, Limits.MetadataNumberMax);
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

    /// <summary>Nothing for null: a flag before it has told whether it is there.</summary>
    public MetadataWriter NumberIfAny(long? value) => value is { } number ? Number(number) : this;

    /// <summary>A number that may be negative: 0, -1, 1, -2 and so on are written as 0, 1, 2, 3.</summary>
    public MetadataWriter Signed(long value) => Number((value << 1) ^ (value >> 63));

    public MetadataWriter Guid(Guid value)
    {
        value.TryWriteBytes(into.GetSpan(GuidBytes), bigEndian: true, out _);
        return Advance(GuidBytes);
    }

    /// <summary>Length and bytes.</summary>
    public MetadataWriter Blob(scoped ReadOnlySpan<byte> value)
    {
        Number(value.Length);
        value.CopyTo(into.GetSpan(value.Length));
        return Advance(value.Length);
    }

    /// <summary>The name of a topic or a cursor: length and UTF-8 bytes.</summary>
    public MetadataWriter Name(string value)
    {
        int length = Encoding.UTF8.GetByteCount(value);
        Number(length);
        return Advance(Encoding.UTF8.GetBytes(value, into.GetSpan(length)));
    }

    /// <summary>Length and ASCII bytes. What is written here has been checked to be ASCII.</summary>
    public MetadataWriter Text(string value) => Blob(Encoding.ASCII.GetBytes(value));

    /// <summary>The count, and the items.</summary>
    public MetadataWriter List<T>(IEnumerable<T> items, ItemWriter<T> write) => Number(items.Count()).Items(items, write);

    /// <summary>The items without a count.</summary>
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
