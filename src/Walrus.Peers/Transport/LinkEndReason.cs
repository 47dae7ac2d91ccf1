namespace Walrus.Peers;

/// <summary>Why a connection between two nodes ended.</summary>
public enum LinkEndReason
{
    /// <summary>The connection is still open.</summary>
    None = 0,

    /// <summary>The peer closed the connection or exited.</summary>
    PeerClosed,

    /// <summary>A network error occurred.</summary>
    Broken,

    /// <summary>The idle timeout expired.</summary>
    Silent,

    /// <summary>The idle timeout expired in the middle of a frame.</summary>
    HalfFrame,

    /// <summary>The received data is not the peer protocol.</summary>
    BadMagic,

    /// <summary>A frame had an unknown format version.</summary>
    BadVersion,

    /// <summary>A frame exceeded the size limit.</summary>
    TooLong,

    /// <summary>A frame checksum did not match.</summary>
    BadChecksum,

    /// <summary>A frame header had an unknown type, flags or reserved bits.</summary>
    BadHeader,

    /// <summary>An unexpected frame arrived, such as an unsolicited response or a second handshake request.</summary>
    WrongState,

    /// <summary>The client rejected the server's handshake response (the welcome frame).</summary>
    Rejected,

    /// <summary>
    /// This connection was replaced, because the peer restarted or opened a newer connection for the same lane (traffic class).
    /// </summary>
    Replaced,

    /// <summary>The peer was removed.</summary>
    Removed,

    /// <summary>The peer's address changed.</summary>
    AddressChanged,

    /// <summary>This node is stopping.</summary>
    Stopping,

    /// <summary>An unexpected exception occurred and was logged.</summary>
    Defect,

    /// <summary>The peer read nothing for <see cref="PeerOptions.StuckMax"/>.</summary>
    NotReading,

    /// <summary>The peer's build does not support the cluster's new format level.</summary>
    BelowLevel,

    /// <summary>The cluster secret became required, and the connection was opened without it.</summary>
    Unauthenticated,
}

/// <summary>Classifies the close reasons that indicate a protocol violation.</summary>
internal static class ProtocolViolations
{
    public static LinkEndReason ReasonOf(FrameStatus status) => status switch
    {
        FrameStatus.BadMagic => LinkEndReason.BadMagic,
        FrameStatus.BadVersion => LinkEndReason.BadVersion,
        FrameStatus.TooLong => LinkEndReason.TooLong,
        FrameStatus.BadChecksum => LinkEndReason.BadChecksum,
        FrameStatus.BadHeader => LinkEndReason.BadHeader,
        _ => LinkEndReason.None,
    };

    /// <summary>True if a correct peer would never cause this close reason.</summary>
    public static bool IsViolation(LinkEndReason reason) =>
        reason is LinkEndReason.HalfFrame or (>= LinkEndReason.BadMagic and <= LinkEndReason.WrongState);
}
