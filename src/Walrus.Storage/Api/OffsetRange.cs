namespace Walrus.Storage;

/// <summary>A range of consecutive offsets of one partition.</summary>
/// <param name="From">The first offset (inclusive).</param>
/// <param name="To">The end offset (exclusive).</param>
public readonly record struct OffsetRange(Offset From, Offset To)
{
    /// <summary>The number of offsets.</summary>
    public long Count => To - From;

    /// <summary>Formats the range as <c>10 to 20 (exclusive)</c>.</summary>
    public override string ToString() => $"{From} to {To} (exclusive)";
}
