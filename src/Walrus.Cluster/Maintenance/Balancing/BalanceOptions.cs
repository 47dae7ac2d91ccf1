using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>The settings of disk balancing.</summary>
internal sealed record BalanceOptions
{
    /// <summary>The average rate of all moves in the cluster. Zero disables balancing.</summary>
    public required long BytesPerSecond { get; init; }

    /// <summary>The free space below which a node rejects appends.</summary>
    public required long ReservedBytes { get; init; }

    /// <summary>Returns the size and free space of a node's data volume, or null if they are unknown.</summary>
    public required Func<NodeId, DiskSpace?> DiskOf { get; init; }

    /// <summary>The interval at which the disks are compared.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The pause between rounds, in which the sources free their space. Exceeds <see cref="ClusterTimeouts.CopyKeptMax"/>.
    /// </summary>
    public TimeSpan SettleTime { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The pause after a round if a node has joined since, or a full node has sealed more segments.</summary>
    public TimeSpan MinPause => SettleTime / 8;
}
