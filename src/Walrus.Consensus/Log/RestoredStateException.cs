namespace Walrus.Consensus;

/// <summary>
/// The persisted Raft state is inconsistent, for example because committed entries are missing. The node must not vote, and has to rejoin
/// as a new learner.
/// </summary>
public sealed class RestoredStateException(string message) : Exception(message);
