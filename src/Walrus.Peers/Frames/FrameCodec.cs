using System.Buffers;

namespace Walrus.Peers;

/// <summary>
/// Encodes and decodes frames (docs/internals/formats/peer-frames.md):
/// <code>
/// u24 magic "WLP" | u8 version | u8 kind | u8 flags 0 | u16 channel | u16 code | u16 reserved 0
/// | u32 payload bytes | u64 correlation | u32 CRC-32C | payload
/// </code>
/// Little-endian. The checksum covers all other fields. Decoding never throws or allocates.
/// </summary>
internal static class FrameCodec
{
    /// <summary>The size of the frame header, including the checksum.</summary>
    public const int HeaderBytes = ChecksumAt + sizeof(uint);

    /// <summary>The version of the frame format.</summary>
    public const byte Version = 1;

    private const int VersionAt = 3;
    private const int ChecksumAt = 24;

    private static ReadOnlySpan<byte> Magic => "WLP"u8;

    /// <summary>Encodes a frame. <paramref name="destination"/> must be large enough for header and payload.</summary>
    public static void Write(Span<byte> destination, in FrameHeader header, in PeerPayload payload)
    {
        SpanWriter head = new(destination);
        head.Bytes(Magic);
        head.Byte(Version);
        head.Byte((byte)header.Kind);
        head.Byte(0);
        head.UInt16(header.Channel);
        head.UInt16(header.Code);
        head.UInt16(0);
        head.Int32(payload.Length);
        head.UInt64(header.Correlation);
        Span<byte> body = destination.Slice(HeaderBytes, payload.Length);
        payload.Head.Span.CopyTo(body);
        payload.Body.Span.CopyTo(body[payload.Head.Length..]);
        head.UInt32(Crc32C.Append(Crc32C.Compute(destination[..ChecksumAt]), body));
    }

    /// <summary>
    /// Decodes the next frame and advances <paramref name="buffer"/>. An oversized length is rejected as soon as the header is complete,
    /// before the payload is buffered.
    /// </summary>
    public static FrameStatus TryRead(ref ReadOnlySequence<byte> buffer, int payloadBytesMax, out Frame frame)
    {
        frame = default;
        Span<byte> copy = stackalloc byte[HeaderBytes];
        ReadOnlySpan<byte> head = Front(buffer, copy);
        if (!Magic.StartsWith(head[..Math.Min(head.Length, Magic.Length)]))
        {
            return FrameStatus.BadMagic;
        }

        if (head.Length > VersionAt && head[VersionAt] != Version)
        {
            return FrameStatus.BadVersion;
        }

        if (head.Length < HeaderBytes)
        {
            return FrameStatus.NeedMore;
        }

        SpanReader fields = new(head[(VersionAt + 1)..]);
        FrameKind kind = (FrameKind)fields.Byte();
        byte flags = fields.Byte();
        ushort channel = fields.UInt16();
        ushort code = fields.UInt16();
        ushort reserved = fields.UInt16();
        uint length = fields.UInt32();
        ulong correlation = fields.UInt64();
        if (length > (uint)payloadBytesMax)
        {
            return FrameStatus.TooLong;
        }

        if (buffer.Length < HeaderBytes + length)
        {
            return FrameStatus.NeedMore;
        }

        ReadOnlySequence<byte> payload = buffer.Slice(HeaderBytes, length);
        if (Checksum(head, payload) != fields.UInt32())
        {
            return FrameStatus.BadChecksum;
        }

        if (!IsKnown(kind) || flags != 0 || reserved != 0)
        {
            return FrameStatus.BadHeader;
        }

        frame = new Frame(new FrameHeader(kind, channel, code, correlation), payload);
        buffer = buffer.Slice(payload.End);
        return FrameStatus.Frame;
    }

    private static ReadOnlySpan<byte> Front(in ReadOnlySequence<byte> buffer, Span<byte> copy)
    {
        ReadOnlySpan<byte> first = buffer.FirstSpan;
        if (first.Length >= HeaderBytes)
        {
            return first[..HeaderBytes];
        }

        int bytes = (int)Math.Min(buffer.Length, HeaderBytes);
        buffer.Slice(0, bytes).CopyTo(copy);
        return copy[..bytes];
    }

    private static uint Checksum(ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload)
    {
        uint crc = Crc32C.Compute(head[..ChecksumAt]);
        if (payload.IsSingleSegment)
        {
            return Crc32C.Append(crc, payload.FirstSpan);
        }

        foreach (ReadOnlyMemory<byte> piece in payload)
        {
            crc = Crc32C.Append(crc, piece.Span);
        }

        return crc;
    }

    private static bool IsKnown(FrameKind kind) =>
        kind is (>= FrameKind.Hello and <= FrameKind.Proof) or (>= FrameKind.Message and <= FrameKind.Refusal);
}
