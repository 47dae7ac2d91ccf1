using System.Buffers.Binary;

namespace Walrus.Storage.Format;

internal enum HeaderCheck
{
    /// <summary>The header has a supported version and a valid checksum.</summary>
    Good,

    /// <summary>All zeros: the file is allocated but unused.</summary>
    Blank,

    /// <summary>The input is shorter than a file header.</summary>
    Truncated,

    /// <summary>The magic bytes do not match.</summary>
    BadMagic,

    /// <summary>The header is intact, but this release does not support its format version.</summary>
    BadVersion,

    /// <summary>The checksum does not match.</summary>
    BadCrc,

    /// <summary>The checksum is valid, but a field is out of range.</summary>
    BadValue,
}

/// <summary>
/// The 4096-byte header of journal and pack files: 8 magic bytes, u32 version, fields, zero padding and a final CRC-32C. All versions keep
/// this layout, so that a newer file can be distinguished from a corrupt one.
/// </summary>
internal static class HeaderBlock
{
    /// <summary>The size of a file header in bytes: one memory page, and a whole number of disk sectors.</summary>
    public const int Bytes = 4096;

    private const int MagicBytes = 8;
    private const int FieldsAt = MagicBytes + sizeof(uint);
    private const int CrcAt = Bytes - sizeof(uint);

    /// <summary>
    /// Clears the block, writes the magic and version, and returns a writer for the fields. Call <see cref="End"/> afterwards.
    /// </summary>
    public static SpanWriter Begin(Span<byte> block, ReadOnlySpan<byte> magic, uint version)
    {
        block = block[..Bytes];
        block.Clear();
        magic.CopyTo(block[..MagicBytes]);
        BinaryPrimitives.WriteUInt32LittleEndian(block[MagicBytes..], version);
        return new SpanWriter(block[FieldsAt..CrcAt]);
    }

    /// <summary>Writes the checksum.</summary>
    public static void End(Span<byte> block) =>
        BinaryPrimitives.WriteUInt32LittleEndian(block[CrcAt..Bytes], Crc32C.Compute(block[..CrcAt]));

    /// <summary>Validates the magic, checksum and version, in that order. The outputs are valid only on success.</summary>
    public static HeaderCheck TryBegin(
        ReadOnlySpan<byte> from, ReadOnlySpan<byte> magic, uint newest, out uint version, out SpanReader fields)
    {
        version = 0;
        fields = default;
        if (from.Length < Bytes)
        {
            return HeaderCheck.Truncated;
        }

        ReadOnlySpan<byte> block = from[..Bytes];
        version = BinaryPrimitives.ReadUInt32LittleEndian(block[MagicBytes..]);
        fields = new SpanReader(block[FieldsAt..CrcAt]);
        return version switch
        {
            _ when !block.ContainsAnyExcept((byte)0) => HeaderCheck.Blank,
            _ when !block.StartsWith(magic) => HeaderCheck.BadMagic,
            _ when BinaryPrimitives.ReadUInt32LittleEndian(block[CrcAt..]) != Crc32C.Compute(block[..CrcAt]) => HeaderCheck.BadCrc,
            _ => version == 0 || version > newest ? HeaderCheck.BadVersion : HeaderCheck.Good,
        };
    }
}
