namespace Walrus.ObjectStorage;

/// <summary>
/// The sizes of a multipart upload's parts. An object's length is unknown in advance and S3 limits the number of parts, so parts grow in
/// the second half of that number. The first half has one size, which saves memory and suits services that require equal parts.
/// </summary>
internal sealed record PartSizes(int FirstBytes, int CountMax)
{
    private const int DoublingsMax = 5;

    /// <summary>Parts of 8 to 256 MiB, for objects of up to 523 GiB.</summary>
    public static PartSizes Default { get; } = new(ObjectStoreExtensions.PartBytes, 10_000);

    /// <summary>The total size of <see cref="CountMax"/> parts.</summary>
    public long ObjectBytesMax => Enumerable.Range(0, CountMax).Sum(index => (long)BytesOf(index));

    public int BytesOf(int index)
    {
        int half = CountMax / 2;
        int doublings = index < half ? 0 : 1 + ((index - half) * DoublingsMax / half);
        return FirstBytes << Math.Min(doublings, DoublingsMax);
    }
}
