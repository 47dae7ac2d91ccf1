namespace Walrus.Storage.Format;

/// <summary>A cursor was deleted: u8 length and ASCII of its name. The partition is in the record's frame.</summary>
/// <param name="Name">Which of the partition's cursors.</param>
internal readonly record struct CursorDeletedBody(CursorName Name) : IRecordBody<CursorDeletedBody>
{
    public int Bytes => sizeof(byte) + Name.Value.Length;

    /// <inheritdoc/>
    public static CursorDeletedBody Read(ref SpanReader reader) => new(reader.CursorName());

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer) => writer.Name(Name.Value);
}
