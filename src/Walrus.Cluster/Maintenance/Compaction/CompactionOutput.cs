using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Writes a compaction pass's output to the local replica of the segment reserved for it, and then has the other replicas copy it.
/// </summary>
internal sealed class CompactionOutput
{
    private readonly CompactionDependencies _context;
    private readonly SegmentId _id;
    private readonly SegmentMetadata _segment;
    private readonly List<StoredAge> _ages = [];
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private long _agesReadAt;
    private Offset _end;
    private Offset _buffered;

    private CompactionOutput(CompactionDependencies context, PartitionId partition, SegmentMetadata segment) =>
        (_context, _id, _segment, _end) = (context, new SegmentId(partition, segment.Number), segment, segment.Base);

    /// <summary>The size of the local replica.</summary>
    public long Bytes => _context.Replicas.BytesOf(_id);

    /// <summary>
    /// The number of placeholder records in the compacted output, 0 or 1. A sealed segment must have a record at its last offset. If the
    /// input has a transaction marker or an aborted record there, a placeholder replaces it.
    /// </summary>
    public int Placeholders { get; private set; }

    private bool IsPending => _context.View.State.FindPartition(_id.Partition)?.PendingOutput?.Number == _id.Number;

    /// <summary>
    /// Prepares to write the output segment of the running pass. The output inherits the ages of the input records, because otherwise every
    /// pass would restart their retention period.
    /// </summary>
    public static async Task<CompactionOutput> OpenAsync(
        CompactionDependencies context, PartitionId id, PartitionMetadata partition, CancellationToken cancellationToken)
    {
        CompactionOutput output = new(context, id, partition.PendingOutput!);
        Offset end = output._segment.SealedEnd!.Value;
        foreach (SegmentMetadata input in partition.Segments.Where(input => input.SealedLength > 0 && input.Base < end))
        {
            IReadOnlyList<StoredAge> ages = await OriginalAges.QueryAsync(
                context.Peers, new SegmentId(id, input.Number), input.Replicas.Nodes.Where(context.View.IsLive), input.Replicas.Count,
                cancellationToken) ?? await RemoteAgesAsync(context, partition, input, cancellationToken);
            output._ages.AddRange(ages.Select((age, index) => index == 0 ? age with { From = input.Base } : age));
        }

        output._agesReadAt = context.Time.GetTimestamp();

        // The component that hosts local replicas applies a metadata change slightly later than the cluster view, so wait for it.
        while (output.IsPending && !context.Replicas.IsPendingOutput(output._id))
        {
            await Task.Delay(ClusterTimeouts.ReadPause, context.Time, cancellationToken);
        }

        return output;
    }

    /// <summary>Adds batches to the output, possibly buffering them. Returns false if the compaction pass was cancelled.</summary>
    public async ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> batches, CancellationToken cancellationToken)
    {
        if (_buffer.WrittenCount + batches.Length > _context.Options.ChunkBytes && !await FlushAsync(cancellationToken))
        {
            return false;
        }

        _buffer.Write(batches.Span);
        _buffered = Offset.Max(_buffered, RecordBatches.NextOf(batches.Span));
        return IsPending;
    }

    /// <summary>Flushes the output's local replica. Returns true if that replica is complete.</summary>
    public async ValueTask<bool> FinishAsync(CancellationToken cancellationToken)
    {
        Offset end = _segment.SealedEnd!.Value;
        if (_buffered < end && _context.View.State.FindPartition(_id.Partition)?.Start < end)
        {
            Placeholders = 1;
            _buffer.Write(ControlBatches.Placeholder(new Offset(end.Value - 1), default));
        }

        return await FlushAsync(cancellationToken) && _end == end;
    }

    /// <summary>
    /// Has the replica nodes that satisfy <paramref name="canStore"/> copy the compacted output. Succeeds once a majority of the
    /// replicas have flushed all <paramref name="records"/>. Replica repair fills the remaining replicas later.
    /// </summary>
    public async Task<WorkResult> ReplicateAsync(long records, Func<NodeId, bool> canStore, CancellationToken cancellationToken)
    {
        NodeId[] nodes = [.. _segment.Replicas.Nodes.Where(canStore)];
        bool[] copied = await Task.WhenAll(nodes.Select(node => CopyAsync(node, cancellationToken)));

        // Check all replicas again at the end, because a disk may have failed while another was copying.
        int complete = 0;
        foreach (NodeId node in nodes.Where((_, index) => copied[index]))
        {
            ReplicaStats? replica = await _context.Peers.DescribeAsync(node, new ContentRequest(_id), cancellationToken);
            complete += replica?.End == _end && replica.Value.Entries == records ? 1 : 0;
        }

        return complete >= _segment.Replicas.AckQuorum
            ? WorkResult.Success
            : WorkResult.Failure($"only {complete} of {_segment.Replicas.Count} replicas stored the compacted segment, "
                + $"but {_segment.Replicas.AckQuorum} are needed");
    }

    /// <summary>Returns the ages of the records of a segment that exists only in the object store. An unknown age is zero.</summary>
    private static async Task<StoredAge[]> RemoteAgesAsync(
        CompactionDependencies context, PartitionMetadata partition, SegmentMetadata input, CancellationToken cancellationToken)
    {
        ArrivalMark[] marks = input.IsRemote ? [.. partition.ArrivalsOf(input)] : [];
        return marks.Length > 0 && context.Clock is { } clock && await clock.ReadAsync(cancellationToken) is { } now
            ? [.. marks.Select((mark, index) => new StoredAge(index == 0 ? input.Base : marks[index - 1].End, mark.AgeAt(now)))]
            : [new StoredAge(input.Base, TimeSpan.Zero)];
    }

    private async Task<bool> CopyAsync(NodeId node, CancellationToken cancellationToken)
    {
        const int MaxAttempts = 10;
        for (int failures = 0; failures < MaxAttempts && IsPending && _context.View.IsLive(node);)
        {
            CopyResponse? response =
                await _context.Peers.CopyAsync(node, new CopyRequest(_id, _context.View.Own.Node, _end), cancellationToken);
            if (response?.Progress == CopyProgress.Whole)
            {
                return true;
            }

            if (response?.Progress != CopyProgress.UnderWay)
            {
                // The target node may not have applied the BeginCompaction metadata command yet, so retry after a pause.
                await Task.Delay(ClusterTimeouts.ReadPause * ++failures, _context.Time, cancellationToken);
            }
        }

        return false;
    }

    private async ValueTask<bool> FlushAsync(CancellationToken cancellationToken)
    {
        if (_buffer.WrittenCount == 0)
        {
            return true;
        }

        TimeSpan elapsed = _context.Time.GetElapsedTime(_agesReadAt);
        StoredAge[] ages = [.. OriginalAges.From(_ages, _end).Select(age => age with { Age = age.Age + elapsed })];
        _context.Replicas.KeepDuringCopy(_id);
        Offset before = _end;
        _end = await _context.Replicas.FillAsync(_id, before, new CopiedBatches(_buffer.WrittenMemory, ages), cancellationToken);
        _buffer.ResetWrittenCount();
        return _end > before;
    }
}
