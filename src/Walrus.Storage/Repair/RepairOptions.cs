namespace Walrus.Storage;

/// <summary>Selects what stays in a partition that has lost entries in its middle. Any other intact ranges become new topics.</summary>
internal enum RepairKeep
{
    /// <summary>Every intact entry. Readers skip the lost offsets.</summary>
    All,

    /// <summary>The entries before the first gap. New entries reuse the offsets from the gap on.</summary>
    Oldest,

    /// <summary>The entries after the last gap. The log start offset moves to the first of them.</summary>
    Newest,
}

/// <summary>Options for salvaging a corrupt store.</summary>
internal sealed record RepairOptions
{
    /// <summary>The corrupt store. Opened for reading only and never changed.</summary>
    public required string Directory { get; init; }

    /// <summary>The output directory. Must be empty or missing, and outside the corrupt store.</summary>
    public required string To { get; init; }

    /// <summary>What stays in a partition that has lost entries in its middle.</summary>
    public RepairKeep Keep { get; init; } = RepairKeep.All;

    /// <summary>
    /// Identifies the topics whose readers cannot skip offsets. For them, <see cref="RepairKeep.All"/> means
    /// <see cref="RepairKeep.Oldest"/>.
    /// </summary>
    public Func<TopicName, bool> MustBeContiguous { get; init; } = static _ => false;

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
