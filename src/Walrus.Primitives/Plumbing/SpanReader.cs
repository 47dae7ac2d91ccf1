using System.Buffers.Binary;

namespace Walrus;

/// <summary>
/// Reads little-endian fields without throwing. A read past the end sets <see cref="IsFailed"/> and later reads return zero, so callers can
/// check once at the end.
/// </summary>
internal ref struct SpanReader(ReadOnlySpan<byte> from)
{
    private ReadOnlySpan<byte> _rest = from;

    /// <summary>True after a read past the end of the input, or after <see cref="Fail"/> was called.</summary>
    public bool IsFailed { get; private set; }

    /// <summary>True when nothing failed and all bytes were read.</summary>
    public readonly bool IsComplete => !IsFailed && _rest.IsEmpty;

    /// <summary>Bytes not read yet.</summary>
    public readonly int Remaining => _rest.Length;

    /// <summary>Marks the input as invalid.</summary>
    public void Fail()
    {
        IsFailed = true;
        _rest = default;
    }

    /// <summary>
    /// Returns <paramref name="value"/> if <paramref name="isValid"/> is true. Otherwise marks the reader as failed and returns the default
    /// value.
    /// </summary>
    public T Checked<T>(T value, bool isValid)
        where T : struct
    {
        if (!isValid)
        {
            Fail();
        }

        return isValid ? value : default;
    }

    /// <summary>Reads one byte.</summary>
    public byte Byte() => Bytes(sizeof(byte)) is [var value] ? value : (byte)0;

    /// <summary>Reads a little-endian unsigned 16-bit integer.</summary>
    public ushort UInt16() =>
        Bytes(sizeof(ushort)) is { IsEmpty: false } bytes ? BinaryPrimitives.ReadUInt16LittleEndian(bytes) : (ushort)0;

    /// <summary>Reads a little-endian unsigned 32-bit integer.</summary>
    public uint UInt32() => Bytes(sizeof(uint)) is { IsEmpty: false } bytes ? BinaryPrimitives.ReadUInt32LittleEndian(bytes) : 0;

    /// <summary>Reads a little-endian signed 32-bit integer.</summary>
    public int Int32() => unchecked((int)UInt32());

    /// <summary>Reads a little-endian unsigned 64-bit integer.</summary>
    public ulong UInt64() => Bytes(sizeof(ulong)) is { IsEmpty: false } bytes ? BinaryPrimitives.ReadUInt64LittleEndian(bytes) : 0;

    /// <summary>Reads a little-endian signed 64-bit integer.</summary>
    public long Int64() => unchecked((long)UInt64());

    /// <summary>Reads a 16-byte GUID in big-endian order, the order in which it is printed.</summary>
    public Guid Guid()
    {
        const int guidBytes = 16;
        return Bytes(guidBytes) is { IsEmpty: false } bytes ? new Guid(bytes, bigEndian: true) : System.Guid.Empty;
    }

    /// <summary>Reads a slice without copying. Fails if the count is negative or exceeds the remaining bytes.</summary>
    public ReadOnlySpan<byte> Bytes(int count)
    {
        if (count < 0 || count > _rest.Length)
        {
            Fail();
            return default;
        }

        ReadOnlySpan<byte> taken = _rest[..count];
        _rest = _rest[count..];
        return taken;
    }
}
