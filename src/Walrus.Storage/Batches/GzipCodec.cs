using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>gzip (RFC 1952). The last four bytes hold the uncompressed size.</summary>
internal sealed class GzipCodec : ICodec
{
    /// <summary>The minimum size of a gzip stream: its header and trailer.</summary>
    private const int BytesMin = 18;

    /// <summary>Java's decoder recurses for each empty member, so thousands of them overflow a consumer's stack.</summary>
    private const int EmptyMembersMax = 16;

    private const int EmptyMemberBytes = 20;
    private const int FlagsAt = 3;

    /// <inheritdoc/>
    public CompressionCode Code => CompressionCode.Gzip;

    private static ReadOnlySpan<byte> Magic => [0x1F, 0x8B];

    /// <summary>The magic bytes, and the method deflate.</summary>
    private static ReadOnlySpan<byte> DeflateMagic => [0x1F, 0x8B, 8];

    /// <summary>An empty deflate stream, and its trailer.</summary>
    private static ReadOnlySpan<byte> EmptyContent => [3, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <inheritdoc/>
    public int Compress(ReadOnlySpan<byte> plain, Span<byte> into, int level) =>
        GZipEncoder.TryCompress(plain, into, out int written, level) ? written : 0;

    /// <inheritdoc/>
    public long? ClaimedBytes(ReadOnlySpan<byte> compressed) => compressed.Length >= BytesMin ? SizeAtEnd(compressed) : null;

    /// <summary>Also reads what earlier releases stored: several members, or other bytes after them, if the size at the end fits.</summary>
    public DecompressStatus Decompress(ReadOnlySpan<byte> compressed, Span<byte> into, out int written)
    {
        written = 0;
        compressed = TrimEmptyMembers(compressed, int.MaxValue);
        if (compressed.Length < BytesMin || !compressed.StartsWith(Magic))
        {
            return DecompressStatus.Damaged;
        }

        using GZipDecoder decoder = new();
        ReadOnlySpan<byte> rest = compressed;
        OperationStatus status = OperationStatus.Done;
        while (status == OperationStatus.Done && rest.StartsWith(Magic))
        {
            status = ReadMember(decoder, ref rest, into[written..], out int memberBytes);
            written += memberBytes;
        }

        return StatusOf(status, isIntact: status != OperationStatus.InvalidData && written == SizeAtEnd(compressed));
    }

    /// <summary>librdkafka reads only the first member, and silently skips the records of the others.</summary>
    public DecompressStatus DecompressStrictly(ReadOnlySpan<byte> compressed, Span<byte> into, out int written)
    {
        using GZipDecoder decoder = new();
        ReadOnlySpan<byte> rest = TrimEmptyMembers(compressed, EmptyMembersMax);
        OperationStatus status = ReadMember(decoder, ref rest, into, out written);
        return StatusOf(status, isIntact: status == OperationStatus.Done && rest.IsEmpty);
    }

    /// <summary>Removes the members without content or optional header fields that follow the last records.</summary>
    private static ReadOnlySpan<byte> TrimEmptyMembers(ReadOnlySpan<byte> members, int countMax)
    {
        for (int count = 0; count < countMax && members.Length > EmptyMemberBytes; count++)
        {
            ReadOnlySpan<byte> last = members[^EmptyMemberBytes..];
            if (!last.StartsWith(DeflateMagic) || last[FlagsAt] > 1 || !last.EndsWith(EmptyContent))
            {
                break;
            }

            members = members[..^EmptyMemberBytes];
        }

        return members;
    }

    /// <summary>Decompresses one member, and advances <paramref name="rest"/> past it.</summary>
    private static OperationStatus ReadMember(GZipDecoder decoder, ref ReadOnlySpan<byte> rest, Span<byte> into, out int written)
    {
        decoder.Reset();
        OperationStatus status = decoder.Decompress(rest, into, out int consumed, out written);
        rest = rest[consumed..];
        if (status != OperationStatus.DestinationTooSmall)
        {
            return status;
        }

        // The decoder stops at a full buffer, even if only the trailer is left.
        Span<byte> spare = stackalloc byte[1];
        status = decoder.Decompress(rest, spare, out consumed, out int excess);
        rest = rest[consumed..];
        return excess > 0 ? OperationStatus.DestinationTooSmall : status;
    }

    private static DecompressStatus StatusOf(OperationStatus status, bool isIntact)
    {
        if (status == OperationStatus.DestinationTooSmall)
        {
            return DecompressStatus.TooSmall;
        }

        return isIntact ? DecompressStatus.Done : DecompressStatus.Damaged;
    }

    private static uint SizeAtEnd(ReadOnlySpan<byte> members) => BinaryPrimitives.ReadUInt32LittleEndian(members[^sizeof(uint)..]);
}
