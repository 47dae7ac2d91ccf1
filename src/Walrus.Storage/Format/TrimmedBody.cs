namespace Walrus.Storage.Format;

/// <summary>A new log start offset (i64). The frame header identifies the partition.</summary>
internal readonly record struct TrimmedBody(Offset Start) : IRecordBody<TrimmedBody>
{
    public int Bytes => sizeof(long);

    /// <inheritdoc/>
    public static TrimmedBody Read(ref SpanReader reader) => new(reader.Offset());

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer) => writer.Int64(Start.Value);
}
