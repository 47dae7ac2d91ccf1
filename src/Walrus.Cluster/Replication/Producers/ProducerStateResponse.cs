namespace Walrus.Cluster.Replication.Producers;

/// <summary>The parts of the producer state that a node has. Parts from different nodes can be merged.</summary>
[Flags]
internal enum ProducerStateCoverage
{
    None = 0,

    /// <summary>The node has the snapshot of producer sequence numbers taken at the segment's first offset.</summary>
    Base = 1,

    /// <summary>The node has the producer sequence numbers of every batch in the segment, because its replica is complete.</summary>
    Batches = 2,

    /// <summary>
    /// The complete producer state: either the snapshot at the segment's base offset plus all its batches, or the snapshot of a later
    /// segment.
    /// </summary>
    All = Base | Batches,
}

/// <summary>
/// The response to a <see cref="FetchProducerStateRequest"/>: version (1 byte), coverage (1 byte) and the producer table.
/// </summary>
internal readonly record struct ProducerStateResponse(ProducerStateCoverage Knowledge, ProducerTable Table)
{
    private const byte Version = 1;

    public byte[] Encode(ProducerClock now) => [Version, (byte)Knowledge, .. ProducerTableCodec.Encode(Table, now)];

    /// <summary>Returns false if the response is malformed.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, TimeSpan now, out ProducerStateResponse response)
    {
        response = default;
        if (bytes.Length < 2
            || bytes[0] != Version
            || bytes[1] > (byte)ProducerStateCoverage.All
            || ProducerTableCodec.Decode(bytes[2..], now) is not { } table)
        {
            return false;
        }

        response = new ProducerStateResponse((ProducerStateCoverage)bytes[1], table);
        return true;
    }
}
