namespace Walrus.Cluster;

/// <summary>A replica's response to one entry of a <see cref="StatusRequest"/>.</summary>
/// <param name="AcceptsLeader">See <see cref="ISegmentReplicas.AcceptsLeader"/>.</param>
/// <param name="Ends">The high watermark and log end offset, or null if the node has no usable replica.</param>
internal readonly record struct ReplicaStatus(bool AcceptsLeader, (Offset Committed, Offset LogEnd)? Ends);

/// <summary>Confirms the leaders and queries the ends of many segments at once. From format level 2.</summary>
internal static class StatusRequest
{
    public const int EntriesMax = 4_096;

    private const int RequestEntryBytes = ClusterFields.SegmentBytes + sizeof(long);
    private const int ResponseEntryBytes = (2 * sizeof(byte)) + (2 * sizeof(long));

    public static byte[] Encode(IReadOnlyCollection<ConfirmLeaderRequest> entries)
    {
        SpanWriter writer = SegmentWire.BeginList(0, entries.Count, RequestEntryBytes, out byte[] bytes);
        foreach (ConfirmLeaderRequest entry in entries)
        {
            writer.Segment(entry.Segment);
            writer.Int64(entry.Epoch.Value);
        }

        return bytes;
    }

    public static ConfirmLeaderRequest[]? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 0, out _);
        ConfirmLeaderRequest[] entries = new ConfirmLeaderRequest[reader.Count(EntriesMax, RequestEntryBytes)];
        foreach (ref ConfirmLeaderRequest entry in entries.AsSpan())
        {
            entry = new ConfirmLeaderRequest(reader.Segment(), new SegmentEpoch(reader.Number()));
        }

        return reader.IsComplete ? entries : null;
    }

    public static byte[] EncodeResponse(IReadOnlyCollection<ReplicaStatus> entries)
    {
        SpanWriter writer = SegmentWire.BeginList(0, entries.Count, ResponseEntryBytes, out byte[] bytes);
        foreach (ReplicaStatus entry in entries)
        {
            writer.Byte(entry.AcceptsLeader ? (byte)1 : (byte)0);
            writer.Byte(entry.Ends is null ? (byte)0 : (byte)1);
            writer.Numbers(entry.Ends?.Committed.Value ?? 0, entry.Ends?.LogEnd.Value ?? 0);
        }

        return bytes;
    }

    public static ReplicaStatus[]? TryDecodeResponse(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 0, out _);
        ReplicaStatus[] entries = new ReplicaStatus[reader.Count(EntriesMax, ResponseEntryBytes)];
        foreach (ref ReplicaStatus entry in entries.AsSpan())
        {
            (bool acceptsLeader, bool hasReplica) = (reader.Byte(1) == 1, reader.Byte(1) == 1);
            (Offset, Offset) ends = (reader.Offset(), reader.Offset());
            entry = reader.Checked(new ReplicaStatus(acceptsLeader, hasReplica ? ends : null), hasReplica || ends == default);
        }

        return reader.IsComplete ? entries : null;
    }
}
