namespace Walrus.Consensus;

/// <summary>Raft's persistent state other than the log (Raft paper, figure 2).</summary>
/// <param name="Term">The current term.</param>
/// <param name="Vote">The vote cast in that term.</param>
/// <param name="Committed">
/// The commit index, stored only to speed up restarts. It never exceeds the durable log, so a partly written <see cref="Ready"/> is safe.
/// </param>
public readonly record struct HardState(Term Term, NodeId Vote, LogIndex Committed);
