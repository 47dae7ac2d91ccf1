using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;
using Walrus.Storage.Workers;

namespace Walrus.Storage.Packing.Retention;

/// <summary>
/// A rate-limited background worker that applies retention, frees deleted data and merges packs. Yields to journal archiving.
/// </summary>
internal sealed class StoreMaintenance : IDisposable
{
    /// <summary>
    /// How often the background merging of data files checks whether it may resume, while it is paused for journal archiving.
    /// </summary>
    public static readonly TimeSpan TenderPatience = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Maximum pause between two passes of background storage maintenance. The pause is proportional to the duration of the last pass, to
    /// limit CPU use.
    /// </summary>
    public static readonly TimeSpan TenderRestMax = TimeSpan.FromSeconds(1);

    /// <summary>Backoff after a merge fails for lack of disk space.</summary>
    public static readonly TimeSpan MergeRetryDelay = TimeSpan.FromMinutes(1);

    private const int BytesPunchedPerByteMoved = 1024;
    private const int RestShare = 9;
    private readonly EngineContext _context;
    private readonly MaintenanceOptions _options;
    private readonly PackMerger _merger;
    private readonly SpaceReclaimer _reclaimer;
    private readonly HolePuncher _puncher;
    private readonly RateLimiter _pace;
    private readonly EngineWorker _worker;
    private readonly FlushPriority _flushes;
    private readonly ITimer _timer;
    private readonly HashSet<PackId> _setAside = [];
    private TimeSpan _mergesAgainAt;
    private TimeSpan _stepStart;
    private volatile bool _isRetentionDue;
    private volatile bool _isStopping;
    private volatile bool _isClockRunning;

