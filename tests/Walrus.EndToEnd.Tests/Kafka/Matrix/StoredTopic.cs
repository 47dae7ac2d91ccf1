using Confluent.Kafka;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>A topic with one partition, and what its consumers must get.</summary>
/// <param name="Servers">The cluster that has it.</param>
/// <param name="Name">Its name.</param>
/// <param name="Committed">The records that a consumer must deliver.</param>
internal sealed record StoredTopic(string Servers, string Name, IReadOnlyList<ClientRecord> Committed)
{
    /// <summary>The codec that its producer chose. Storage must not require another.</summary>
    public CompressionType Codec { get; init; } = CompressionType.None;

    /// <summary>The records of aborted transactions.</summary>
    public IReadOnlyList<ClientRecord> Aborted { get; init; } = [];

    /// <summary>The offsets at which transactions have ended.</summary>
    public IReadOnlyList<long> Markers { get; init; } = [];

    /// <summary>True if markers and aborted records may have been removed.</summary>
    public bool IsRewritten { get; init; }

    /// <summary>The topic after compaction, which keeps the last record of each key.</summary>
    public StoredTopic Compacted() =>
        this with { Committed = [.. Committed.Reverse().DistinctBy(static record => record.Key).Reverse()], IsRewritten = true };

    /// <summary>Describes how the records that a client delivered from an offset differ from those on Kafka. Null if they do not.</summary>
    public string? FindDifference(MatrixClient client, long start, IReadOnlyList<ClientRecord> delivered)
    {
        // The contents of a marker depend on the coordinator. A marker after the last record may still be in flight.
        long last = Committed[^1].Offset;
        bool IsUncommitted(ClientRecord record) => Markers.Contains(record.Offset) || Aborted.Contains(record);
        ClientRecord[] actual = [.. delivered.Where(record => !(client.IgnoresTransactions && IsUncommitted(record)))];
        ClientRecord[] expected = [.. Committed.Where(record => record.Offset >= start)];
        long[] offsets = [.. delivered.Select(static record => record.Offset).Where(offset => offset <= last)];
        bool hasAllOffsets = offsets.SequenceEqual(Enumerable.Range((int)start, (int)(last - start + 1)).Select(static each => (long)each));
        return actual.SequenceEqual(expected) && (hasAllOffsets || IsRewritten || !client.IgnoresTransactions)
            ? null
            : $"{Name} from offset {start}: delivered the offsets [{string.Join(' ', delivered.Select(static record => record.Offset))}], "
                + $"first missing {expected.Except(actual).FirstOrDefault()}, first unexpected {actual.Except(expected).FirstOrDefault()}";
    }
}
