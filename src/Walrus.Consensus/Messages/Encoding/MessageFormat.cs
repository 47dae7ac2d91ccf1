namespace Walrus.Consensus;

/// <summary>
/// Sizes and flags that <see cref="MessageWriter"/> and <see cref="MessageReader"/> share. See docs/internals/formats/raft-messages.md.
/// </summary>
internal static class MessageFormat
{
    /// <summary>The wire format version. Messages of other versions are dropped and counted.</summary>
    public const byte Version = 1;

    public const int HeaderBytes =
        sizeof(byte) // version
        + sizeof(byte) // kind
        + sizeof(byte) // flags
        + sizeof(byte) // zero
        + sizeof(long) // from
        + sizeof(long) // to
        + sizeof(long); // term

    public const int PositionBytes =
        sizeof(long) // index
        + sizeof(long); // term

    public const int EntryHeaderBytes =
        sizeof(long) // term
        + sizeof(byte) // kind
        + sizeof(int); // bytes of data

    public const int AppendFixedBytes =
        PositionBytes // previous
        + sizeof(long) // committed
        + sizeof(int); // entries

    public const int ChunkFixedBytes =
        PositionBytes // snapshot position
        + sizeof(long) // bytes of the snapshot
        + sizeof(uint) // its checksum
        + sizeof(ushort) // bytes of the membership
        + sizeof(long) // position of the data
        + sizeof(int); // bytes of data

    /// <summary>Marks a vote request or response as a pre-vote.</summary>
    public const byte IsPreVote = 1;

    /// <summary>Marks a vote request as part of a leadership transfer.</summary>
    public const byte IsTransfer = 2;

    /// <summary>Marks a vote response as granting the vote.</summary>
    public const byte IsGranted = 2;

    /// <summary>Marks an AppendEntries response as a rejection.</summary>
    public const byte IsRejected = 1;
}
