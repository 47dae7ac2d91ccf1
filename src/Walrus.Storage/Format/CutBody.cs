namespace Walrus.Storage.Format;

/// <summary>A partition's newest entries were taken back: i64 end. The partition is in the record's frame.</summary>
/// <param name="End">Exclusive end of what stays, and the offset of the next entry.</param>
internal readonly record struct CutBody(Offset End) : IRecordBody<CutBody>
{
    /// <summary>Bytes of the body.</summary>
    public int Bytes => sizeof(long);

    /// <inheritdoc/>
    public static CutBody Read(ref SpanReader reader) => new(reader.Offset());

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer) => writer.Int64(End.Value);
}
