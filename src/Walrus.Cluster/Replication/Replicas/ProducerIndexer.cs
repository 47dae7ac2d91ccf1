using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Saves the producer indexes of growing replicas, and restores them after a restart. A restart thus reads about a second of traffic, and
/// not whole segments.
/// </summary>
internal sealed class ProducerIndexer(
    ReplicaCatalog catalog, SealedReplicas sealedReplicas, LogEngine engine, SegmentHostOptions options, ReplicationLog logger)
{
    /// <summary>Read size when rebuilding producer state from the log.</summary>
    public const int ScanReadBytes = 1024 * 1024;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ProducerCheckpointLog _checkpoints = new(engine);

    public void Load() => _checkpoints.Load();

    /// <summary>Adds the batches from before this node's start to a replica's index, unless that is done. Thread-safe.</summary>
    /// <exception cref="StorageException">The replica cannot be read.</exception>
    public async Task CompleteAsync(LocalReplica copy, Offset? sealedEnd, CancellationToken cancellationToken)
    {
        if (!copy.WasLoaded || copy.MakeProducers().IsScanned || copy.Log is not { } log)
        {
            return;
        }

        try
        {
            await Task.Factory.StartNew(
                () => Scan(copy, log, sealedEnd, cancellationToken),
                cancellationToken,
                TaskCreationOptions.DenyChildAttach,
                TaskScheduler.Current);
        }
        catch (StoreCorruptException damage)
        {
            sealedReplicas.MarkDamaged(copy.Id, damage);
            throw;
        }
    }

    /// <summary>Saves checkpoints until cancelled. Visits only the replicas that were written.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, options.Time, cancellationToken);
            List<ProducerCheckpoint> due = [];
            foreach (LocalReplica copy in catalog.Running?.Context.Written.TakeAll() ?? [])
            {
                if (await TryCreateAsync(copy, cancellationToken) is { } checkpoint)
                {
                    due.Add(checkpoint);
                }
            }

            await SaveAsync(due);
        }
    }

    private static void Index(ReplicaProducers index, ReadOnlySpan<byte> batches)
    {
        while (RecordBatches.TryTake(ref batches, out BatchSummary batch))
        {
            if (ProducerBatch.Of(batch) is { } sequenced)
            {
                index.Add(sequenced, batch.First, batch.Time);
            }
        }
    }

    private async Task<ProducerCheckpoint?> TryCreateAsync(LocalReplica copy, CancellationToken cancellationToken)
    {
        if (catalog.Metadata.Level < FormatLevel.Six
            || copy is not { Log: { } log, IsGone: false, Damage: null, HasForgottenProducers: false })
        {
            return null;
        }

        CheckpointSchedule schedule = copy.Checkpoints;
        long bytes = log.Statistics.Bytes;
        Offset end = copy.FindIndexedEnd();
        bool isAtEnd = end >= copy.End;
        ProducerCheckpoint? checkpoint = null;
        bool isDue = end > copy.Base && schedule.IsDue(bytes, options.CheckpointGrowthMin, isAtEnd) && IsNeeded(copy.Id);
        if (isDue && await TryCompleteAsync(copy, cancellationToken))
        {
            ProducerTable table = new();
            copy.Producers?.AddTo(table, end);
            checkpoint = new ProducerCheckpoint(copy.Id, end, ProducerTableCodec.Encode(table, ProducerClock.Now(options.Time)));
            schedule.Saved(bytes, checkpoint.Table.Length, isAtEnd);
        }

        if (!isAtEnd)
        {
            copy.NoteWritten(); // A commit is not a write, so nothing else would bring the replica back.
        }

        return copy.HasForgottenProducers ? null : checkpoint;
    }

    private async Task<bool> TryCompleteAsync(LocalReplica copy, CancellationToken cancellationToken)
    {
        try
        {
            await CompleteAsync(copy, copy.SealedEnd, cancellationToken);
            return !copy.WasLoaded || copy.Producers is { IsScanned: true };
        }
        catch (StorageException failure)
        {
            logger.NoCheckpoint(failure.Message);
            return false;
        }
    }

    private async Task SaveAsync(List<ProducerCheckpoint> due)
    {
        if (due.Count == 0)
        {
            return;
        }

        try
        {
            await _checkpoints.AddAsync(due, IsNeeded);
        }
        catch (StorageException failure)
        {
            logger.NoCheckpoint(failure.Message);
        }
    }

    /// <summary>False if no leader can ask for the segment's producers any more.</summary>
    private bool IsNeeded(SegmentId segment) =>
        catalog.FindReplica(segment) is not null
        && (catalog.FindSegment(segment) is not { IsSealed: true }
            || catalog.Metadata.FindPartition(segment.Partition)?.Witness?.Number == segment.Number);

    /// <summary>Uses an index of its own, because two indexes merge correctly only if each covers contiguous offsets.</summary>
    private void Scan(LocalReplica copy, PartitionLog log, Offset? sealedEnd, CancellationToken cancellationToken)
    {
        Offset end = Offset.Min(log.End, sealedEnd ?? log.End);
        Offset committed = sealedEnd ?? copy.Committed;
        Offset at = Offset.Max(log.Start, copy.Base);
        ReplicaProducers index = new(options.Time);
        if (_checkpoints.Find(copy.Id) is { } saved && saved.End <= end
            && ProducerTableCodec.Decode(saved.Table.Span, ProducerClock.ElapsedOf(options.Time)) is { } table)
        {
            index.Merge(table);
            at = Offset.Max(at, saved.End);
        }

        while (at < end)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (IndexFrom(copy, log, at, index) is not { } next)
            {
                break; // The log was truncated or trimmed concurrently.
            }

            if (index.NeedsCompaction)
            {
                _ = index.RemoveIdle(committed);
            }

            at = next;
        }

        copy.MakeProducers().AddScanned(index, isComplete: at >= end);
    }

    /// <summary>Indexes some batches, and returns the offset after them.</summary>
    private Offset? IndexFrom(LocalReplica copy, PartitionLog log, Offset at, ReplicaProducers index)
    {
        try
        {
            using BatchReadResult read = log.ReadStoredBatches(at, ScanReadBytes, Visibility.Written);
            if (read.Outcome != ReadOutcome.Entries)
            {
                return null;
            }

            Index(index, read.Batches.Span);
            return read.Next;
        }
        catch (StoreCorruptException damage) when (damage.Next > at && catalog.FindSegment(copy.Id) is { Replicas.Count: 1 })
        {
            // No other node knows this batch, and nobody can read it. Its producer may store it again, or gets a sequence error.
            sealedReplicas.MarkDamaged(copy.Id, damage);
            return damage.Next;
        }
    }
}
