namespace Walrus.Storage.Format;

/// <summary>
/// A journal record that marks a journal file as archived in a durable pack (an immutable data file): u64 pack id, u64 journal generation,
/// i64 file size, u32 footer CRC. The size and CRC identify the exact pack file.
/// </summary>
internal readonly record struct PackPublishedBody(PackId Pack, Generation Generation, long FileBytes, uint FooterCrc)
    : IRecordBody<PackPublishedBody>
{
    public const int FixedBytes = sizeof(ulong) + sizeof(ulong) + sizeof(long) + sizeof(uint);

    public int Bytes => FixedBytes;

    /// <inheritdoc/>
    public static PackPublishedBody Read(ref SpanReader reader)
    {
        PackPublishedBody body = new(new PackId(reader.UInt64()), new Generation(reader.UInt64()), reader.Int64(), reader.UInt32());
        return reader.Checked(body, body.FileBytes > 0);
    }

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.UInt64(Pack.Value);
        writer.UInt64(Generation.Value);
        writer.Int64(FileBytes);
        writer.UInt32(FooterCrc);
    }
}
