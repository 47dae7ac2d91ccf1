namespace Walrus.Storage.Format;

/// <summary>
/// A journal record for a cursor's new position: u8 name length, ASCII name, i64 offset. The record header identifies the partition.
/// </summary>
/// <param name="Name">The cursor's name.</param>
/// <param name="Position">The next offset that the cursor will read.</param>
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
