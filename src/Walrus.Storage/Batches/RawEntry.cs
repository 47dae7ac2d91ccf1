using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>An encoded entry that can be copied to another batch with new offset and timestamp deltas.</summary>
internal readonly ref struct RawEntry(byte attributes, long timeDelta, long offsetDelta, ReadOnlySpan<byte> fields)
{
    private readonly ReadOnlySpan<byte> _fields = fields;

    /// <summary>Milliseconds relative to the batch's base timestamp.</summary>
    public long TimeDelta => timeDelta;

    public long OffsetDelta => offsetDelta;

    /// <summary>
    /// Parses and consumes the first entry of <paramref name="rest"/>. Returns false if the entry's length or deltas are malformed.
    /// </summary>
    public static bool TryTake(scoped ref ReadOnlySpan<byte> rest, out RawEntry entry)
    {
        entry = default;
        if (!VarInt.TryRead(rest, out long length, out int lengthBytes) || length < 1 || length > rest.Length - lengthBytes)
        {
            return false;
        }

        ReadOnlySpan<byte> body = rest.Slice(lengthBytes, (int)length);
        rest = rest[(lengthBytes + (int)length)..];
        if (!VarInt.TryRead(body[1..], out long time, out int timeBytes)
            || !VarInt.TryRead(body[(1 + timeBytes)..], out long offset, out int offsetBytes))
        {
            return false;
        }

        entry = new RawEntry(body[0], time, offset, body[(1 + timeBytes + offsetBytes)..]);
        return true;
    }

    /// <summary>Writes the entry with shifted deltas. Returns false if it does not fit.</summary>
    public bool TryWrite(scoped ref SpanWriter writer, long timeShift, long offsetShift)
    {
        long time = unchecked(timeDelta + timeShift);
        long offset = offsetDelta + offsetShift;
        long body = 1L + VarInt.Length(time) + VarInt.Length(offset) + _fields.Length;
        if (VarInt.Length(body) + body > writer.Rest.Length)
        {
            return false;
        }

        writer.VarInt(body);
        writer.Byte(attributes);
        writer.VarInt(time);
        writer.VarInt(offset);
        writer.Bytes(_fields);
        return true;
    }
}
