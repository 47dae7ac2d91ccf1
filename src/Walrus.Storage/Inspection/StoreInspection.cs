namespace Walrus.Storage;

/// <summary>The result of inspecting a store. May be inconsistent if the store is in use.</summary>
internal sealed record StoreInspection
{
    /// <summary>The store's directory.</summary>
    public required string Directory { get; init; }

    /// <summary>The store id, or null if no file header is readable.</summary>
    public Guid? StoreId { get; init; }

    /// <summary>True if an engine had the store open, so its files may have changed during the inspection.</summary>
    public bool IsInUse { get; init; }

    /// <summary>The id of the process that has the store open, if known.</summary>
    public int? HolderProcessId { get; init; }

    /// <summary>True if the inspection verified every batch in the archived data files, in addition to the journal.</summary>
    public bool IsVerified { get; init; }

    /// <summary>The result of a recovery dry run.</summary>
    public required OpeningInspection Opening { get; init; }

    /// <summary>The journal files. Active files come first, oldest to newest.</summary>
    public required IReadOnlyList<JournalFileInspection> Journal { get; init; }

    /// <summary>The packs (immutable data files) in ID order, including any that the journal references but that are missing.</summary>
    public required IReadOnlyList<PackInspection> Packs { get; init; }

    /// <summary>The topics ordered by name, or only the requested topic.</summary>
    public required IReadOnlyList<TopicInspection> Topics { get; init; }

    /// <summary>The key-value pairs that the store keeps in addition to its topics, ordered by name.</summary>
    public IReadOnlyList<ValueInspection> Values { get; init; } = [];

    /// <summary>Everything that is corrupt or missing; empty for an intact store.</summary>
    public required IReadOnlyList<StoreDamage> Damages { get; init; }

    /// <summary>Files in the store directory that do not belong to the engine.</summary>
    public required IReadOnlyList<string> ForeignFiles { get; init; }

    /// <summary>True if the inspection found no corruption.</summary>
    public bool IsIntact => Damages.Count == 0;
}

/// <summary>The result of a recovery dry run.</summary>
/// <param name="Opens">True if the store would open.</param>
/// <param name="Refusal">The error that opening would throw, or null.</param>
/// <param name="Report">The recovery report. Null if opening would fail or the store changed during inspection.</param>
internal sealed record OpeningInspection(bool Opens, string? Refusal, RecoveryReport? Report);

/// <summary>The inspection result for a topic.</summary>
/// <param name="Name">The topic name.</param>
/// <param name="Partitions">The partitions in order.</param>
internal sealed record TopicInspection(TopicName Name, IReadOnlyList<PartitionInspection> Partitions);

/// <summary>A durable key-value pair.</summary>
/// <param name="Name">The name.</param>
/// <param name="Value">The value. Never empty.</param>
internal sealed record ValueInspection(ValueName Name, ReadOnlyMemory<byte> Value);
