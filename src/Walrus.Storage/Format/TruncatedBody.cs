namespace Walrus.Storage.Format;

/// <summary>A truncation: i64 new log end offset. The frame header identifies the partition.</summary>
internal readonly record struct TruncatedBody(Offset End) : IRecordBody<TruncatedBody>
{
    public int Bytes => sizeof(long);

    /// <inheritdoc/>
    public static TruncatedBody Read(ref SpanReader reader) => new(reader.Offset());

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer) => writer.Int64(End.Value);
}
