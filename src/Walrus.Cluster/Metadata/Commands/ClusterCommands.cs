using System.Collections.Immutable;
using Walrus.Security;

namespace Walrus.Cluster;

/// <summary>The first command of every cluster gives it its id, once. Again with the same id is already so; another id is refused.</summary>
/// <param name="Cluster">The new id.</param>
/// <param name="Configuration">What the cluster starts with.</param>
public sealed record FoundCluster(ClusterId Cluster, ClusterConfiguration Configuration) : MetadataCommand
{
    /// <summary>The level that the cluster begins at.</summary>
    public FormatLevel Level { get; init; }

    /// <summary>See <see cref="ClusterMetadata.Seed"/>; zero at the first level, which has none.</summary>
    public Guid Seed { get; init; }
}

/// <summary>Changes what holds for the whole cluster.</summary>
/// <param name="Expected">The version that the proposer has seen; another present one refuses, unless the configuration is already so.</param>
/// <param name="Configuration">The new one, whole.</param>
public sealed record SetClusterConfiguration(ConfigurationVersion Expected, ClusterConfiguration Configuration) : MetadataCommand;

/// <summary>
/// From here on the cluster may hold what <see cref="Level"/> added. Never goes back, so the proposer must make sure that every node knows the level: one that
/// does not stops when it comes to this command.
/// </summary>
/// <param name="Level">The new level; one that is in force already, or a lower one, is already so.</param>
/// <param name="Seed">A random number, see <see cref="ClusterMetadata.Seed"/>.</param>
public sealed record RaiseLevel(FormatLevel Level, Guid Seed) : MetadataCommand;

/// <summary>Changes users, grants, or which clients are served; all or nothing.</summary>
/// <param name="Expected">The version of the table that the proposer has seen; another present one refuses, unless it is already so.</param>
/// <param name="Changes">In order; 1 to <see cref="Limits.AccessChangesMax"/>.</param>
public sealed record ChangeAccess(long Expected, ImmutableArray<AccessChange> Changes) : MetadataCommand;

/// <summary>
/// Reserves <see cref="Count"/> unique producer ids; <see cref="MetadataResult.Count"/> of the answer is the first. Every commit reserves new ones: a retry
/// wastes ids, of which there are enough.
/// </summary>
/// <param name="Count">1 to <see cref="Limits.ProducerIdBlock"/>.</param>
public sealed record ReserveProducers(int Count) : MetadataCommand;
