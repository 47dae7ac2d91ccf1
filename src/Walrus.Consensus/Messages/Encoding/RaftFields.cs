namespace Walrus.Consensus;

/// <summary>Log positions, memberships and snapshots as fields of messages and of the stored state.</summary>
internal static class RaftFields
{
    public static LogIndex Index(this ref SpanReader reader) => new(reader.Int64());

    public static LogPosition Position(this ref SpanReader reader) => new(reader.Index(), new Term(reader.Int64()));

    /// <summary>Reads a length-prefixed membership. Length 0 is valid only if <paramref name="mayBeEmpty"/> is set.</summary>
    public static MemberSet Members(this ref SpanReader reader, bool mayBeEmpty = false)
    {
        ReadOnlySpan<byte> bytes = reader.Bytes(reader.UInt16());
        if (!MembershipCodec.TryDecode(bytes, out MemberSet? members) && !(mayBeEmpty && bytes.IsEmpty))
        {
            reader.Fail();
        }

        return members ?? MemberSet.Empty;
    }

    public static Snapshot Snapshot(this ref SpanReader reader) =>
        new(reader.Position(), Bytes: reader.Int64(), Checksum: reader.UInt32(), Members: reader.Members());

    public static void Position(this ref SpanWriter writer, LogPosition value)
    {
        writer.Int64(value.Index.Value);
        writer.Int64(value.Term.Value);
    }

    /// <summary>Writes bytes with a 16-bit length prefix.</summary>
    public static void Counted(this ref SpanWriter writer, byte[] bytes)
    {
        writer.UInt16((ushort)bytes.Length);
        writer.Bytes(bytes);
    }

    public static void Snapshot(this ref SpanWriter writer, Snapshot value)
    {
        writer.Position(value.Position);
        writer.Int64(value.Bytes);
        writer.UInt32(value.Checksum);
        writer.Counted(MembershipCodec.Encode(value.Members));
    }
}
