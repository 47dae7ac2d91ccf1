namespace Walrus.Consensus.Runtime;

/// <summary>
/// The storage key of a Raft entry: index (8 bytes), term (8) and kind (1), little-endian. The index must equal the entry's offset in the
/// topic, and is stored to detect an entry at a wrong offset.
/// </summary>
internal static class EntryKey
{
    public const int Bytes =
        sizeof(long) // index
        + sizeof(long) // term
        + sizeof(byte); // kind

    public static void Write(LogEntry entry, Span<byte> into)
    {
        SpanWriter writer = new(into);
        writer.Position(entry.Position);
        writer.Byte((byte)entry.Kind);
    }

    /// <summary>Returns false if the key is malformed or has a different index.</summary>
    public static bool TryRead(ReadOnlySpan<byte> key, LogIndex index, out Term term, out EntryKind kind)
    {
        SpanReader reader = new(key);
        LogPosition position = reader.Position();
        term = position.Term;
        kind = (EntryKind)reader.Byte();
        return reader.IsComplete
            && position.Index == index
            && term > Term.Zero
            && kind is (EntryKind.Command or EntryKind.NoOp or EntryKind.Membership or EntryKind.Barrier);
    }
}
