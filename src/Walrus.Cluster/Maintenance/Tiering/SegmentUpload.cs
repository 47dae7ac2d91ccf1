using System.Runtime.CompilerServices;
using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// One attempt to upload a sealed segment: writes an object, verifies it by reading it back, and only then records it in the metadata.
/// </summary>
internal sealed class SegmentUpload(TierDependencies context, RepairThrottle throttle, TopicMetadata topic, SegmentId id)
{
    private readonly PartitionMetadata _partition = topic.Find(id.Partition.Number)!;
    private readonly List<ObjectChunk> _chunks = [];
    private byte[] _tail = [];
    private long _records;

    public SegmentKey Key { get; } = new(
        topic.Uuid.Value,
        id.Partition.Number,
        id.Number,
        (topic.Find(id.Partition.Number)!.Find(id.Number)!.Object?.Generation ?? 0) + 1,
        BitConverter.ToInt64(context.Options.NewId().ToByteArray()) & (Offset.NumberMax - 1));

    /// <summary>
    /// True if this upload is no longer needed: the segment was deleted, or the metadata already records another upload of it.
    /// </summary>
    private bool IsObsolete => context.View.State.FindPartition(id.Partition)?.Find(id.Number) is not { } current
        || current.Object?.Generation >= Key.Generation;

    private SegmentMetadata Segment => _partition.Find(id.Number)!;

    private long BatchBytes => _chunks is [.., var last] ? last.Position + last.Bytes : 0;

    private EntryTimestamp Latest =>
        new(Math.Clamp(_chunks.Max(static chunk => chunk.Latest.UnixMilliseconds), 0, Offset.NumberMax));

    /// <summary>Succeeds once the metadata has accepted the object or no longer needs it.</summary>
    /// <exception cref="ObjectStoreException">A request to the store failed.</exception>
    public async Task<WorkResult> RunAsync(SegmentTimes times, CancellationToken cancellationToken)
    {
        try
        {
            return await UploadAsync(times, cancellationToken) is { IsSuccess: false } failed && !IsObsolete ? failed : WorkResult.Success;
        }
        catch (ObjectStoreException) when (IsObsolete)
        {
            return WorkResult.Success;
        }
    }

    private async Task<WorkResult> UploadAsync(SegmentTimes times, CancellationToken cancellationToken)
    {
        await context.Store.PutAsync($"{Key}", WriteAsync(times, cancellationToken), cancellationToken);
        bool isIntact = false;
        try
        {
            isIntact = await VerifyAsync(cancellationToken);
        }
        finally
        {
            // Delete an object that failed verification. This is safe, because it was never proposed to the metadata.
            await (isIntact ? Task.CompletedTask : context.Store.DeleteAsync($"{Key}", cancellationToken)).Quietly();
        }

        if (!isIntact)
        {
            return WorkResult.Failure($"{context.Store.NameOf($"{Key}")} differs from what was uploaded: check the object store");
        }

        SegmentObject stored = new(Key.Generation, Key.Id, BatchBytes + _tail.Length, _chunks.Count, Latest);
        StoreSegment command = new(id.Partition, id.Number, stored, new SealedSegmentStats(BatchBytes, times));
        ProposalOutcome outcome;
        while ((outcome = await context.Proposer.ProposeAsync(command, cancellationToken)).Status == ProposalStatus.Unknown)
        {
            await Task.Delay(RolloverMonitor.RetryPause, context.Time, cancellationToken);
        }

        if (!outcome.IsSuccess)
        {
            return WorkResult.Failure($"cannot record the upload of segment {context.View.State.NameOf(id)}: {outcome.Describe()}");
        }

        context.Log.Uploaded(stored.Length);
        return WorkResult.Success;
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> WriteAsync(
        SegmentTimes times, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (Offset first, Offset end) = (Offset.Max(Segment.Base, _partition.Start), Segment.SealedEnd!.Value);
        for (Offset next = first; next < end; next = _chunks[^1].End)
        {
            long readStart = context.Time.GetTimestamp();
            PartitionRead read = IsObsolete
                ? new PartitionRead(PartitionReadStatus.Gone, [], default)
                : await context.Reader.ReadStoredAsync(id, next, PortableSegment.PieceBytesMax, cancellationToken);
            if (read.Status != PartitionReadStatus.Entries)
            {
                string reason = read.Reason ?? "it was changed or deleted during the upload";
                throw new ObjectStoreException($"cannot upload segment {context.View.State.NameOf(id)}: {reason}");
            }

            TimeSpan diskTime = context.Time.GetElapsedTime(readStart);
            Index(read.Batches.Span);
            yield return read.Batches;
            read.Buffer?.Release();
            await throttle.WaitAsync(read.Batches.Length, context.IoBudget, diskTime, cancellationToken);
            await Task.Yield(); // Local reads complete synchronously and would otherwise hold a pool thread.
        }

        bool isCompacted = _partition.Compaction.Last?.Segment == id.Number;
        yield return _tail =
            SegmentIndex.Encode(Key, new(first, end, _records, Latest, times.First, times.Last, _chunks.Count, isCompacted), _chunks);
    }

    /// <summary>
    /// Adds batches to the uploaded object's index of chunks, starting a new chunk whenever the size limit would be exceeded.
    /// </summary>
    private void Index(ReadOnlySpan<byte> batches)
    {
        for (ReadOnlySpan<byte> rest = batches; RecordBatches.TryTake(ref rest, out BatchSummary batch); batches = rest)
        {
            ReadOnlySpan<byte> bytes = batches[..^rest.Length];
            if (_chunks is not [.., var open] || open.Bytes + bytes.Length > context.Options.ChunkBytes)
            {
                _chunks.Add(new ObjectChunk(batch.Next, BatchBytes, 0, batch.Time, 0));
            }

            ObjectChunk chunk = _chunks[^1];
            _chunks[^1] = chunk with
            {
                End = batch.Next,
                Bytes = chunk.Bytes + bytes.Length,
                Latest = batch.Time > chunk.Latest ? batch.Time : chunk.Latest,
                Checksum = Crc32C.Append(chunk.Checksum, bytes),
            };
            _records += batch.Count;
        }
    }

    private async Task<bool> VerifyAsync(CancellationToken cancellationToken)
    {
        // The extra byte detects an object that is too long.
        byte[] tail = new byte[_tail.Length + 1];
        if (await context.Store.ReadAsync($"{Key}", BatchBytes, tail, cancellationToken) != _tail.Length
            || !tail.AsSpan().StartsWith(_tail) || SegmentIndex.TryReadChunks(Key, _tail, BatchBytes + _tail.Length) is null)
        {
            return false;
        }

        foreach (ObjectChunk[] chunks in _chunks.Chunk(2))
        {
            int bytes = chunks.Sum(static chunk => chunk.Bytes);
            byte[] buffer = BytePool.Rent(bytes);
            bool isIntact =
                await context.Store.ReadAsync($"{Key}", chunks[0].Position, buffer.AsMemory(0, bytes), cancellationToken) == bytes
                && chunks.All(
                    chunk => Crc32C.Compute(buffer.AsSpan((int)(chunk.Position - chunks[0].Position), chunk.Bytes)) == chunk.Checksum);
            BytePool.Return(buffer);
            if (!isIntact)
            {
                return false;
            }
        }

        return true;
    }
}
