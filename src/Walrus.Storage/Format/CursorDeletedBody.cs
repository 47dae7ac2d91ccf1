namespace Walrus.Storage.Format;

/// <summary>A journal record for a deleted cursor: u8 name length, ASCII name. The record header identifies the partition.</summary>
/// <param name="Name">The cursor's name.</param>
internal readonly record struct CursorDeletedBody(CursorName Name) : IRecordBody<CursorDeletedBody>
{
    public int Bytes => sizeof(byte) + Name.Value.Length;

    /// <inheritdoc/>
    public static CursorDeletedBody Read(ref SpanReader reader) => new(reader.CursorName());

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer) => writer.Name(Name.Value);
}
