namespace Walrus.Cluster;

/// <summary>A replica's response to one entry of a <see cref="StatusRequest"/>.</summary>
/// <param name="AcceptsLeader">See <see cref="ISegmentReplicas.AcceptsLeader"/>.</param>
/// <param name="Ends">Null if the node has no usable replica.</param>
internal readonly record struct ReplicaStatus(bool AcceptsLeader, ReplicaEnds? Ends);

/// <summary>A replica's high watermark, log end offset and last stable offset. See <see cref="ISegmentReplicas.FindStableEnd"/>.</summary>
internal readonly record struct ReplicaEnds(Offset Committed, Offset LogEnd, Offset? Stable);

/// <summary>Confirms the leaders and queries the end offsets of many segments in one request.</summary>
internal static class StatusRequest
{
    public const int EntriesMax = 4_096;

    private const byte NoReplica = 0;
    private const byte WithoutStable = 1;
    private const byte WithStable = 2;
    private const int RequestEntryBytes = ClusterFields.SegmentBytes + sizeof(long);
    private const int ResponseEntryBytes = (2 * sizeof(byte)) + (3 * sizeof(long));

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
            writer.Byte(entry.Ends is null ? NoReplica : entry.Ends.Value.Stable is null ? WithoutStable : WithStable);
            writer.Numbers(entry.Ends?.Committed.Value ?? 0, entry.Ends?.LogEnd.Value ?? 0, entry.Ends?.Stable?.Value ?? 0);
        }

        return bytes;
    }

    public static ReplicaStatus[]? TryDecodeResponse(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 0, out _);
        ReplicaStatus[] entries = new ReplicaStatus[reader.Count(EntriesMax, ResponseEntryBytes)];
        foreach (ref ReplicaStatus entry in entries.AsSpan())
        {
            (bool acceptsLeader, byte known) = (reader.Byte(1) == 1, reader.Byte(WithStable));
            (Offset committed, Offset logEnd, Offset stable) = (reader.Offset(), reader.Offset(), reader.Offset());
            ReplicaEnds ends = new(committed, logEnd, known == WithStable ? stable : null);
            entry = reader.Checked(
                new ReplicaStatus(acceptsLeader, known == NoReplica ? null : ends),
                known == WithStable || (stable == Offset.Zero && (known == WithoutStable || ends == default)));
        }

        return reader.IsComplete ? entries : null;
    }
}
