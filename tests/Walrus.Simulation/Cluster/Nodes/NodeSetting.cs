using Walrus.Cluster;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Testing.Disks;

namespace Walrus.Simulation.Cluster;

/// <summary>What a life of a node begins with.</summary>
internal sealed record NodeSetting(ClusterWorld World, NodeIncarnation Life, SimFileSystem Disk, Mistake Mistake)
{
    /// <summary>The disk as the node sees it.</summary>
    public required IFileSystem Files { get; init; }

    /// <summary>For an empty disk.</summary>
    public required StoreIdentity Identity { get; init; }

    /// <summary>Names the run of the machine's operating system: another one after a power cut.</summary>
    public required string BootId { get; init; }

    /// <summary>The member by whose word the node is taken in, when it is not a founder; 0 for one that is.</summary>
    public int Asks { get; init; }

    public long JournalFileBytes { get; init; } = 1024 * 1024;

    /// <summary>Which of the node's stores it is, from 0; any but the first took the place of a lost one.</summary>
    public long StoreNumber { get; init; }

    /// <summary>Another number of the seed's.</summary>
    public int Draw() => World.Loop.Random.Below(int.MaxValue);
}
