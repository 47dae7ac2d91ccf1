using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;
using Walrus.Storage.Workers;

namespace Walrus.Storage.Packing.Retention;

/// <summary>
/// Keeps the store in shape beside appends, on a thread of its own: applies retention, gives back what is dead, merges packs. Held to a rate,
/// and stands back while the journal's keeper is behind with packing. What it leaves undone is due again after the next start.
/// </summary>
internal sealed class StoreMaintenance : IDisposable
{
    private const int BytesPunchedPerByteMoved = 1024;
    private const int RestShare = 9;
    private readonly EngineContext _context;
    private readonly MaintenanceOptions _options;
    private readonly PackMerger _merger;
    private readonly HolePuncher _puncher;
    private readonly RateLimiter _pace;
    private readonly EngineWorker _worker;
    private readonly FlushPriority _flushes;
    private readonly ITimer _timer;
    private readonly HashSet<PackId> _setAside = [];
    private TimeSpan _mergesAgainAt;
    private volatile bool _isRetentionDue;
    private volatile bool _isStopping;
    private volatile bool _isClockRunning;

    public StoreMaintenance(EngineContext context, PackMerger merger, IFileSystem files, MaintenanceOptions options)
    {
        _context = context;
        _options = options;
        _merger = merger;
        _puncher = new HolePuncher(files, options.Bounds);
        _pace = new RateLimiter(options.BytesPerSecond);
        _worker = context.Workers.Create("walrus-tend", Round);
        _flushes = FlushPriority.Over(_worker, context);
        _timer = context.Time.CreateTimer(_ => LookAtRetention(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Start()
    {
        _worker.Start();
        RetentionChanged();
        Notice();
    }

    /// <summary>A topic's retention was set: from the first one on that does not keep everything, the clock runs.</summary>
    public void RetentionChanged()
    {
        if (!_isClockRunning && _context.Catalog.Topics.Any(topic => !topic.Retention.KeepsAll))
        {
            _isClockRunning = true;
            _ = _timer.Change(_options.RetentionInterval, _options.RetentionInterval);
        }
    }

    /// <summary>A pack was published, or something was given up: there may be something to do. Cheap.</summary>
    public void Notice() => _worker.Wake();

    /// <summary>Ends the thread; a merge that is under way is given up.</summary>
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

    private void LookAtRetention()
    {
        _isRetentionDue = true;
        Notice();
    }

    /// <summary>Tends the store once, and rests. False when it was the last time.</summary>
    private bool Round()
    {
        if (_isStopping)
        {
            return false;
        }

        try
        {
            TimeSpan began = Now;
            Tend();
            RestFrom(Now - began);
        }
        catch (OperationCanceledException)
        {
            // The engine closes, or packing needs the room that a merge was about to take: the next pack wakes the worker again.
        }
        catch (StorageException fault) when (!IsFinal(fault))
        {
            _context.Log.TendingFailed(fault.Message);
        }
        catch (Exception fault) when (fault is StorageException || (fault is ObjectDisposedException && _context.Health.State == EngineState.Closed))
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

    /// <summary>What frees space comes first and is done whatever else goes wrong.</summary>
    private void Tend()
    {
        do
        {
            if (_isRetentionDue)
            {
                _isRetentionDue = false;
                Retain();
            }

            Attempt(DropDead);
            Attempt(Punch);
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
            // One by one: damage in one topic must not let all others grow for ever.
            Attempt(() => RetentionPass.Trim(log, policy));
            Rest(0);
        }
    }

    private void DropDead()
    {
        while (Choose(MergePlan.Dead(Facts())) is { Count: > 0 } dead)
        {
            Replace(dead);
            Rest(0);
        }
    }

    private void Punch()
    {
        // A kept journal file that an opening may still walk must be whole.
        foreach (PackReader pack in _context.Packs.Packs.Where(pack => !pack.IsKept || pack.Source < _context.Writer.OldestWalked))
        {
            Rest(_puncher.Punch(pack, StartOf) / BytesPunchedPerByteMoved);
        }
    }

    /// <summary>Rewrites or merges once; false when there is nothing to do, or it failed and has time.</summary>
    private bool MergeNext()
    {
        if (Now < _mergesAgainAt)
        {
            return false;
        }

        MergeBounds room = _options.Bounds with { MergedBytesMax = _context.Reserve.SpareBytes, RewrittenBytesMax = _context.Reserve.SpareBytesToFreeMore };
        if (Choose(MergePlan.Next(Facts(), room)) is not { Count: > 0 } next)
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
            // A full disk, or damage in a pack: appends and reads go on, and a read of the damaged place fails. What can not be read is not merged again;
            // anything else is tried again, but not with each pack that is published.
            _context.Log.TendingFailed(fault.Message);
            PackReader? unreadable = next.Find(pack => PathOf(fault) is { } path && (pack.Path == path || pack.BatchesPath == path));
            if (unreadable is not null)
            {
                return _setAside.Add(unreadable.Id);
            }

            _mergesAgainAt = Now + Limits.MergeRetryDelay;
            return false;
        }
    }

    private void Replace(List<PackReader> packs)
    {
        MergedPacks merged = _merger.Replace(packs, Breathe);
        foreach (PackReader pack in packs)
        {
            _puncher.Forget(pack.Id);
            _ = _setAside.Remove(pack.Id);
        }

        _context.Meter.Merged(merged.Packs, merged.BytesAfter);
        _context.Events.Watched?.Raise(new EngineEvent.PacksReplaced(merged.Packs, merged.BytesBefore, merged.BytesAfter));
    }

    private List<PackFacts> Facts() => [.. _context.Packs.Packs.Select(FactsOf)];

    private PackFacts FactsOf(PackReader pack)
    {
        PackFacts facts = PackFacts.Of(pack, AliveIn) with { IsSetAside = _setAside.Contains(pack.Id) };
        if (pack.IsKept && _options.Compresses)
        {
            facts = facts with { LongRunBytes = 0 }; // There was no time for it: worth another write.
        }

        if (facts.IsSetAside || facts.LiveBytes <= 0 || !_options.Bounds.IsMostlyDead(facts))
        {
            return facts;
        }

        try
        {
            return PackFacts.ExactlyOf(pack, AliveIn);
        }
        catch (StorageException fault) when (!IsFinal(fault) && !fault.IsTransient)
        {
            _context.Log.TendingFailed(fault.Message);
            _ = _setAside.Add(pack.Id);
            return facts with { IsSetAside = true };
        }
    }

    private List<PackReader> Choose(IReadOnlyList<PackId> packs) => [.. _context.Packs.Packs.Where(pack => packs.Contains(pack.Id))];

    private OffsetRange? AliveIn(PackReader pack, PackRun run) =>
        _context.Catalog.FindPartition(run.Partition) is { } log ? log.Index.Layout.AliveIn(pack, run, log.Start) : null;

    /// <summary>
    /// What holes are punched by: only what is durably gone. What a cut took is not asked for, as it is in force before it is durable; it goes when
    /// its pack is written again, which a record behind the cut's says.
    /// </summary>
    private Offset? StartOf(PartitionId partition) => _context.Catalog.FindPartition(partition)?.Start;

    private TimeSpan Now => _context.Time.GetElapsedTime(0);

    /// <summary>
    /// Between two pieces of work that takes room and the disk's time: stands back while packing is behind, gives up when packing itself finds
    /// no room (what was written so far then goes), keeps to the rate, and lets an awaited flush go first.
    /// </summary>
    private void Breathe(long bytes)
    {
        while (_context.Ring.FullCount > 1)
        {
            if (_context.Committer.IsOutOfRoom || _worker.Pause(Limits.TenderPatience))
            {
                throw new OperationCanceledException();
            }
        }

        Rest(bytes);
        _flushes.GiveWay();
    }

    /// <summary>Keeps to the rate; gives up when the engine closes.</summary>
    private void Rest(long bytes)
    {
        TimeSpan rest = _pace.Take(bytes, Now);
        while (_worker.Pause(rest) ? throw new OperationCanceledException() : rest > TimeSpan.Zero)
        {
            rest = _pace.Take(0, Now);
        }
    }

    /// <summary>A look at many packs and topics costs time, and each trim asks for one: at most a tenth of a core goes into it.</summary>
    private void RestFrom(TimeSpan worked)
    {
        TimeSpan rest = worked * RestShare;
        _ = _worker.Pause(rest < Limits.TenderRestMax ? rest : Limits.TenderRestMax);
    }

    private void Attempt(Action work)
    {
        try
        {
            work();
        }
        catch (StorageException fault) when (!IsFinal(fault))
        {
            // Tried again with the next pack, trim or look.
            _context.Log.TendingFailed(fault.Message);
        }
    }

    /// <summary>Whether the engine has ended. A flush of the journal that failed has ended it, one of a pack that is being merged has not.</summary>
    private bool IsFinal(StorageException fault) => fault is EngineFailedException or EngineClosedException || _context.Health.Failure is not null;

    private static string? PathOf(StorageException fault) => fault switch
    {
        StoreCorruptException corrupt => corrupt.Path,
        FileAccessException { IsTransient: false } refused => refused.Path,
        _ => null,
    };
}

/// <summary>What the engine's options say about maintenance.</summary>
/// <param name="Bounds">From which sizes on packs are merged and holes punched.</param>
/// <param name="Compresses">Whether packs are compressed.</param>
/// <param name="RetentionInterval">How often retention is checked.</param>
/// <param name="BytesPerSecond">What merges may read and write.</param>
internal sealed record MaintenanceOptions(MergeBounds Bounds, bool Compresses, TimeSpan RetentionInterval, long BytesPerSecond);
