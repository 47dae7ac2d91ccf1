namespace Walrus.Storage.Format;

/// <summary>
/// A journal record for a merge or deletion of packs (immutable data files): i32 count, the u64 ID of each removed pack, and a u8 flag. If
/// the flag is set, a <see cref="PackPublishedBody"/> for the merged pack follows.
/// </summary>
internal readonly struct PacksReplacedBody : IRecordBody<PacksReplacedBody>
{
    /// <summary>The maximum number of packs (immutable data files) that one merge combines.</summary>
    public const int MergedMax = 16;

    private readonly PackId[] _replaced;

    /// <summary>
    /// Creates the record of a merge or deletion of 1 to <see cref="MergedMax"/> data files. <paramref name="by"/> is the
    /// merged file, or null for a deletion.
    /// </summary>
    public PacksReplacedBody(IReadOnlyList<PackId> replaced, PackPublishedBody? by)
    {
        ArgumentOutOfRangeException.ThrowIfZero(replaced.Count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(replaced.Count, MergedMax);
        _replaced = [.. replaced];
        By = by;
    }

    /// <summary>The IDs of the packs (immutable data files) that were merged into another file or deleted.</summary>
    public IReadOnlyList<PackId> Replaced => _replaced ?? [];

    /// <summary>
    /// The data file that the merge produced, or null if no live data remained. It carries the highest journal generation (sequence number)
    /// of its inputs.
    /// </summary>
    public PackPublishedBody? By { get; }

    public int Bytes => sizeof(int) + (Replaced.Count * sizeof(ulong)) + sizeof(byte) + (By is null ? 0 : PackPublishedBody.FixedBytes);

    /// <inheritdoc/>
    public static PacksReplacedBody Read(ref SpanReader reader)
    {
        int count = reader.Int32();
        if (count is < 1 or > MergedMax)
        {
            reader.Fail();
            return default;
        }

        var replaced = new PackId[count];
        for (int i = 0; i < count; i++)
        {
            replaced[i] = new PackId(reader.UInt64());
        }

        byte follows = reader.Byte();
        PackPublishedBody? by = follows == 1 ? PackPublishedBody.Read(ref reader) : null;
        return reader.Checked(new PacksReplacedBody(replaced, by), follows <= 1);
    }

    /// <inheritdoc/>
    public void Write(ref SpanWriter writer)
    {
        writer.Int32(Replaced.Count);
        foreach (PackId id in Replaced)
        {
            writer.UInt64(id.Value);
        }

        writer.Byte(By is null ? (byte)0 : (byte)1);
        By?.Write(ref writer);
    }
}
