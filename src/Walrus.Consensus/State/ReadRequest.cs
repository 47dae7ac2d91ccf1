namespace Walrus.Consensus;

/// <summary>A host-assigned ID of a linearizable read.</summary>
public readonly record struct ReadRequest(long Value);

/// <summary>
/// The result of a ReadIndex request. If confirmed, reading the state machine is linearizable once <paramref name="Index"/> is applied.
/// Otherwise leadership was lost, and the caller should retry on the new leader.
/// </summary>
public readonly record struct ReadResult(ReadRequest Request, bool IsConfirmed, LogIndex Index);
