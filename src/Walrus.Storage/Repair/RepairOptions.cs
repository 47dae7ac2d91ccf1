namespace Walrus.Storage;

/// <summary>
/// Selects which offset range of a partition keeps the topic name if entries are lost in the middle of the partition. The other ranges
/// become new topics.
/// </summary>
public enum RepairKeep
{
    /// <summary>The entries before the first gap. New entries reuse the offsets from the gap on.</summary>
    Oldest,

    /// <summary>The entries after the last gap. The log start offset moves to the first of them.</summary>
    Newest,
}

/// <summary>Options for salvaging a corrupt store.</summary>
public sealed record RepairOptions
{
    /// <summary>The corrupt store. Opened for reading only and never changed.</summary>
    public required string Directory { get; init; }

    /// <summary>The output directory. Must be empty or missing, and outside the corrupt store.</summary>
    public required string To { get; init; }

    /// <summary>
    /// If entries are lost in the middle of a partition, selects whether its oldest or newest intact range keeps the topic name. The other
    /// ranges become new topics.
    /// </summary>
    public RepairKeep Keep { get; init; } = RepairKeep.Oldest;

    /// <summary>
    /// Receives the recovered key-value pairs, and returns true if the new store should keep the old <see cref="LogEngine.StoreId"/>.
    /// Keeping the ID is safe only if no other node relies on entries that this store acknowledged, because some may be missing. By
    /// default, the new store gets a new ID.
    /// </summary>
    public Func<IReadOnlyDictionary<ValueName, ReadOnlyMemory<byte>>, bool> KeepsId { get; init; } = static _ => false;

    /// <summary>
    /// A key-value pair that the new store omits if the end of any partition may be lost. Its absence tells the store's owner not to trust
    /// the log ends.
    /// </summary>
    public ValueName? OmitsAfterLoss { get; init; }
}
