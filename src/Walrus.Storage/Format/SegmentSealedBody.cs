namespace Walrus.Storage.Format;

/// <summary>A segment's length was fixed for ever: i32 number, i64 end. The partition is in the record's frame.</summary>
/// <param name="Number">Which of the partition's segments, from 1.</param>
/// <param name="End">The offset after its last entry.</param>
internal readonly record struct SegmentSealedBody(SegmentNumber Number, Offset End) : IRecordBody<SegmentSealedBody>
{
    /// <summary>Bytes of the body.</summary>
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
