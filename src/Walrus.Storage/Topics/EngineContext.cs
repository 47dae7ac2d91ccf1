using Walrus.Storage.Batches;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Telemetry;
using Walrus.Storage.Topics.ReadAhead;
using Walrus.Storage.Topics.Replicas;
using Walrus.Storage.Topics.Times;
using Walrus.Storage.Workers;

namespace Walrus.Storage.Topics;

/// <summary>Services shared by an engine's partitions and background workers.</summary>
internal sealed class EngineContext
{
    /// <summary>Capacity of the batch builder pool.</summary>
    public const int PooledBatchesMax = 512;

    public required TimeProvider Time { get; init; }

    public required EngineWorkers Workers { get; init; }

    public required EngineHealth Health { get; init; }

    public required EngineEvents Events { get; init; }

    public required StorageMeter Meter { get; init; }

    public required StorageLog Log { get; init; }

    public required JournalRing Ring { get; init; }

    public required JournalWriter Writer { get; init; }

    public required Flusher Flusher { get; init; }

    public required Committer Committer { get; init; }

    public required DiskReserve Reserve { get; init; }

    public required IoBudget IoBudget { get; init; }

    public required StoreCatalog Catalog { get; init; }

    public required PackSet Packs { get; init; }

    public required BatchDecompressor Decompressor { get; init; }

    public required PackReadAhead ReadAhead { get; init; }

    public required RecentReads Reads { get; init; }

    public required AppendTimeRecorder Times { get; init; }

    public required ConsistencyMode Consistency { get; init; }

    /// <summary>Whether a flush follows each append.</summary>
    public required bool FlushesEach { get; init; }

    /// <summary>The synchronous append path. Null when every append is flushed.</summary>
    public required DirectAppend? Direct { get; init; }

    /// <summary>Wakes maintenance after a pack is added or entries are removed. Must not block.</summary>
    public Action? AfterHistoryChanged { get; set; }

    /// <summary>Called when a topic's retention was set. Must not block.</summary>
    public Action? AfterRetentionSet { get; set; }

    public EntryCache EntryCache { get; } = new();

    public AppendRequest.Pool Requests { get; } = new();

    public FreeList<StagedBatch> FreeBatches { get; } = new(PooledBatchesMax);

    public FreeList<BatchAppendCommand> FreeReadyAppends { get; } = new(PooledBatchesMax);

    public FreeList<ReplicaAppendCommand> FreeReplicaAppends { get; } = new(PooledBatchesMax);

    public StagingBudget Budget => Committer.Budget;

    /// <summary>
    /// True if a write is unlikely to block on the disk, so an async caller may run it inline without stalling the thread pool.
    /// </summary>
    public bool WritesAtOnce => !FlushesEach && !Writer.IsDiskLate && !Flusher.IsOverdue;

    /// <summary>
    /// Which entries cursors can read: only flushed entries if every append is flushed, and otherwise all written entries.
    /// </summary>
    public Visibility CursorVisibility => FlushesEach ? Visibility.Durable : Visibility.Written;
}