    public StoreMaintenance(EngineContext context, PackMerger merger, IFileSystem files, MaintenanceOptions options)
    {
        _context = context;
        _options = options;
        _merger = merger;
        _reclaimer = new SpaceReclaimer(files, () => _isStopping || context.IoBudget.IsSuspended, EndStep);
        _puncher = new HolePuncher(files, _reclaimer, options.Bounds);
        _pace = new RateLimiter(options.BytesPerSecond);
        _worker = context.Workers.Create("walrus-tend", Round);
        _flushes = FlushPriority.Over(_worker, context);
        _timer = context.Time.CreateTimer(_ => ScheduleRetention(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Start()
    {
        _worker.Start();
        RetentionChanged();
        Notice();
    }

    /// <summary>Starts the retention timer once any topic has a limit. The timer also ends the pause after a clock jump.</summary>
    public void RetentionChanged()
    {
        if (!_isClockRunning && (_context.Times.Clock.IsDoubted || _context.Catalog.Topics.Any(topic => !topic.Retention.KeepsAll)))
        {
            _isClockRunning = true;
            _ = _timer.Change(_options.RetentionInterval, _options.RetentionInterval);
        }
    }

    /// <summary>
    /// Wakes the worker that merges data files and frees disk space. Called after a data file is added or entries are deleted.
    /// </summary>
    public void Notice() => _worker.Wake();

    /// <summary>Stops the worker and aborts any running merge.</summary>
    public void Stop()
    {
        _isStopping = true;
        _worker.Stop();
        _worker.Join();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _timer.Dispose();
        _worker.Dispose();
    }

    private void ScheduleRetention()
    {
        _isRetentionDue = true;
        Notice();
    }

    /// <summary>Runs one maintenance pass. Returns false when the worker should exit.</summary>
    private bool Round()
    {
        if (_isStopping)
        {
            return false;
        }

        try
        {
            TimeSpan began = Now;
            _stepStart = began;
            RunPass();
            RestFrom(Now - began);
        }
        catch (OperationCanceledException)
        {
            // The pass was aborted by shutdown, or because archiving needs the disk space. Archiving the next journal file wakes this
            // worker again.
        }
        catch (StorageException fault) when (!IsFinal(fault))
        {
            _context.Log.TendingFailed(fault.Message);
        }
        catch (Exception fault)
            when (fault is StorageException || (fault is ObjectDisposedException && _context.Health.State == EngineState.Closed))
        {
            return false;
        }
        catch (Exception fault)
        {
            _context.Health.Fail(new InternalFaultException(fault));
            return false;
        }

        return true;
    }

    /// <summary>
    /// Runs all maintenance steps. The steps that free disk space run first, and one step's failure does not skip the others.
    /// </summary>
    private void RunPass()
    {
        do
        {
            if (_isRetentionDue)
            {
                _isRetentionDue = false;
                Retain();
            }

            Attempt(DropDead);
            Punch();
        }
        while (MergeNext());
    }

    private void Retain()
    {
        if (_context.Times.Clock.Settle() is { } now)
        {
            foreach (PartitionLog log in _context.Catalog.Partitions)
            {
                log.Index.SetBack(now);
            }
        }

        foreach ((PartitionLog log, RetentionPolicy policy) in RetentionPass.Bounded(_context.Catalog))
        {
            // Isolate failures, so that one corrupt partition does not block retention for the others.
            Attempt(() => RetentionPass.Trim(log, policy));
            Rest(0);
        }
    }

    private void DropDead()
    {
        while (Choose(MergePlan.Dead([.. _context.Packs.Packs.Where(HasNoLiveRun).Select(Estimate)])) is { Count: > 0 } dead)
        {
            Replace(dead);
            Rest(0);
        }
    }

    private void Punch()
    {
        // Skip any journal file that is kept as long-term storage but that recovery may still replay. Hole punching would corrupt it.
        foreach (PackReader pack in _context.Packs.Packs.Where(pack => !pack.IsIndexOnly || pack.Source < _context.Writer.OldestReplayable))
        {
            // Isolate failures, so that one corrupt or unwritable file does not keep the space of the later ones.
            Attempt(() => Rest(_puncher.Punch(pack, StartOf) / BytesPunchedPerByteMoved));
        }
    }

    /// <summary>Runs one merge or rewrite. Returns false if there is no work or merging is backing off.</summary>
    private bool MergeNext()
    {
        MergeThresholds room = _options.Bounds with
        {
            MergedBytesMax = _context.Reserve.SpareBytes,
            RewrittenBytesMax = _context.Reserve.SpareBytesToFreeMore,
            WastedPercentMax = _context.Reserve.IsLow ? MergeThresholds.WastedPercentWhenLow : _options.Bounds.WastedPercentMax,
        };
        List<PackStats> facts = Facts(room);
        _context.Packs.WastedBytes = facts.Sum(static pack => pack.WastedBytes);
        if (Now < _mergesAgainAt || Choose(MergePlan.Next(facts, room)) is not { Count: > 0 } next)
        {
            return false;
        }

        try
        {
            Replace(next);
            return true;
        }
        catch (StorageException fault) when (!IsFinal(fault))
        {
            // Exclude an unreadable pack from future merges. Retry other errors, such as a full disk, after a delay.
            _context.Log.TendingFailed(fault.Message);
            PackReader? unreadable = next.Find(pack => PathOf(fault) is { } path && (pack.Path == path || pack.BatchesPath == path));
            if (unreadable is not null || fault is StoreCorruptException)
            {
                // The output's name is all that the error has if a batch has a valid checksum and malformed entries.
                _setAside.UnionWith(unreadable is null ? next.Select(static pack => pack.Id) : [unreadable.Id]);
                return true;
            }

            _mergesAgainAt = Now + MergeRetryDelay;
            return false;
        }
    }

    private void Replace(List<PackReader> packs)
    {
        MergedPacks merged = _merger.Replace(packs, Throttle, _reclaimer);
        foreach (PackReader pack in packs)
        {
            _puncher.Forget(pack.Id);
            _ = _setAside.Remove(pack.Id);
        }

        _context.Meter.Merged(merged.Packs, merged.BytesAfter);
        _context.Events.Watched?.Raise(new EngineEvent.PacksReplaced(merged.Packs, merged.BytesBefore, merged.BytesAfter));
    }

    /// <summary>Estimates the deleted data, and reads the indexes of the packs that might be rewritten for it.</summary>
    private List<PackStats> Facts(MergeThresholds bounds)
    {
        IReadOnlyList<PackReader> packs = _context.Packs.Packs;
        List<PackStats> facts = [.. packs.Select(Estimate)];
        bool isOverLimit = bounds.AreWasteful(facts);
        for (int index = 0; index < facts.Count; index++)
        {
            PackStats pack = facts[index];
            if (pack is { IsSetAside: false, LiveBytes: > 0 } && (bounds.IsMostlyDead(pack) || (isOverLimit && bounds.IsWasteful(pack))))
            {
                facts[index] = Measure(packs[index], pack);
            }
        }

        return facts;
    }

    /// <summary>Stops at the first live run, whereas <see cref="Estimate"/> looks up every partition of the pack.</summary>
    private bool HasNoLiveRun(PackReader pack) => pack.Runs.All(run => AliveIn(pack, run) is null);

    private PackStats Estimate(PackReader pack)
    {
        PackStats facts =
            PackStats.Of(pack, AliveIn) with { IsSetAside = _setAside.Contains(pack.Id), FreedBytes = _puncher.FreedIn(pack.Id) };

        // Count a retained file as fragmented if merging it would also compress its data.
        return pack.IsIndexOnly && _options.Compresses ? facts with { LongRunBytes = 0 } : facts;
    }

    private PackStats Measure(PackReader pack, PackStats estimate)
    {
        try
        {
            return estimate with { DeadBytes = PackStats.ExactlyOf(pack, AliveIn).DeadBytes };
        }
        catch (StorageException fault) when (!IsFinal(fault) && !fault.IsTransient)
        {
            _context.Log.TendingFailed(fault.Message);
            _ = _setAside.Add(pack.Id);
            return estimate with { IsSetAside = true };
        }
    }

    private List<PackReader> Choose(IReadOnlyList<PackId> packs) => [.. _context.Packs.Packs.Where(pack => packs.Contains(pack.Id))];

    private OffsetRange? AliveIn(PackReader pack, PackRun run) =>
        _context.Catalog.FindPartition(run.Partition) is { } log ? log.Index.Layout.AliveIn(pack, run, log.Start) : null;

    /// <summary>
    /// Returns the partition's durable log start offset, below which disk blocks may be freed by hole punching. Data truncated from the
    /// log's end is reclaimed only by rewriting the file, because truncation takes effect before it is durable.
    /// </summary>
    private Offset? StartOf(PartitionId partition) => _context.Catalog.FindPartition(partition)?.Start;

    private TimeSpan Now => _context.Time.GetElapsedTime(0);

    /// <summary>Throttles a merge. Yields to archiving and pending flushes, and aborts if archiving runs out of disk space.</summary>
    private void Throttle(long bytes)
    {
        EndStep();
        while (_context.Ring.FullCount > 1)
        {
            if (_context.Committer.IsOutOfSpace || _worker.Pause(TenderPatience))
            {
                throw new OperationCanceledException();
            }
        }

        Rest(bytes);
    }

    /// <summary>Charges the work since the last pause to the I/O budget. Waits for the budget, and then for a pending flush.</summary>
    private void EndStep()
    {
        TimeSpan delay = _context.IoBudget.Charge(Now - _stepStart);
        if (delay > TimeSpan.Zero)
        {
            _ = _worker.Pause(delay);
        }

        _flushes.YieldToFlush();
        _stepStart = Now;
    }

    /// <summary>Applies the rate limit. Throws on shutdown.</summary>
    private void Rest(long bytes)
    {
        TimeSpan rest = _pace.Take(bytes, Now);
        while (_worker.Pause(rest) ? throw new OperationCanceledException() : rest > TimeSpan.Zero)
        {
            rest = _pace.Take(0, Now);
        }

        _stepStart = Now;
    }

    /// <summary>
    /// Sleeps in proportion to the duration of the last maintenance pass, so that maintenance uses about a tenth of a CPU core.
    /// </summary>
    private void RestFrom(TimeSpan worked)
    {
        TimeSpan rest = worked * RestShare;
        _ = _worker.Pause(rest < TenderRestMax ? rest : TenderRestMax);
    }

    private void Attempt(Action work)
    {
        try
        {
            work();
        }
        catch (StorageException fault) when (!IsFinal(fault))
        {
            // Retried in the next pass.
            _context.Log.TendingFailed(fault.Message);
        }
    }

    /// <summary>
    /// True if the engine has failed or is closed, so maintenance must stop. Other errors, including a failed flush of a merged file, do
    /// not stop maintenance.
    /// </summary>
    private bool IsFinal(StorageException fault) =>
        fault is EngineFailedException or EngineClosedException || _context.Health.Failure is not null;

    private static string? PathOf(StorageException fault) => fault switch
    {
        StoreCorruptException corrupt => corrupt.Path,
        FileAccessException { IsTransient: false } rejected => rejected.Path,
        _ => null,
    };
}

/// <summary>The engine options that control retention checks and pack merging.</summary>
internal sealed record MaintenanceOptions(MergeThresholds Bounds, bool Compresses, TimeSpan RetentionInterval, long BytesPerSecond);
