namespace Walrus.Consensus;

/// <summary>
/// The message type in the header. The values are part of the wire format and are never reused (docs/internals/formats/raft-messages.md).
/// </summary>
internal enum MessageKind : byte
{
    VoteRequest = 1,
    VoteReply = 2,
    AppendRequest = 3,
    AppendReply = 4,
    Heartbeat = 5,
    HeartbeatReply = 6,
    SnapshotChunk = 7,
    SnapshotReply = 8,
    TimeoutNow = 9,
}
