using System.Buffers;
using Walrus.Protocol;

namespace Walrus.Client;

public sealed partial class WalrusClient
{
    /// <summary>Returns the cluster metadata for a backup.</summary>
    internal async Task<SavedClusterDocument> SaveAsync(CancellationToken cancellationToken) =>
        ParseDocument(await SaveAsync(null, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.SavedClusterDocument);

    /// <summary>Returns one shard of the cluster's consumer offsets, for a backup. Shards are numbered from 0.</summary>
    internal async Task<PositionsDocument> SavePositionsAsync(int share, CancellationToken cancellationToken) =>
        ParseDocument(await SaveAsync(share, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.PositionsDocument);

    /// <inheritdoc cref="BackupCutRequest"/>
    internal async Task<BackupCutDocument> BackupCutAsync(CancellationToken cancellationToken) => ParseDocument(
        await AdminAsync(new BackupCutRequest(), cancellationToken).ConfigureAwait(false), ProtocolJson.Default.BackupCutDocument);

    /// <summary>Returns the offsets and configs of Kafka groups as they were at a cut.</summary>
    internal async Task<PositionsDocument> BackupOffsetsAsync(BackupOffsetsRequest request, CancellationToken cancellationToken) =>
        ParseDocument(await AdminAsync(request, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.PositionsDocument);

    /// <summary>Keeps all nodes from starting compaction passes. A duration of zero ends the pause.</summary>
    internal Task PauseCompactionAsync(TimeSpan duration, CancellationToken cancellationToken) =>
        AdminAsync(new PauseCompactionRequest((int)duration.TotalMilliseconds), cancellationToken);

    /// <summary>Returns a topic's state, and fails unless it includes the end offset of every partition.</summary>
    /// <exception cref="RequestTimeoutException">A partition's end offset is temporarily unknown. A retry is safe.</exception>
    internal async Task<TopicState> KnownStateAsync(string topic, CancellationToken cancellationToken)
    {
        TopicState state = await StateAsync(topic, cancellationToken).ConfigureAwait(false);
        return state.Partitions.All(static partition => partition.EndOffset is not null) ? state
            : throw new RequestTimeoutException(
                $"The end offsets of topic {topic} are temporarily unavailable. Retry later.", isOutcomeUnknown: false);
    }

    /// <summary>Restores a topic definition or consumer offsets.</summary>
    internal Task RestoreAsync(RestorePatch patch, CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte> frame = new();
        RequestWriter.WriteRestore(frame, patch);
        return Submit(_pipeline.Rent().AsFrame(RequestKind.Restore, default, frame.WrittenMemory), cancellationToken).AsTask().AsTask();
    }

    /// <summary>
    /// Returns raw record batches from a segment position, or null at the segment's end. The first batch may start before the position.
    /// </summary>
    internal async Task<ReadOnlyMemory<byte>?> ReadBatchesAsync(BlockRequest request, CancellationToken cancellationToken) =>
        (await Submit(_pipeline.Rent().AsRead(request), cancellationToken).AsFetchedTask().ConfigureAwait(false))?.Payload;

    private async Task<byte[]> SaveAsync(int? share, CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte> frame = new();
        RequestWriter.WriteSave(frame, share);
        return await Submit(_pipeline.Rent().AsFrame(RequestKind.Save, default, frame.WrittenMemory), cancellationToken)
            .AsJsonTask().ConfigureAwait(false);
    }
}
