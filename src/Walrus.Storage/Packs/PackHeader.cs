using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Packs;

/// <summary>
/// The header of a pack, an immutable data file (docs/internals/formats/pack.md). Little-endian fields, by byte offset: <c>0 magic
/// "WALRUSP1", 8 u32 version, 12 store id (16 bytes), 28 u32 salt, 32 u64 pack id, 40 u64 source generation, 48 u32 journal file, 4092 u32
/// CRC-32C</c>. The source generation is the sequence number of the newest journal file that the pack archives, and every frame in the pack
/// repeats it. The journal file field exists only in version 2, used by packs that only index a journal file.
/// </summary>
internal readonly record struct PackHeader(StoreIdentity Store, PackId Id, Generation Source)
{
    /// <summary>The size of the header block. The first partition's batches follow it.</summary>
    public const int Bytes = HeaderBlock.Bytes;

    private const uint OwnBatches = 1;
    private const uint RetainedBatches = 2;

    /// <summary>
    /// If this data file holds only an index, the number in the name of the journal file that holds the record batches. Otherwise null.
    /// </summary>
    public int? RetainedFile { get; init; }

    /// <summary>The checksum seeds of the file that holds the batches.</summary>
    public FileChecksumSeed Salts => new(Store.Salt, IsByPlace: RetainedFile is not null);

    private static ReadOnlySpan<byte> Magic => "WALRUSP1"u8;

    /// <summary>Reads a file's header. Returns null if it is not valid.</summary>
    public static PackHeader? Read(IReadOnlyFile file)
    {
        Span<byte> block = stackalloc byte[Bytes];
        return TryRead(block[..file.Read(0, block)], out PackHeader header) == HeaderCheck.Good ? header : null;
    }

    /// <summary>Parses the header without throwing. The output is valid only on success.</summary>
    public static HeaderCheck TryRead(ReadOnlySpan<byte> from, out PackHeader header)
    {
        header = default;
        HeaderCheck check = HeaderBlock.TryBegin(from, Magic, RetainedBatches, out uint version, out SpanReader fields);
        if (check != HeaderCheck.Good)
        {
            return check;
        }

        PackHeader read = new(
            new StoreIdentity(fields.Guid(), new ChecksumSeed(fields.UInt32())),
            new PackId(fields.UInt64()),
            new Generation(fields.UInt64()))
        {
            RetainedFile = version == RetainedBatches ? fields.Int32() : null,
        };
        bool isPossible = read.RetainedFile is null or >= 0;
        header = isPossible ? read : default;
        return isPossible ? HeaderCheck.Good : HeaderCheck.BadValue;
    }

    /// <summary>
    /// Returns the initial CRC value for the record at a file position. The value is constant, except in a journal file that is kept as
    /// long-term storage, where it depends on the position.
    /// </summary>
    public ChecksumSeed SaltAt(long position) => Salts.At(position);

    /// <summary>Writes the block to the first <see cref="Bytes"/> of <paramref name="into"/>.</summary>
    public void Write(Span<byte> into)
    {
        SpanWriter fields = HeaderBlock.Begin(into, Magic, RetainedFile is null ? OwnBatches : RetainedBatches);
        fields.Guid(Store.Id);
        fields.UInt32(Store.Salt.Value);
        fields.UInt64(Id.Value);
        fields.UInt64(Source.Value);
        if (RetainedFile is { } file)
        {
            fields.Int32(file);
        }

        HeaderBlock.End(into);
    }
}
