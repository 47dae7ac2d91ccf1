using Walrus.Cluster.Metadata;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Testing.Disks;

namespace Walrus.Simulation.Cluster;

/// <summary>The inputs of one incarnation of a node.</summary>
internal sealed record NodeSetting(ClusterWorld World, NodeIncarnation Life, SimFileSystem Disk, Mistake Mistake)
{
    /// <summary>The disk as the node sees it.</summary>
    public required IFileSystem Files { get; init; }

    /// <summary>The identity of the store, if the disk is empty.</summary>
    public required StoreIdentity Identity { get; init; }

    /// <summary>The boot ID of the machine, which changes after a power failure.</summary>
    public required string BootId { get; init; }

    /// <summary>The member through which the node joins, or 0 for a founder.</summary>
    public int Asks { get; init; }

    public long JournalFileBytes { get; init; } = 1024 * 1024;

    /// <summary>The number of the node's store, from 0. Each later store replaces a lost one.</summary>
    public long StoreNumber { get; init; }

    /// <summary>Draws a number from the seed's random stream.</summary>
    public int Draw() => World.Loop.Random.Below(int.MaxValue);

    /// <summary>Whether the incarnation stands for the release of an older cluster, which founds it and does not raise its level.</summary>
    public bool IsOlderRelease { get; init; }
}
