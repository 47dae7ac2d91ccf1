namespace Walrus.Consensus;

/// <summary>The result of processing an inbound message, for metrics. No value indicates a local failure.</summary>
public enum StepOutcome
{
    /// <summary>The message was processed, or was a harmless late response.</summary>
    Taken = 0,

    /// <summary>The message is invalid or addressed to another node.</summary>
    Malformed = 1,

    /// <summary>The message has an old term. A stale leader is sent the current term.</summary>
    Stale = 2,

    /// <summary>A vote request was ignored because the leader is alive or this node may not vote.</summary>
    VoteNotConsidered = 3,

    /// <summary>A response came from a node that is not a member.</summary>
    UnknownSender = 4,

    /// <summary>
    /// The message conflicts with committed entries or with the term's known leader. The peer is corrupt or misconfigured.
    /// </summary>
    Contradiction = 5,

    /// <summary>The message was dropped during a snapshot install. The sender will retransmit it.</summary>
    Installing = 6,
}
