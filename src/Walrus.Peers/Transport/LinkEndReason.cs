namespace Walrus.Peers;

/// <summary>Why a connection between two nodes ended.</summary>
public enum LinkEndReason
{
    /// <summary>It has not.</summary>
    None = 0,

    /// <summary>The other side closed it, or its process has gone.</summary>
    PeerClosed,

    /// <summary>The network broke it.</summary>
    Broken,

    /// <summary>Nothing came for the idle time.</summary>
    Silent,

    /// <summary>Nothing more came for the idle time, in the middle of a frame.</summary>
    HalfFrame,

    /// <summary>What came are no peer frames.</summary>
    BadMagic,

    /// <summary>Frames of an unknown version.</summary>
    BadVersion,

    /// <summary>A frame longer than allowed.</summary>
    TooLong,

    /// <summary>A checksum did not hold.</summary>
    BadChecksum,

    /// <summary>Unknown kind, flags or reserved bits.</summary>
    BadHeader,

    /// <summary>A frame that has no place here: an answer to nothing, a second hello.</summary>
    WrongState,

    /// <summary>The side that dialled refused what it found; it said why.</summary>
    Rejected,

    /// <summary>A newer incarnation, or a newer connection of the same lane, took its place.</summary>
    Replaced,

    /// <summary>The peer was removed.</summary>
    Removed,

    /// <summary>The peer's address changed.</summary>
    AddressChanged,

    /// <summary>This node stops.</summary>
    Stopping,

    /// <summary>A defect of this code; the log has it.</summary>
    Defect,

    /// <summary>The other side took nothing of what was written for <see cref="Limits.PeerStuckMax"/>.</summary>
    NotReading,

    /// <summary>The cluster was raised to a level that the peer's build does not know.</summary>
    BelowLevel,

    /// <summary>The cluster secret became required, and the connection was opened without it.</summary>
    Unauthenticated,
}

/// <summary>Which ends of a connection mean that the other side broke the protocol.</summary>
internal static class ProtocolViolations
{
    /// <summary>The reason that a frame status stands for.</summary>
    public static LinkEndReason ReasonOf(FrameStatus status) => status switch
    {
        FrameStatus.BadMagic => LinkEndReason.BadMagic,
        FrameStatus.BadVersion => LinkEndReason.BadVersion,
        FrameStatus.TooLong => LinkEndReason.TooLong,
        FrameStatus.BadChecksum => LinkEndReason.BadChecksum,
        FrameStatus.BadHeader => LinkEndReason.BadHeader,
        _ => LinkEndReason.None,
    };

    /// <summary>True for what an honest and healthy peer does not do.</summary>
    public static bool IsViolation(LinkEndReason reason) =>
        reason is LinkEndReason.HalfFrame or (>= LinkEndReason.BadMagic and <= LinkEndReason.WrongState);
}
