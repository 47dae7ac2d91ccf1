using Walrus.Storage.Workers;

namespace Walrus.Storage.Journal;

/// <summary>
/// The journal's single writer. Performs group commits: writes all queued work, flushes once, and then completes that work. Under load, a
/// dedicated thread holds the journal write lock (the "role" in identifiers). When the committer is idle, a caller may run the commit on
/// its own thread to avoid a thread switch.
/// </summary>
/// <remarks>
/// While the journal is full, only work that frees journal space proceeds, and it uses the space reserved at the end of the file. A failed
/// write puts the engine in the failed state.
/// </remarks>
internal sealed partial class Committer : IDisposable
{
    /// <summary>
    /// Bytes that one group commit writes before it flushes, so that a small durable append does not wait long behind a bulk load.
    /// </summary>
    private const long FlushGroupBytesMax = 8L * 1024 * 1024;

    /// <summary>
    /// How long the journal waits for a caller to finish queueing writes that must share one flush. The limit keeps a bug in the caller
    /// from stopping the engine.
    /// </summary>
    public static readonly TimeSpan WriteGroupPatience = TimeSpan.FromSeconds(1);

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
        Budget = new StagingBudget(() => writer.QueueBytesMax, () => IsJournalNearlyFull);
        _step = Step;
        _worker = workers.Create("walrus-commit", Round);
    }

    /// <summary>Limits the number of bytes in the commit queue.</summary>
    public StagingBudget Budget { get; }

    /// <summary>
    /// A callback that runs under the journal write lock after each group commit. Its argument is true if writes are waiting for journal
    /// space. Must not block.
    /// </summary>
    public Action<bool>? AfterGroup { get; set; }

    /// <summary>True if no journal file can be allocated, so writes that need one are rejected.</summary>
    public bool IsOutOfSpace => _noRoomBecause is not null;

    /// <summary>True while work is blocked on journal space.</summary>
    public bool IsStarved => _isStarved;

    /// <summary>
    /// True if the active journal file is nearly full, so appends should wait for the next file. False if the appends would fail anyway,
    /// because the disk is full or the engine has stopped or failed.
    /// </summary>
    public bool IsJournalNearlyFull => _writer.IsJournalNearlyFull(Budget.Bytes) && !IsOutOfSpace && MayWrite;

    /// <summary>The sequence number of the flush that callers are waiting for, or null if there is no such flush.</summary>
    public int? AwaitedFlush => (_isFlushQueued || _isFlushTaken) && !_isStarved ? _flushes : null;

    /// <summary>
    /// The number of ordering barriers submitted so far. A barrier is work that later appends must not overtake, such as a truncation
    /// (<see cref="StagedWork.IsBarrier"/>). An append must therefore not join a batch that was queued before a barrier.
    /// </summary>
    public int Barriers => Volatile.Read(ref _barriers);

    /// <summary>
    /// The lock that a caller holds while it queues commands that must share one group commit. The committer waits for this lock before it
    /// starts a group, for at most <see cref="WriteGroupPatience"/>.
    /// </summary>
    public Lock Together { get; } = new();

    public void Start() => _worker.Start();

    /// <summary>
    /// Adds work to the commit queue without waking the committer. Work is written in queue order, except that urgent work goes first.
    /// After <see cref="Stop"/>, the work fails immediately.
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

    /// <summary>
    /// Wakes the commit thread, or commits one group inline if <paramref name="mayRunHere"/> is true and the committer is idle. Otherwise
    /// the group may also be committed on this thread later; see <see cref="EngineWorker.TryBorrowCaller"/>.
    /// </summary>
    public void Kick(bool mayRunHere)
    {
        if (mayRunHere && _lastWaiters <= 1 && !_isStarved && !Together.IsHeldByCurrentThread && _role.TryEnter())
        {
            try
            {
                // Once the commit thread has exited, only the thread that closes the engine may write to the journal.
                if (!_isStopped)
                {
                    RunGroup();
                }
            }
            finally
            {
                _role.Exit();
            }

            // During shutdown, wake the commit thread even if no work is left, so that it sees the empty queue and exits.
            if (!HasWork() && !_stopping)
            {
                return;
            }
        }

        if (mayRunHere || !TryBorrowCaller())
        {
            _worker.Wake(isAwaited: mayRunHere);
        }
    }

    public void Submit(StagedWork work, bool mayRunHere)
    {
        Add(work);
        Kick(mayRunHere);
    }

    /// <summary>Submits a command and blocks until it is done. The group commit that includes it may run on the calling thread.</summary>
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

    /// <summary>
    /// Queues priority work that frees journal space. It may use the space reserved at the end of the active journal file.
    /// </summary>
    public void EnqueueUrgent(StagedWork work)
    {
        Add(work, isUrgent: true);
        _worker.Wake();
    }

    /// <summary>
    /// Wakes the commit thread to retry writes that wait for journal space. Pass null if space is available, or else the error with which
    /// those writes must fail.
    /// </summary>
    public void SpaceChanged(StorageException? noRoomBecause)
    {
        _noRoomBecause = noRoomBecause;
        _worker.Wake();
    }

    /// <summary>Finishes the queued work and waits for the commit thread to exit.</summary>
    public void Stop()
    {
        _stopping = true;
        _worker.Wake();
        _worker.Join();
    }

    public void Dispose() => _worker.Dispose();

    /// <summary>
    /// Runs group commits until the queue is empty or the journal is full. Returns false when the commit thread should exit.
    /// </summary>
    private bool Round()
    {
        lock (_role)
        {
            do
            {
                if (_isFlushQueued && IsLoadLight)
                {
                    _worker.YieldToQueuedWork(); // That work may submit more records, which then share this flush.
                }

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
            return _queue.Count > 0 || _urgent.Count > 0 || _pending.Count > 0 || _isGroupRunning;
        }
    }
}
