namespace Walrus.Cluster;

/// <summary>How far a node has come with a copy.</summary>
internal enum CopyProgress : byte
{
    /// <summary>The copy is whole and durable, and is kept for <see cref="Limits.CopyKeptMax"/>.</summary>
    Whole = 0,

    /// <summary>Part of it is there: ask again.</summary>
    UnderWay = 1,

    /// <summary>The node does not know the segment as sealed at that end, or has too much to do: ask later.</summary>
    NotNow = 2,

    /// <summary>The source does not give what is missing: name another.</summary>
    SourceFailed = 3,
}

/// <summary>The answer to a <see cref="CopyRequest"/>.</summary>
/// <param name="Progress">How far.</param>
/// <param name="End">After the last entry of the copy.</param>
internal readonly record struct CopyAnswer(CopyProgress Progress, Offset End)
{
    public byte[] Encode() => SegmentWire.Answer((byte)Progress, End.Value);

    /// <summary>Null when the bytes are no such answer.</summary>
    public static CopyAnswer? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, (byte)CopyProgress.SourceFailed, static (ref reader, code) => new CopyAnswer((CopyProgress)code, reader.Offset()));
}
