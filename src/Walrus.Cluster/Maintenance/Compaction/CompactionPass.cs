using System.Buffers;
using System.Globalization;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// One compaction of one partition. The pass indexes the keys of the dirty range, and writes the surviving records to a slot (an empty
/// segment reserved for the output). It then replicates the output and replaces the input segments. A failure leaves the inputs
/// unchanged.
/// </summary>
internal sealed class CompactionPass(CompactionDependencies context, CompactionLog log, PartitionId id)
{
    private static readonly WorkResult Obsolete = WorkResult.Failure("the partition changed during the compaction pass");

    private readonly long _startedAt = context.Time.GetTimestamp();
    private readonly RepairThrottle _throttle = new(context.Options.BytesPerSecond, context.Time);
    private readonly KeyOffsetMap _keys = new(context.Options.MaxKeys, context.Options.NewSeed());
    private Offset _cleanEnd;

    /// <summary>The approximate size of the dirty range's records that survive compaction.</summary>
    private long _dirtyBytesRetained;

    /// <summary>How long the current chunk took to read and write. The I/O budget is not charged for CPU time.</summary>
    private TimeSpan _diskTime;

    /// <summary>The previous chunk's throttling delay. The next chunk is read and filtered meanwhile.</summary>
    private Task _delay = Task.CompletedTask;

    /// <summary>
    /// True once the pass has tried to reserve a segment for its output. If the pass fails earlier, the metadata is unchanged.
    /// </summary>
    public bool HasUsedSlot { get; private set; }

    /// <summary>Runs the pass that is due according to <paramref name="policy"/>.</summary>
    /// <exception cref="StorageException">The output cannot be written.</exception>
    /// <exception cref="InvalidDataException">An input batch is malformed.</exception>
    public async Task<WorkResult> RunAsync(CompactionPolicy policy, CancellationToken cancellationToken)
    {
        if (CheckResources(policy.Partition) is { IsSuccess: false } notStarted)
        {
            return notStarted;
        }

        if (await IndexAsync(policy, cancellationToken) is { IsSuccess: false } notIndexed)
        {
            return notIndexed;
        }

        if (context.PolicyOf(id) is not { } current || current.FindSlot(_cleanEnd) is not { } slot || slot.Base > policy.StableEnd)
        {
            return Obsolete;
        }

        if (CheckResources(current.Partition) is { IsSuccess: false } lacking)
        {
            return lacking;
        }

        HasUsedSlot = true;
        BeginCompaction begin = new(id, slot.Number, context.View.Own, current.Partition.Last.Replicas);
        WorkResult begun = await ProposeAsync(begin, cancellationToken);
        return begun.IsSuccess ? await RewriteAsync(slot.Number, cancellationToken) : begun;
    }

    /// <summary>Checks that this node has space for the output, and that enough replicas can store it.</summary>
    private WorkResult CheckResources(PartitionMetadata partition)
    {
        ReplicaSet replicas = partition.Last.Replicas;
        long needed = _dirtyBytesRetained + (partition.CompactedEnd is null ? 0 : partition.First.KnownBytes ?? 0);
        long spare = Math.Max(context.Options.SpareBytes(), 0);
        if (spare <= needed)
        {
            return WorkResult.Failure(string.Create(
                CultureInfo.InvariantCulture,
                $"the compacted segment needs about {needed} bytes, but only {spare} are available; free disk space or enlarge the disk"));
        }

        return replicas.Nodes.Count(CanStore) < replicas.AckQuorum
            ? WorkResult.Failure("too few replicas are reachable and have free disk space")
            : WorkResult.Success;
    }

    /// <summary>
    /// For placement, a peer stays full for <see cref="FullDisks.DiskRest"/>. Compaction frees space, so it trusts the health report.
    /// </summary>
    private bool CanStore(NodeId node) => context.View.IsLive(node)
        && (!context.View.IsFull(node) || (context.View.Health.Disks.TryGetValue(node, out DiskHealth disk) && !disk.IsFull));

    /// <summary>Fills the key map from the dirty range, until the range ends or the map is full.</summary>
    private async Task<WorkResult> IndexAsync(CompactionPolicy policy, CancellationToken cancellationToken)
    {
        (Offset start, _cleanEnd) = (policy.DirtyStart, policy.DirtyEnd);
        (long records, long keyless, long bytes) = (0, 0, 0);
        WorkResult outcome = await ReadAsync(start, _cleanEnd, Index, cancellationToken);
        _dirtyBytesRetained = (long)((double)bytes * (_keys.Count + keyless) / Math.Max(records, 1));
        return outcome;

        ValueTask<bool> Index(ReadOnlyMemory<byte> batches)
        {
            bytes += batches.Length;
            return new(BatchFilter.Scan(batches.Span, Add));
        }

        bool Add(in EntryView record)
        {
            (records, keyless) = (records + 1, keyless + (record.HasKey ? 0 : 1));
            bool fits = !record.HasKey || HiddenRecords.IsHidden(record) || _keys.TrySet(record.Key, record.Offset);
            _cleanEnd = fits ? _cleanEnd : record.Offset;
            return fits;
        }
    }

