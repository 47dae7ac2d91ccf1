using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Collects the metadata from which a lost cluster is rebuilt.</summary>
internal sealed class TierManifestSource(
    IClusterView view, TopicLookup topics, BackupService backup, LocalDeadLetters deadLetters, TimeProvider time)
{
    /// <summary>
    /// Returns the manifest for tiered storage, or a failure. The manifest is a backup manifest that lists no files.
    /// </summary>
    public async Task<(byte[] Manifest, WorkResult Result)> DescribeAsync()
    {
        DateTimeOffset began = time.GetUtcNow();
        List<PositionsDocument> shares = [];
        BrokerError? error = await topics.CatchUpAsync();
        while (error is null && shares.Count < backup.Shares)
        {
            Result<PositionsDocument> share = await backup.PositionsAsync(shares.Count);
            error = share.Error;
            shares.AddRange(error is null ? [share.Value] : []);
        }

        Result<(PositionsDocument Positions, string[] Warnings)> saved =
            error ?? await deadLetters.AddToAsync(PositionsDocument.Concat(shares));
        if (saved.Error is { } failure)
        {
            return ([], WorkResult.Failure(failure.Message));
        }

        ClusterMetadata state = view.State;
        SavedClusterDocument cluster = backup.Describe(state);
        BackupManifest manifest = new(
            BackupManifest.CurrentVersion,
            began,
            cluster with { Topics = [] },
            saved.Value.Positions,
            [
                .. cluster.Topics.Select(topic => new BackupTopic(
                    topic,
                    [.. state.Topics[new(topic.Id)].Partitions.Select(PartitionOf)])),
            ])
        {
            Registry = SchemaAdmin.CopyOf(state.Schemas),
            Warnings = saved.Value.Warnings,
        };
        return (ManifestFile.Encode(manifest), WorkResult.Success);
    }

    private static BackupPartition PartitionOf(PartitionMetadata partition, int number) =>
        new(number, partition.Start.Value, partition.Start.Value, []) { UploadedEnd = ManifestPolicy.UploadedEndOf(partition).Value };
}
