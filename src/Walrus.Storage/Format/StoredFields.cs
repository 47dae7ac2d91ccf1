using System.Text;

namespace Walrus.Storage.Format;

/// <summary>The fields of the engine's formats. A value that cannot be makes the reader fail.</summary>
internal static class StoredFields
{
    /// <summary>Eight bytes, not negative.</summary>
    public static Offset Offset(this ref SpanReader reader)
    {
        long value = reader.Int64();
        return new Offset(reader.Checked(value, value >= 0));
    }

    /// <summary>Eight bytes that are a packed position.</summary>
    public static JournalPosition Position(this ref SpanReader reader)
    {
        bool isValid = JournalPosition.TryFromPacked(reader.UInt64(), out JournalPosition position);
        return reader.Checked(position, isValid);
    }

    /// <summary>One byte of length, then so many ASCII characters. Allocates at most 255 characters.</summary>
    public static string Name(this ref SpanReader reader) => Encoding.ASCII.GetString(reader.Bytes(reader.Byte()));

    public static TopicName TopicName(this ref SpanReader reader)
    {
        bool isValid = Walrus.TopicName.TryParse(reader.Name(), out TopicName name) && name.IsPlain;
        return reader.Checked(name, isValid);
    }

    public static CursorName CursorName(this ref SpanReader reader)
    {
        bool isValid = Walrus.CursorName.TryParse(reader.Name(), out CursorName name) && name.IsPlain;
        return reader.Checked(name, isValid);
    }

    public static ValueName ValueName(this ref SpanReader reader)
    {
        bool isValid = Walrus.ValueName.TryParse(reader.Name(), out ValueName name);
        return reader.Checked(name, isValid);
    }

    /// <summary>See <see cref="Format.VarInt"/>.</summary>
    public static void VarInt(this ref SpanWriter writer, long value) => writer.Advance(Format.VarInt.Write(writer.Rest, value));

    /// <summary>One byte of length, then ASCII.</summary>
    public static void Name(this ref SpanWriter writer, string value)
    {
        writer.Byte(checked((byte)value.Length));
        writer.Advance(Encoding.ASCII.GetBytes(value, writer.Rest));
    }
}
