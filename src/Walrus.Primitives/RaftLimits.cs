namespace Walrus;

/// <summary>The limits of Raft on which the cluster's metadata and timeouts depend.</summary>
internal static class RaftLimits
{
    /// <summary>Default Raft election timeout in ticks. The actual timeout is random, between this value and twice this value.</summary>
    public const int ElectionTicksDefault = 10;

    /// <summary>Maximum size of a Raft proposal.</summary>
    public const int ProposalBytesMax = 1024 * 1024;

    /// <summary>Default Raft tick interval. Gives an election timeout of 0.5 to 1 s.</summary>
    public static readonly TimeSpan TickDefault = TimeSpan.FromMilliseconds(50);
}
