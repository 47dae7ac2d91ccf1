using System.Buffers;
using System.Buffers.Binary;

namespace Walrus.Protocol;

/// <summary>
/// Writes frames whose length is known in advance: <c>[u32 little-endian: length][length bytes]</c>. For a frame of unknown length, use
/// <see cref="FrameBuffer"/>. See also <see cref="FrameReader"/>.
/// </summary>
internal static class FrameWriter
{
    /// <summary>The size of the frame header, in bytes.</summary>
    public const int HeaderBytes = sizeof(uint);

    /// <summary>Writes one frame with <paramref name="body"/>. An empty body is not a valid frame and is rejected.</summary>
    /// <exception cref="ArgumentException">The body is empty.</exception>
    public static void Write(IBufferWriter<byte> output, ReadOnlySpan<byte> body)
    {
        ArgumentNullException.ThrowIfNull(output);
        Span<byte> frame = output.GetSpan(HeaderBytes + body.Length);
        WriteHeader(frame, body.Length);
        body.CopyTo(frame[HeaderBytes..]);
        output.Advance(HeaderBytes + body.Length);
    }

    /// <summary>Writes the header only; exactly <paramref name="bodyBytes"/> bytes must follow.</summary>
    /// <exception cref="ArgumentException">The length is below 1.</exception>
    public static void WriteHeader(IBufferWriter<byte> output, int bodyBytes)
    {
        ArgumentNullException.ThrowIfNull(output);
        WriteHeader(output.GetSpan(HeaderBytes), bodyBytes);
        output.Advance(HeaderBytes);
    }

    /// <summary>
    /// Writes the header at the start of <paramref name="destination"/>, which must have at least <see cref="HeaderBytes"/> bytes.
    /// </summary>
    /// <exception cref="ArgumentException">The length is below 1.</exception>
    public static void WriteHeader(Span<byte> destination, int bodyBytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(bodyBytes, 1);
        BinaryPrimitives.WriteUInt32LittleEndian(destination, (uint)bodyBytes);
    }
}
