using Walrus.Storage.Workers;

namespace Walrus.Storage.Journal;

/// <summary>
/// The one writer of the journal: takes all work that waits, writes it, flushes once for the whole group, completes it (group commit). A thread of its own does
/// so under load. A caller that finds it idle may take the role for one group, which saves a lone caller the change of threads (measured on 2 cores: 10.7 k
/// instead of 8.5 k durable appends/s).
/// </summary>
/// <remarks>
/// When the ring has no file for the next record, work stays queued and only urgent work, which makes room, goes on in the reserve of the
/// current file. A broken invariant or a failed write ends all writing (<see cref="EngineHealth"/>).
/// </remarks>
internal sealed partial class Committer : IDisposable
{
    private readonly JournalWriter _writer;
    private readonly Flusher _flusher;
    private readonly EngineHealth _health;
    private readonly Lock _role = new();
    private readonly Lock _queueGate = new();
    private readonly Queue<StagedWork> _pending = new();
    private readonly List<StagedWork> _group = [];
    private readonly CommitDelay _commitDelay = new();
    private readonly EngineWorker _worker;
    private readonly List<StagedWork> _queue = [];
    private List<StagedWork> _urgent = [];
    private List<StagedWork> _urgentTaken = [];
    private int _lastWaiters;
    private long _lastBytes;
    private TimeSpan _lastTime;
    private volatile bool _hasUrgent;
    private int _barriers;
    private volatile bool _hasQueued;
    private volatile bool _isFlushQueued;
    private volatile bool _isFlushTaken;
    private volatile int _flushes;
    private volatile bool _isGroupRunning;
    private volatile bool _isStopped;
    private volatile bool _stopping;
    private volatile bool _isStarved;
    private volatile StorageException? _noRoomBecause;

    public Committer(JournalWriter writer, Flusher flusher, EngineHealth health, EngineWorkers workers)
    {
        _writer = writer;
        _flusher = flusher;
        _health = health;
        Budget = new StagingBudget(() => writer.QueueBytesMax, () => IsRingShort);
        _worker = workers.Create("walrus-commit", Round);
    }

    /// <summary>Bounds what waits here.</summary>
    public StagingBudget Budget { get; }

    /// <summary>Called under the role, after each group, with whether work had to stay for want of a file. Must not block.</summary>
    public Action<bool>? AfterGroup { get; set; }

    /// <summary>True while the ring cannot make room, as on a full disk: what takes room is refused.</summary>
    public bool IsOutOfRoom => _noRoomBecause is not null;

    /// <summary>True while work waits for room in the ring.</summary>
    public bool IsStarved => _isStarved;

    /// <summary>True while appends should wait for the ring's next file. False when none will come: they fail then.</summary>
    public bool IsRingShort => _writer.IsRingShort(Budget.Bytes) && !IsOutOfRoom && MayWrite;

    /// <summary>The number of the next flush, while work waits for it and for nothing but the disk; else null.</summary>
    public int? AwaitedFlush => (_isFlushQueued || _isFlushTaken) && !_isStarved ? _flushes : null;

    /// <summary>Counts the works handed over that are a barrier (<see cref="StagedWork.IsBarrier"/>).</summary>
    public int Barriers => Volatile.Read(ref _barriers);

    /// <summary>
    /// Held while a caller enqueues commands that must be committed as one group: no group begins meanwhile, for <see cref="Limits.WriteGroupPatience"/> at
    /// most.
    /// </summary>
    public Lock Together { get; } = new();

    public void Start() => _worker.Start();

    /// <summary>
    /// Queues work; the order of calls is the order in the journal. Nothing happens to it before <see cref="Kick"/> or another's group.
    /// After <see cref="Stop"/> the work fails at once. With <paramref name="isUrgent"/> it goes before all other work (<see cref="EnqueueUrgent"/>).
    /// </summary>
    public void Add(StagedWork work, bool isUrgent = false)
    {
        lock (_queueGate)
        {
            if (!_isStopped)
            {
                _hasQueued = true;
                _hasUrgent |= isUrgent;
                _isFlushQueued |= work.NeedsFlush;
                _barriers += work.IsBarrier && !isUrgent ? 1 : 0;
                (isUrgent ? _urgent : _queue).Add(work);
                return;
            }
        }

        work.Fail(new EngineClosedException());
        Budget.SignalRoom();
    }

    /// <summary>Gets queued work done: by the committer's thread or, if <paramref name="mayRunHere"/> and the role is free, one group by this one.</summary>
    public void Kick(bool mayRunHere)
    {
        if (mayRunHere && _lastWaiters <= 1 && !_isStarved && !Together.IsHeldByCurrentThread && _role.TryEnter())
        {
            try
            {
                // After the commit thread has exited, the thread that closes the engine keeps the role for good.
                if (!_isStopped)
                {
                    RunGroup();
                }
            }
            finally
            {
                _role.Exit();
            }

            // A stopping thread may have seen this work before it was done here, and waits to be told to look again.
            if (!HasWork() && !_stopping)
            {
                return;
            }
        }

        _worker.Wake(isAwaited: mayRunHere);
    }

    /// <summary><see cref="Add"/>, then <see cref="Kick"/>.</summary>
    public void Submit(StagedWork work, bool mayRunHere)
    {
        Add(work);
        Kick(mayRunHere);
    }

    /// <summary>Submits a command and blocks until it is done; the group may run on this thread.</summary>
    public T Run<T>(JournalCommand<T> work)
    {
        Submit(work, mayRunHere: true);
        return SyncWait.For(work.Done);
    }

    /// <summary>Submits a command to the committer's thread. Cancelling stops only the wait.</summary>
    public Task<T> RunAsync<T>(JournalCommand<T> work, CancellationToken cancellationToken)
    {
        Submit(work, mayRunHere: false);
        return work.Done.WaitAsync(cancellationToken);
    }

    /// <summary>Queues work that makes room in the ring: it goes before all other and may use the reserve of the current file.</summary>
    public void EnqueueUrgent(StagedWork work)
    {
        Add(work, isUrgent: true);
        _worker.Wake();
    }

    /// <summary>The ring has a file ready (null), or cannot make one for the given reason: then what waits for room fails with it.</summary>
    public void RoomChanged(StorageException? noRoomBecause)
    {
        _noRoomBecause = noRoomBecause;
        _worker.Wake();
    }

    /// <summary>Finishes what is queued and ends the thread.</summary>
    public void Stop()
    {
        _stopping = true;
        _worker.Wake();
        _worker.Join();
    }

    /// <summary>After <see cref="Stop"/>.</summary>
    public void Dispose() => _worker.Dispose();

    /// <summary>Works while there is work that can be done. False when it was the last time.</summary>
    private bool Round()
    {
        lock (_role)
        {
            do
            {
                RunGroup();
                Gather();
            }
            while (HasWork() && !_isStarved);

            return !(_stopping && TryEnd());
        }
    }

    private bool TryEnd()
    {
        lock (_queueGate)
        {
            return _isStopped = !HasWork();
        }
    }

    private bool HasWork()
    {
        lock (_queueGate)
        {
            return _queue.Count > 0 || _urgent.Count > 0 || _pending.Count > 0;
        }
    }
}
