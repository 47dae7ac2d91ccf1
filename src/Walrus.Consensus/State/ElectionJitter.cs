namespace Walrus.Consensus;

/// <summary>
/// Randomizes election timeouts to avoid split votes (Raft paper, section 5.2). Returns 0 to <paramref name="ticks"/> - 1; other values are
/// clamped.
/// </summary>
public delegate int ElectionJitter(int ticks);
