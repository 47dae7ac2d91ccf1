using System.Collections.Immutable;
using Walrus.Security;

namespace Walrus.Cluster.Metadata;

/// <summary>Bootstraps a cluster with its ID and initial configuration. Idempotent for the same ID; a different ID is rejected.</summary>
public sealed record BootstrapCluster(ClusterId Cluster, ClusterConfiguration Configuration) : MetadataCommand
{
    /// <summary>The initial format level.</summary>
    public FormatLevel Level { get; init; }

    /// <summary>The random seed for topic UUIDs and producer IDs (<see cref="ClusterMetadata.Seed"/>). Zero at format level 0.</summary>
    public Guid Seed { get; init; }
}

/// <summary>Replaces the cluster configuration if its version is still <paramref name="Expected"/>. Idempotent.</summary>
public sealed record SetClusterConfiguration(ConfigurationVersion Expected, ClusterConfiguration Configuration) : MetadataCommand;

/// <summary>
/// Irreversibly raises the cluster's format level. The proposer must check that all nodes support the level, because a node that does not
/// stops applying metadata at this command. <paramref name="Seed"/> is a random value for <see cref="ClusterMetadata.Seed"/>.
/// </summary>
public sealed record RaiseLevel(FormatLevel Level, Guid Seed) : MetadataCommand;

/// <summary>
/// Atomically applies 1 to <see cref="AccessChange.ChangesMax"/> changes to users, grants or the access mode, if the access table's version
/// is still <paramref name="Expected"/>. Idempotent.
/// </summary>
public sealed record ChangeAccess(long Expected, ImmutableArray<AccessChange> Changes) : MetadataCommand;

/// <summary>
/// Reserves 1 to <see cref="ProducerTransitions.IdBlock"/> producer IDs and returns the first in <see cref="MetadataResult.Count"/>. A
/// retry reserves another block, which is harmless.
/// </summary>
public sealed record ReserveProducers(int Count) : MetadataCommand;

/// <summary>Replaces a group's queue settings, if the <see cref="QueueTable"/> still has <paramref name="Version"/>.</summary>
internal sealed record ConfigureQueue(long Version, string Group, QueueSettings Settings) : MetadataCommand;
