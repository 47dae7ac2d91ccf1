namespace Walrus.Consensus;

/// <summary>
/// Identifies a snapshot. The identity includes the checksum, so a new leader resumes a transfer only if its snapshot has the same bytes.
/// </summary>
/// <param name="Position">The last included entry.</param>
/// <param name="Members">The membership at that entry (Raft thesis 5.1).</param>
/// <param name="Bytes">The length, possibly 0.</param>
/// <param name="Checksum">The CRC-32C, verified before installing.</param>
public sealed record Snapshot(LogPosition Position, MemberSet Members, long Bytes, uint Checksum)
{
    /// <summary>Formats the position, membership and length.</summary>
    public override string ToString() => $"snapshot {Position} {Members} {Bytes} B";
}
