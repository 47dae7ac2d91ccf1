using System.Numerics;

namespace Walrus.Protocol;

/// <summary>
/// Encodes and decodes the zigzag variable-length integers of Kafka records: seven bits per byte, least significant first, with the top bit
/// set in all bytes but the last (docs/internals/formats/record-batch.md).
/// </summary>
internal static class VarInt
{
    /// <summary>The maximum length of an encoded number, in bytes.</summary>
    public const int BytesMax = 10;

    private const int BitsPerByte = 7;
    private const byte More = 0x80;

    /// <summary>Returns the encoded length of the value, in bytes.</summary>
    public static int Length(long value) => (BitOperations.Log2(ZigZag(value) | 1) / BitsPerByte) + 1;

    /// <summary>Writes the shortest encoding, and returns its length.</summary>
    public static int Write(Span<byte> into, long value)
    {
        int at = 0;
        ulong rest = ZigZag(value);
        for (; rest >= More; rest >>= BitsPerByte)
        {
            into[at++] = (byte)(rest | More);
        }

        into[at++] = (byte)rest;
        return at;
    }

    /// <summary>Decodes one number. Returns false, and consumes nothing, if the number is truncated or has more than 64 bits.</summary>
    public static bool TryRead(ReadOnlySpan<byte> from, out long value, out int consumed)
    {
        ulong bits = 0;
        for (int at = 0; at < Math.Min(from.Length, BytesMax); at++)
        {
            bits |= (ulong)(from[at] & ~More) << (at * BitsPerByte);
            if (from[at] < More && (at < BytesMax - 1 || from[at] <= 1))
            {
                value = (long)(bits >> 1) ^ -(long)(bits & 1);
                consumed = at + 1;
                return true;
            }
        }

        value = 0;
        consumed = 0;
        return false;
    }

    private static ulong ZigZag(long value) => (ulong)((value << 1) ^ (value >> 63));
}
