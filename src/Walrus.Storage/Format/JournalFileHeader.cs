namespace Walrus.Storage.Format;

/// <summary>
/// A journal file's header (docs/internals/formats/journal.md). Journal files are reused. Each use gets the next generation number and a
/// new header. The layout is little-endian:
/// <code>
///  0 magic "WALRUSJ1"   12 store id, 16 bytes   32 u64 generation   48 u64 oldest live     64 i64 created, unix ms
///  8 u32 version        28 u32 salt             40 i64 file bytes   56 u64 previous      4092 u32 CRC-32C
/// </code>
/// </summary>
/// <param name="Store">The owning store.</param>
/// <param name="Generation">The sequence number of this use of the file. Must fit 32 bits.</param>
/// <param name="FileBytes">The file size.</param>
/// <param name="OldestLive">The oldest generation not yet archived to pack files when this generation started.</param>
/// <param name="Previous">The end of the valid records in the preceding file, or 0. Later bytes in that file are ignored.</param>
/// <param name="Created">When this generation started.</param>
internal readonly record struct JournalFileHeader(
    StoreIdentity Store, Generation Generation, long FileBytes, Generation OldestLive, JournalPosition Previous, EntryTimestamp Created)
{
    /// <summary>The size of the header in bytes. The file's first record begins at this position.</summary>
    public const int Bytes = HeaderBlock.Bytes;

    private static ReadOnlySpan<byte> Magic => "WALRUSJ1"u8;

    /// <summary>
    /// The store's format level (on-disk format version). The header's version field holds the level plus 1. A release rejects versions
    /// that it does not support.
    /// </summary>
    public FormatLevel Level { get; init; }

    /// <summary>Parses the header without throwing. The caller must check the store id and file size.</summary>
    public static HeaderCheck TryRead(ReadOnlySpan<byte> from, out JournalFileHeader header)
    {
        header = default;
        HeaderCheck check = HeaderBlock.TryBegin(from, Magic, VersionOf(FormatLevel.Newest), out uint version, out SpanReader fields);
        if (check != HeaderCheck.Good)
        {
            return check;
        }

        JournalFileHeader read = new(
            new StoreIdentity(fields.Guid(), new ChecksumSeed(fields.UInt32())),
            new Generation(fields.UInt64()),
            fields.Int64(),
            new Generation(fields.UInt64()),
            fields.Position(),
            new EntryTimestamp(fields.Int64()))
        {
            Level = new FormatLevel((int)version - 1),
        };
        bool isPossible = !fields.IsFailed
            && read.Generation.Value <= uint.MaxValue
            && read.OldestLive <= read.Generation
            && read.FileBytes is >= Bytes and <= LogOptions.JournalFileBytesMax
            && (read.Previous == default || read.Previous.Generation < read.Generation)
            && read.Previous.Offset <= (int)LogOptions.JournalFileBytesMax;
        header = isPossible ? read : default;
        return isPossible ? HeaderCheck.Good : HeaderCheck.BadValue;
    }

    /// <summary>Writes the header to the first <see cref="Bytes"/> bytes of <paramref name="into"/>.</summary>
    public void Write(Span<byte> into)
    {
        SpanWriter fields = HeaderBlock.Begin(into, Magic, VersionOf(Level));
        fields.Guid(Store.Id);
        fields.UInt32(Store.Salt.Value);
        fields.UInt64(Generation.Value);
        fields.Int64(FileBytes);
        fields.UInt64(OldestLive.Value);
        fields.UInt64(Previous.Packed);
        fields.Int64(Created.UnixMilliseconds);
        HeaderBlock.End(into);
    }

    private static uint VersionOf(FormatLevel level) => (uint)level.Value + 1;
}
