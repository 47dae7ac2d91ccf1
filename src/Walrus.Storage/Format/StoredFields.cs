using System.Text;

namespace Walrus.Storage.Format;

/// <summary>
/// Reads and writes on-disk field types. Reading an invalid value marks the <see cref="SpanReader"/> as failed instead of throwing.
/// </summary>
internal static class StoredFields
{
    /// <summary>Reads a non-negative int64.</summary>
    public static Offset Offset(this ref SpanReader reader)
    {
        long value = reader.Int64();
        return new Offset(reader.Checked(value, value >= 0));
    }

    /// <summary>Reads a journal position packed into 64 bits.</summary>
    public static JournalPosition Position(this ref SpanReader reader)
    {
        bool isValid = JournalPosition.TryFromPacked(reader.UInt64(), out JournalPosition position);
        return reader.Checked(position, isValid);
    }

    /// <summary>Reads an ASCII string with a one-byte length prefix.</summary>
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

    public static void VarInt(this ref SpanWriter writer, long value) => writer.Advance(Format.VarInt.Write(writer.Rest, value));

    /// <summary>Writes an ASCII string with a one-byte length prefix.</summary>
    public static void Name(this ref SpanWriter writer, string value)
    {
        writer.Byte(checked((byte)value.Length));
        writer.Advance(Encoding.ASCII.GetBytes(value, writer.Rest));
    }
}
