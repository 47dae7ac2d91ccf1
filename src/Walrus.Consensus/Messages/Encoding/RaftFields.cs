namespace Walrus.Consensus;

/// <summary>Log positions as fields of messages and of the stored state.</summary>
internal static class RaftFields
{
    public static LogIndex Index(this ref SpanReader reader) => new(reader.Int64());

    public static LogPosition Position(this ref SpanReader reader) => new(reader.Index(), new Term(reader.Int64()));

    public static void Position(this ref SpanWriter writer, LogPosition value)
    {
        writer.Int64(value.Index.Value);
        writer.Int64(value.Term.Value);
    }
}
