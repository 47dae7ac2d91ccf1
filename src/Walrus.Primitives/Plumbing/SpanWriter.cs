using System.Buffers.Binary;

namespace Walrus;

/// <summary>
/// Writes little-endian fields sequentially into a span, which the caller must make large enough. Writing past the end throws
/// <see cref="ArgumentException"/> or <see cref="IndexOutOfRangeException"/>.
/// </summary>
internal ref struct SpanWriter(Span<byte> into)
{
    private readonly Span<byte> _into = into;

    /// <summary>Bytes written so far.</summary>
    public int Written { get; private set; }

    /// <summary>The unwritten part of the buffer.</summary>
    public readonly Span<byte> Rest => _into[Written..];

    /// <summary>Advances the write position past bytes that the caller wrote directly into <see cref="Rest"/>.</summary>
    public void Advance(int bytes) => Written += bytes;

    /// <summary>Writes one byte.</summary>
    public void Byte(byte value) => _into[Written++] = value;

    /// <summary>Writes a little-endian unsigned 16-bit integer.</summary>
    public void UInt16(ushort value)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(Rest, value);
        Written += sizeof(ushort);
    }

    /// <summary>Writes a little-endian unsigned 32-bit integer.</summary>
    public void UInt32(uint value)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(Rest, value);
        Written += sizeof(uint);
    }

    /// <summary>Writes a little-endian signed 32-bit integer.</summary>
    public void Int32(int value) => UInt32(unchecked((uint)value));

    /// <summary>Writes a little-endian unsigned 64-bit integer.</summary>
    public void UInt64(ulong value)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(Rest, value);
        Written += sizeof(ulong);
    }

    /// <summary>Writes a little-endian signed 64-bit integer.</summary>
    public void Int64(long value) => UInt64(unchecked((ulong)value));

    /// <summary>Writes a 16-byte GUID in big-endian order, the order in which it is printed.</summary>
    public void Guid(Guid value)
    {
        value.TryWriteBytes(Rest, bigEndian: true, out int bytes);
        Written += bytes;
    }

    /// <summary>Writes the bytes unchanged, without a length prefix.</summary>
    public void Bytes(scoped ReadOnlySpan<byte> value)
    {
        value.CopyTo(Rest);
        Written += value.Length;
    }
}
