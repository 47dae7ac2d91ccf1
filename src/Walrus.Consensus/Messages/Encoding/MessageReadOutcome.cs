namespace Walrus.Consensus;

/// <summary>The result of decoding a Raft message.</summary>
public enum MessageReadOutcome
{
    /// <summary>The message was decoded. <see cref="RaftNode.Step"/> validates its content.</summary>
    Read = 0,

    /// <summary>The format version is unknown.</summary>
    OtherVersion = 1,

    /// <summary>The message type is unknown. The sender is newer, or the data is corrupt.</summary>
    UnknownKind = 2,

    /// <summary>A length or count is invalid, or the message exceeds <see cref="MessageReader.BytesMax"/>.</summary>
    Malformed = 3,
}
