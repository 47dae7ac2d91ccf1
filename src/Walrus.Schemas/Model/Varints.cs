namespace Walrus.Schemas;

/// <summary>Writes the variable-length integers that <see cref="PayloadReader"/> reads.</summary>
internal static class Varints
{
    public static void AddVarint(this List<byte> bytes, ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            bytes.Add((byte)(value | 0x80));
        }

        bytes.Add((byte)value);
    }

    public static void AddZigzag(this List<byte> bytes, long value) => bytes.AddVarint((ulong)((value << 1) ^ (value >> 63)));
}
