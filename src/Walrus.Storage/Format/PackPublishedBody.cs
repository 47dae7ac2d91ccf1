namespace Walrus.Storage.Format;

/// <summary>
/// A pack is complete and durable, and stands for a generation from here on: u64 pack, u64 generation, i64 file bytes, u32 footer CRC.
/// </summary>
/// <param name="Pack">Which pack.</param>
/// <param name="Generation">The generation whose batches it holds.</param>
/// <param name="FileBytes">The exact length of the file.</param>
/// <param name="FooterCrc">The checksum of its footer, so that no other file passes for it.</param>
internal readonly record struct PackPublishedBody(PackId Pack, Generation Generation, long FileBytes, uint FooterCrc) : IRecordBody<PackPublishedBody>
{
    /// <summary>Bytes of every such body.</summary>
    public const int FixedBytes = sizeof(ulong) + sizeof(ulong) + sizeof(long) + sizeof(uint);

    /// <summary>Bytes of the body.</summary>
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
