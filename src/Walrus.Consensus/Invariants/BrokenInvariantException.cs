namespace Walrus.Consensus;

/// <summary>
/// A Raft invariant was violated, and the host must stop the node. The cause is a bug, a <see cref="Ready"/> processed out of order, or
/// faulty storage.
/// </summary>
public sealed class BrokenInvariantException(string message) : InvalidOperationException(message);
