namespace Walrus.Cluster;

/// <summary>The status of copying a segment to a node.</summary>
internal enum CopyProgress : byte
{
    /// <summary>The replica is complete and durable, and is retained for <see cref="ClusterTimeouts.CopyKeptMax"/>.</summary>
    Whole = 0,

    /// <summary>The copy is in progress. Repeat the request to continue.</summary>
    UnderWay = 1,

    /// <summary>The node's metadata does not match the request, or the node cannot store the replica now. Retry later.</summary>
    NotNow = 2,

    /// <summary>The source could not serve the records. Retry with another source.</summary>
    SourceFailed = 3,
}

/// <summary>The response to a <see cref="CopyRequest"/>, with the replica's current end offset.</summary>
internal readonly record struct CopyResponse(CopyProgress Progress, Offset End)
{
    public byte[] Encode() => SegmentWire.Answer((byte)Progress, End.Value);

    public static CopyResponse? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(
            bytes, (byte)CopyProgress.SourceFailed, static (ref reader, code) => new CopyResponse((CopyProgress)code, reader.Offset()));
}
