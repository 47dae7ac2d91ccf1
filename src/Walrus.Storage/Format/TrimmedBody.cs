namespace Walrus.Storage.Format;

/// <summary>A partition's older entries were given up: i64 start. The partition is in the record's frame.</summary>
/// <param name="Start">The first offset that can still be read.</param>
internal readonly record struct TrimmedBody(Offset Start) : IRecordBody<TrimmedBody>
{
    /// <summary>Bytes of the body.</summary>
    public int Bytes => sizeof(long);

    /// <inheritdoc/>
    public static TrimmedBody Read(ref SpanReader reader) => new(reader.Offset());

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer) => writer.Int64(Start.Value);
}
