namespace Walrus.Storage.Format;

/// <summary>
/// A journal record for a sealed segment: i32 segment number, i64 end offset (exclusive). The record header identifies the partition.
/// </summary>
internal readonly record struct SegmentSealedBody(SegmentNumber Number, Offset End) : IRecordBody<SegmentSealedBody>
{
    public int Bytes => sizeof(int) + sizeof(long);

    /// <inheritdoc/>
    public static SegmentSealedBody Read(ref SpanReader reader)
    {
        SegmentSealedBody body = new(new SegmentNumber(reader.Int32()), reader.Offset());
        return reader.Checked(body, body.Number.Value >= SegmentNumber.First.Value);
    }

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.Int32(Number.Value);
        writer.Int64(End.Value);
    }
}
