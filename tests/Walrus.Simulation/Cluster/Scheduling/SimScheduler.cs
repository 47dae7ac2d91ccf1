namespace Walrus.Simulation.Cluster;

/// <summary>
/// The scheduler of one actor: a node's incarnation, the network, or the clients. Awaits resume on it, so all of an actor's work can be
/// paused or ended.
/// </summary>
internal sealed class SimScheduler(SimLoop loop, int number) : TaskScheduler
{
    /// <summary>How often one of the next few tasks runs instead of the first.</summary>
    private const int SwapPerMille = 250;
    private const int SwapAmong = 4;

    private readonly List<Task> _queue = [];
    private bool _isReady;
    private bool _isPaused;

    /// <summary>Identifies the scheduler in the run's hash.</summary>
    public int Number => number;

    /// <summary>True after <see cref="End"/>.</summary>
    public bool IsEnded { get; private set; }

    /// <summary>A paused scheduler runs no task, and queues new ones.</summary>
    public bool IsPaused
    {
        get => _isPaused;
        set
        {
            _isPaused = value;
            Update();
        }
    }

    /// <inheritdoc/>
    public override int MaximumConcurrencyLevel => 1;

    /// <summary>Discards all queued and future tasks, like a kill.</summary>
    public void End()
    {
        IsEnded = true;
        _queue.Clear();
        Update();
    }

    /// <summary>Starts an asynchronous operation on this scheduler.</summary>
    public Task Run(Func<Task> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, this).Unwrap();

    /// <summary>Queues an action that runs in one step.</summary>
    public void Post(Action work) => _ = Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, this);

    /// <summary>Queues an action that runs in one step, without a closure.</summary>
    public void Post(Action<object?> work, object? state) =>
        _ = Task.Factory.StartNew(work, state, CancellationToken.None, TaskCreationOptions.DenyChildAttach, this);

    /// <inheritdoc/>
    protected override void QueueTask(Task task)
    {
        if (!IsEnded)
        {
            _queue.Add(task);
            Update();
        }
    }

    /// <inheritdoc/>
    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
        !taskWasPreviouslyQueued && !IsEnded && Current == this && TryExecuteTask(task);

    /// <inheritdoc/>
    protected override IEnumerable<Task> GetScheduledTasks() => _queue;

    internal void RunOne()
    {
        int at = _queue.Count > 1 && loop.Random.Chance(SwapPerMille) ? loop.Random.Below(Math.Min(_queue.Count, SwapAmong)) : 0;
        Task next = _queue[at];
        _queue.RemoveAt(at);
        Update();
        _ = TryExecuteTask(next);
    }

    private void Update()
    {
        bool isReady = _queue.Count > 0 && !_isPaused && !IsEnded;
        if (isReady != _isReady)
        {
            _isReady = isReady;
            if (isReady)
            {
                loop.Ready(this);
            }
            else
            {
                loop.NotReady(this);
            }
        }
    }
}
