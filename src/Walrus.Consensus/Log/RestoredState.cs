namespace Walrus.Consensus;

/// <summary>The state, other than the log, that a node starts with.</summary>
/// <param name="HardState">The persisted hard state, or the default for a new node.</param>
/// <param name="InitialMembers">
/// The bootstrap membership, identical on all initial voters, or <see cref="MemberSet.Empty"/> for a joining node. The first leader writes
/// it as the first entry. Ignored once entries or a snapshot exist.
/// </param>
public sealed record RestoredState(HardState HardState, MemberSet InitialMembers);
