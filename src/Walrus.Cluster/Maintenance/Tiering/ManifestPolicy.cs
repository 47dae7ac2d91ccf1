using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Decides whether a manifest, which was written from the metadata <c>saved</c>, is outdated.</summary>
internal static class ManifestPolicy
{
    /// <summary>True if topics, settings, users or schemas have changed, or if tiered records were deleted.</summary>
    public static bool LacksChanges(ClusterMetadata saved, ClusterMetadata current) =>
        VersionsOf(saved) != VersionsOf(current) || LacksDeletions(saved, current);

    /// <summary>True if a rebuild from the manifest would restore records that have been deleted.</summary>
    public static bool LacksDeletions(ClusterMetadata saved, ClusterMetadata current) => current.PartitionsChangedSince(saved).Any(id =>
        saved.FindPartition(id) is { } before
        && current.FindPartition(id)?.Start != before.Start
        && (TierPolicy.SettingsOf(saved.FindTopic(id.Topic)) is not null || PartitionTiers.Of(before).Objects > 0));

    /// <summary>True if a rebuild from the manifest would not notice the loss of a partition's newest object.</summary>
    public static bool LacksUploads(ClusterMetadata saved, ClusterMetadata current) => current.PartitionsChangedSince(saved).Any(id =>
        UploadedEndOf(saved.FindPartition(id)) != UploadedEndOf(current.FindPartition(id)));

    /// <summary>Returns the end offset of the partition's newest object, or 0 if it has none.</summary>
    public static Offset UploadedEndOf(PartitionMetadata? partition) =>
        partition?.Segments.FindLast(static segment => segment.Object is not null)?.SealedEnd ?? Offset.Zero;

    private static (TopicId, int, long, long, ConfigurationVersion, long) VersionsOf(ClusterMetadata state) => (
        state.NextTopic, state.Topics.Count, state.Access.Version, state.Schemas.Revision, state.ConfigurationVersion,
        state.Topics.Values.Sum(static topic => topic.ConfigurationVersion.Value + topic.Partitions.Length));
}
