namespace Walrus.Storage;

/// <summary>What a pack file is to its store.</summary>
public enum PackState
{
    /// <summary>The journal names it: it counts.</summary>
    Published,

    /// <summary>No readable record names it. The next open deletes it, if the store is whole without it.</summary>
    Unpublished,

    /// <summary>The journal names it, and there is no file.</summary>
    Missing,

    /// <summary>It belongs to another store.</summary>
    Foreign,
}

/// <summary>One pack.</summary>
public sealed record PackInspection
{
    /// <summary>The file.</summary>
    public required string Path { get; init; }

    /// <summary>The pack's number.</summary>
    public required ulong Pack { get; init; }

    /// <summary>The file's length; null when there is none.</summary>
    public long? Bytes { get; init; }

    /// <summary>The length that the journal says it was published with.</summary>
    public long? PublishedBytes { get; init; }

    /// <summary>What it is to the store.</summary>
    public required PackState State { get; init; }

    /// <summary>What the check of its header gave: <c>Good</c>, or what is wrong.</summary>
    public required string Header { get; init; }

    /// <summary>The journal generation that it stands for.</summary>
    public ulong? Source { get; init; }

    /// <summary>Header, footer and trailer are as they were published.</summary>
    public bool IsFrameIntact { get; init; }

    /// <summary>Every batch was read: <see cref="ValidBatches"/> and <see cref="ValidEntries"/> count.</summary>
    public bool IsScanned { get; init; }

    /// <summary>Batches that are whole, when they were read.</summary>
    public long ValidBatches { get; init; }

    /// <summary>Entries in them.</summary>
    public long ValidEntries { get; init; }

    /// <summary>Entries by the footer's rows.</summary>
    public long Entries { get; init; }

    /// <summary>The footer's rows, of the topic asked for or of all; empty when the footer is damaged.</summary>
    public IReadOnlyList<PackRunInspection> Runs { get; init; } = [];
}

/// <summary>One partition's batches in a pack.</summary>
public sealed record PackRunInspection
{
    /// <summary>Whose they are; null when no readable record says.</summary>
    public TopicName? Topic { get; init; }

    /// <summary>The partition within the topic, from 0; null with <see cref="Topic"/>.</summary>
    public int? Partition { get; init; }

    /// <summary>The partition's number in the store.</summary>
    public required uint PartitionId { get; init; }

    /// <summary>The offsets.</summary>
    public required OffsetRange Offsets { get; init; }

    /// <summary>Where in the file the first one stands.</summary>
    public required long Position { get; init; }

    /// <summary>Bytes of all.</summary>
    public required long Bytes { get; init; }

    /// <summary>What <see cref="Bytes"/> would be without compression.</summary>
    public required long PlainBytes { get; init; }

    /// <summary>How many.</summary>
    public required long Batches { get; init; }

    /// <summary>Entries in them.</summary>
    public required long Entries { get; init; }

    /// <summary>The earliest time among the entries, of batches that were compressed when packs were merged: of their first entries.</summary>
    public required EntryTimestamp MinTimestamp { get; init; }

    /// <summary>The latest time among the entries.</summary>
    public required EntryTimestamp MaxTimestamp { get; init; }
}
