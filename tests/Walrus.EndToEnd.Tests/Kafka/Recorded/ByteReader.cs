namespace Walrus.EndToEnd.Tests.Kafka.Recorded;

/// <summary>Reads bytes from first to last.</summary>
internal sealed class ByteReader(byte[] bytes)
{
    private int _at;

    /// <summary>Bytes that are left.</summary>
    public int Left => bytes.Length - _at;

    public byte[] Take(int count)
    {
        count.ShouldBeInRange(0, Left, "it ends early");
        _at += count;
        return bytes[(_at - count).._at];
    }

    /// <summary>A signed number, big-endian.</summary>
    public long Number(int size)
    {
        long value = 0;
        foreach (byte next in Take(size))
        {
            value = (value << 8) | next;
        }

        int unused = 64 - (size * 8);
        return value << unused >> unused;
    }

    public int Varint() => (int)LongVarint();

    /// <summary>A signed number as records have them.</summary>
    public long ZigZag()
    {
        ulong value = LongVarint();
        return (long)(value >> 1) ^ -(long)(value & 1);
    }

    /// <summary>The length of a text, of bytes or of an array; -1 for null.</summary>
    public int Length(bool isFlexible, bool wide) => isFlexible ? Varint() - 1 : (int)Number(wide ? sizeof(int) : sizeof(short));

    private ulong LongVarint()
    {
        ulong value = 0;
        for (int shift = 0; ; shift += 7)
        {
            byte next = Take(1)[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }
    }
}
