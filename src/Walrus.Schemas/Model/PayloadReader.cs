using System.Text.Unicode;

namespace Walrus.Schemas;

/// <summary>Reads the variable-length integers and byte ranges that Avro and Protobuf share.</summary>
internal sealed class PayloadReader(ReadOnlyMemory<byte> bytes)
{
    public ReadOnlyMemory<byte> Rest { get; private set; } = bytes;

    public static long Unzigzag(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);

    public static ReadOnlySpan<byte> CheckUtf8(ReadOnlyMemory<byte> text) =>
        Utf8.IsValid(text.Span) ? text.Span : throw new SchemaException("a string is not valid UTF-8");

    public ReadOnlyMemory<byte> Take(long count)
    {
        SchemaException.Require(count >= 0 && count <= Rest.Length, "the payload ends in the middle of a value");
        ReadOnlyMemory<byte> taken = Rest[..(int)count];
        Rest = Rest[(int)count..];
        return taken;
    }

    public ulong Varint()
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte next = Take(1).Span[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw new SchemaException("an integer is longer than 10 bytes");
    }

    public long Zigzag() => Unzigzag(Varint());
}
