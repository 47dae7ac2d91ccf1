namespace Walrus.Storage.Format;

/// <summary>A cursor moved: u8 length and ASCII of its name, i64 position. The partition is in the record's frame.</summary>
/// <param name="Name">Which of the partition's cursors.</param>
/// <param name="Position">The next offset that it will read.</param>
internal readonly record struct CursorMovedBody(CursorName Name, Offset Position) : IRecordBody<CursorMovedBody>
{
    public int Bytes => sizeof(byte) + Name.Value.Length + sizeof(long);

    /// <inheritdoc/>
    public static CursorMovedBody Read(ref SpanReader reader) => new(reader.CursorName(), reader.Offset());

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.Name(Name.Value);
        writer.Int64(Position.Value);
    }
}
