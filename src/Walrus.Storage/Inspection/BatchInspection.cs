namespace Walrus.Storage;

/// <summary>The location and header of a stored batch.</summary>
internal sealed record BatchInspection
{
    /// <summary>The topic, or null if unknown.</summary>
    public TopicName? Topic { get; init; }

    /// <summary>The zero-based partition number, or null if the topic is unknown.</summary>
    public int? Partition { get; init; }

    /// <summary>The store-wide partition id.</summary>
    public required uint PartitionId { get; init; }

    /// <summary>The file.</summary>
    public required string Path { get; init; }

    /// <summary>The byte position in the file of the 32-byte storage header that precedes the batch.</summary>
    public required long Position { get; init; }

    /// <summary>The size of the Kafka record batch, without the 32-byte storage header that precedes it.</summary>
    public required int Bytes { get; init; }

    /// <summary>The offset of the first entry.</summary>
    public required Offset Base { get; init; }

    /// <summary>The entry count.</summary>
    public required int Count { get; init; }

    /// <summary>The first entry's time.</summary>
    public required EntryTimestamp BaseTimestamp { get; init; }

    /// <summary>The maximum timestamp.</summary>
    public required EntryTimestamp MaxTimestamp { get; init; }

    /// <summary>The codec id: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd, 7 Brotli (a Walrus extension).</summary>
    public required int Compression { get; init; }

    /// <summary>The batch's role in Kafka transactions.</summary>
    public BatchKind Kind { get; init; }
}
