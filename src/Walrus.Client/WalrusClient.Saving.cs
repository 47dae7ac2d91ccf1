using System.Buffers;
using Walrus.Protocol;

namespace Walrus.Client;

/// <content>What backups ask. Extensions of the protocol, for administrators.</content>
public sealed partial class WalrusClient
{
    /// <summary>What a backup needs to know of the cluster beside entries and positions.</summary>
    /// <exception cref="WalrusException">See the type's remarks.</exception>
    internal async Task<SavedClusterDocument> SaveAsync(CancellationToken cancellationToken) =>
        ParseDocument(await SaveAsync(null, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.SavedClusterDocument);

    /// <summary>A part of the positions, by its number from 0.</summary>
    /// <exception cref="WalrusException">See the type's remarks.</exception>
    internal async Task<PositionsDocument> SavePositionsAsync(int share, CancellationToken cancellationToken) =>
        ParseDocument(await SaveAsync(share, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.PositionsDocument);

    /// <summary>The state of a topic with the ends of all its partitions.</summary>
    /// <exception cref="RequestTimeoutException">An end is not known at the moment; safe to ask again.</exception>
    internal async Task<TopicState> KnownStateAsync(string topic, CancellationToken cancellationToken)
    {
        TopicState state = await StateAsync(topic, cancellationToken).ConfigureAwait(false);
        return state.Partitions.All(static partition => partition.EndOffset is not null) ? state
            : throw new RequestTimeoutException($"The end of topic {topic} is not known at the moment.", isOutcomeUnknown: false);
    }

    /// <summary>Makes a topic that goes on from another one, or puts consumers where they were.</summary>
    /// <exception cref="WalrusException">See the type's remarks. When the connection breaks it may be done or not.</exception>
    internal Task RestoreAsync(RestorePatch patch, CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte> frame = new();
        RequestWriter.WriteRestore(frame, patch);
        return Submit(_pipeline.Rent().AsFrame(RequestKind.Restore, default, frame.WrittenMemory), cancellationToken).AsTask().AsTask();
    }

    /// <summary>
    /// Whole record batches from a place of a segment on, as the broker sends them; null at the segment's end. The first one may begin before the place.
    /// </summary>
    /// <exception cref="WalrusException">See the type's remarks.</exception>
    internal async Task<ReadOnlyMemory<byte>?> ReadBatchesAsync(TopicName topic, TopicId id, int partition, SegmentNumber segment, long index, int bytesMax, CancellationToken cancellationToken) =>
        await Submit(_pipeline.Rent().AsRead(topic, id, segment, index, partition, bytesMax), cancellationToken).AsFetchedTask().ConfigureAwait(false) is { } read ? read.Payload : null;

    private async Task<byte[]> SaveAsync(int? share, CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte> frame = new();
        RequestWriter.WriteSave(frame, share);
        return await Submit(_pipeline.Rent().AsFrame(RequestKind.Save, default, frame.WrittenMemory), cancellationToken).AsJsonTask().ConfigureAwait(false);
    }
}