    private async Task<WorkResult> RewriteAsync(SegmentNumber slot, CancellationToken cancellationToken)
    {
        // No other compaction pass can complete while this one is pending, so the tombstone state read here stays valid.
        if (context.PolicyOf(id) is not { Partition: { PendingOutput: { SealedEnd: { } end } output } partition } policy
            || output.Number != slot)
        {
            return Obsolete;
        }

        Offset cleanEnd = Offset.Max(_cleanEnd, partition.Compaction.CleanEnd);
        RecordSelector selector = new(_keys, cleanEnd, end, partition.Compaction.Tombstones, policy.AreTombstonesExpired);
        CompactionOutput writer = await CompactionOutput.OpenAsync(context, id, partition, cancellationToken);
        using BatchFilter filter = new();
        ArrayBufferWriter<byte> kept = new();
        if (await ReadAsync(output.Base, end, CopyAsync, cancellationToken) is { IsSuccess: false } notCopied)
        {
            return notCopied;
        }

        if (!await writer.FinishAsync(cancellationToken))
        {
            return Obsolete;
        }

        long records = selector.Retained + writer.Placeholders;
        if (await writer.ReplicateAsync(records, CanStore, cancellationToken) is { IsSuccess: false } notReplicated)
        {
            return notReplicated;
        }

        CompactionResult result = new(slot, cleanEnd, context.Now, context.Time.GetElapsedTime(_startedAt), records, selector.Removed);
        CompleteCompaction complete = new(id, result, writer.Bytes, selector.TombstonesEnd, selector.KeepsEarlierTombstones);
        WorkResult outcome = await ProposeAsync(complete, cancellationToken);
        if (outcome.IsSuccess)
        {
            log.Completed(id, result);
        }

        return outcome;

        async ValueTask<bool> CopyAsync(ReadOnlyMemory<byte> batches)
        {
            kept.ResetWrittenCount();
            filter.Filter(batches.Span, selector.Keeps, kept);
            await _delay;
            long writeStart = context.Time.GetTimestamp();
            bool isPending = await writer.WriteAsync(kept.WrittenMemory, cancellationToken);
            _diskTime += context.Time.GetElapsedTime(writeStart);
            return isPending;
        }
    }

    /// <summary>
    /// Reads the batches of an offset range and passes them to <paramref name="consume"/>, stopping early if it returns false. Reads are
    /// throttled to <c>CompactionOptions.BytesPerSecond</c> and by the I/O budget. An early stop is a success.
    /// </summary>
    private async Task<WorkResult> ReadAsync(
        Offset from, Offset end, Func<ReadOnlyMemory<byte>, ValueTask<bool>> consume, CancellationToken cancellationToken)
    {
        while (from < end)
        {
            long readStart = context.Time.GetTimestamp();
            PartitionRead read =
                await context.Reader.ReadBatchesAsync(id, null, from, context.Options.ChunkBytes, withRetries: true, cancellationToken);
            _diskTime = context.Time.GetElapsedTime(readStart);
            if (read.Status == PartitionReadStatus.OutOfRange)
            {
                from = read.Start; // Retention has deleted the records below the log start offset.
                continue;
            }

            if (read.Status != PartitionReadStatus.Entries)
            {
                return read.Status == PartitionReadStatus.AtEnd && read.Next >= end ? WorkResult.Success
                    : read.Undecided is { } open ? WorkResult.Failure($"the transaction at offset {open} is still open")
                    : read.Reason is { } reason ? WorkResult.Failure(reason)
                    : Obsolete;
            }

            ReadOnlyMemory<byte> batches = RecordBatches.Until(read.Batches, end);
            try
            {
                from = RecordBatches.NextOf(read.Batches.Span);
                if (!await consume(batches))
                {
                    return WorkResult.Success;
                }
            }
            finally
            {
                read.Buffer?.Release();
            }

            log.Read(batches.Length);
            await _delay;
            _delay = _throttle.WaitAsync(batches.Length, context.IoBudget, _diskTime, cancellationToken);
            await Task.Yield(); // Local reads complete synchronously and would otherwise hold a pool thread for the whole pass.
        }

        return WorkResult.Success;
    }

    /// <summary>Proposes an idempotent command until its outcome is known.</summary>
    private async Task<WorkResult> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken)
    {
        ProposalOutcome outcome;
        while ((outcome = await context.Proposer.ProposeAsync(command, cancellationToken)).Status == ProposalStatus.Unknown)
        {
            await Task.Delay(RolloverMonitor.RetryPause, context.Time, cancellationToken);
        }

        return outcome.IsSuccess ? WorkResult.Success : WorkResult.Failure(outcome.Describe());
    }
}
