namespace Walrus.Storage;

/// <summary>The entries of one batch, read offline.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition number.</param>
/// <param name="Entries">The entries in offset order. Each owns its memory.</param>
internal sealed record FoundEntries(TopicName Topic, int Partition, IReadOnlyList<Entry> Entries)
{
    /// <summary>The batch's header, which gives its producer and its role in a transaction.</summary>
    public BatchSummary Batch { get; init; }
}
