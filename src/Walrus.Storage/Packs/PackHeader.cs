using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// The first block of a pack (docs/formats/pack.md). Little-endian:
/// <c>0 magic "WALRUSP1", 8 u32 version, 12 store id (16 bytes), 28 u32 salt, 32 u64 pack id, 40 u64 source generation, 48 u32 journal file, 4092 u32
/// CRC-32C</c>. The journal file stands there in version 2 only, which is that of packs whose batches lie in a kept journal file.
/// </summary>
/// <param name="Store">Whose file it is.</param>
/// <param name="Id">The number that the file's name says too.</param>
/// <param name="Source">The journal generation whose batches these are; every frame in the pack carries it.</param>
internal readonly record struct PackHeader(StoreIdentity Store, PackId Id, Generation Source)
{
    /// <summary>Bytes of the block; the first run begins after it.</summary>
    public const int Bytes = HeaderBlock.Bytes;

    private const uint OwnBatches = 1;
    private const uint KeptBatches = 2;

    /// <summary>The number in the name of the journal file that has the batches; null when the pack has them itself.</summary>
    public int? KeptFile { get; init; }

    private static ReadOnlySpan<byte> Magic => "WALRUSP1"u8;

    /// <summary>Reads the block at the start of <paramref name="from"/>. Total; sets the header for <see cref="HeaderCheck.Good"/> only.</summary>
    public static HeaderCheck TryRead(ReadOnlySpan<byte> from, out PackHeader header)
    {
        header = default;
        HeaderCheck check = HeaderBlock.TryBegin(from, Magic, KeptBatches, out uint version, out SpanReader fields);
        if (check != HeaderCheck.Good)
        {
            return check;
        }

        PackHeader read = new(
            new StoreIdentity(fields.Guid(), new FrameSalt(fields.UInt32())),
            new PackId(fields.UInt64()),
            new Generation(fields.UInt64()))
        {
            KeptFile = version == KeptBatches ? fields.Int32() : null,
        };
        bool isPossible = read.KeptFile is null or >= 0;
        header = isPossible ? read : default;
        return isPossible ? HeaderCheck.Good : HeaderCheck.BadValue;
    }

    /// <summary>What the checksum of the frame at <paramref name="position"/> starts from: in a kept journal file it is that of the journal.</summary>
    public FrameSalt SaltAt(long position) => KeptFile is null ? Store.Salt : Store.Salt.At((int)position);

    /// <summary>Writes the block to the first <see cref="Bytes"/> of <paramref name="into"/>.</summary>
    public void Write(Span<byte> into)
    {
        SpanWriter fields = HeaderBlock.Begin(into, Magic, KeptFile is null ? OwnBatches : KeptBatches);
        fields.Guid(Store.Id);
        fields.UInt32(Store.Salt.Value);
        fields.UInt64(Id.Value);
        fields.UInt64(Source.Value);
        if (KeptFile is { } file)
        {
            fields.Int32(file);
        }

        HeaderBlock.End(into);
    }
}
