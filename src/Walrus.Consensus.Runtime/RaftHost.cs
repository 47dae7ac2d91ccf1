using Walrus.Storage;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// Runs one Raft node: drives its timer, persists its state in the storage engine, applies committed entries and serves proposals and
/// reads. Thread-safe.
/// </summary>
/// <remarks>
/// Any storage or state machine failure, including a full disk, stops the host until the node restarts. <see cref="Stopped"/> returns the
/// cause, and later calls complete with <see cref="RaftOutcome.Stopped"/>. Acknowledged entries remain durable on a majority. The caller
/// owns the engine and the state machine.
/// </remarks>
public sealed class RaftHost : IAsyncDisposable
{
    private readonly HostContext _context;
    private readonly Task<Exception?> _loop;
    private readonly ITimer _timer;

    private RaftHost(HostContext context, RaftNode core)
    {
        _context = context;
        HostLoop loop = new(context, core, () => RoleChanged?.Invoke(this, EventArgs.Empty));
        loop.PublishStatus();
        context.Log.Started(core.Id, core.Term, core.Last, core.Members);
        if (context.Store.Loss is { } loss)
        {
            context.Log.Lost(core.Id, loss);
        }

        _loop = BackgroundWork.Start(loop.RunAsync);

        // Deliver one heartbeat interval's ticks at once, to reduce wake-ups on an idle node.
        int ticks = Math.Min(context.Options.Raft.HeartbeatTicks, HostLoop.TicksAtOnceMax);
        TimeSpan period = context.Options.Tick * ticks;
        _timer = context.Options.Time.CreateTimer(_ => context.Inbox.AddTicks(ticks), null, period, period);
    }

    /// <summary>
    /// Raised after <see cref="Status"/> shows a new role or leader. Handlers run on the event loop and must return quickly. Information
    /// about other nodes may be stale.
    /// </summary>
    public event EventHandler? RoleChanged;

    /// <summary>The latest status of this Raft node.</summary>
    public RaftStatus Status => _context.Status;

    /// <summary>
    /// Completes when the host has stopped. The result is the exception that stopped it, or null if it was disposed. The task never faults.
    /// </summary>
    public Task<Exception?> Stopped => _loop;

    /// <summary>
    /// Starts a node from the Raft state in <paramref name="engine"/>. The state machine must be in its initial state and is restored from
    /// the latest snapshot. The engine's journal files must be large enough for an entry of <see cref="RaftLimits.ProposalBytesMax"/> bytes
    /// and for a snapshot chunk.
    /// </summary>
    /// <exception cref="RaftIdentityException">The store belongs to another node.</exception>
    /// <exception cref="AlreadyClaimedException">Another host is using this engine.</exception>
    /// <exception cref="StorageException">The store cannot be read or written.</exception>
    /// <exception cref="MachineFailedException">The snapshot could not be restored.</exception>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    public static async Task<RaftHost> StartAsync(
        RaftHostOptions options,
        LogEngine engine,
        IStateMachine machine,
        IRaftTransport transport,
        CancellationToken cancellationToken = default)
    {
        options.Check();
        IRaftStore store = await EngineStore.OpenAsync(engine, options, cancellationToken);
        return await StartAsync(options, store, machine, transport);
    }

    internal static async Task<RaftHost> StartAsync(
        RaftHostOptions options, IRaftStore store, IStateMachine machine, IRaftTransport transport)
    {
        options.Check();
        HostContext context = new(options, store, machine, transport);
        try
        {
            RaftNode core = await RaftNodeLoader.OpenAsync(context);
            return new RaftHost(context, core);
        }
        catch
        {
            context.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Proposes a command and waits until it is applied locally or fails. After a loss of leadership, the wait ends within a few election
    /// timeouts. Concurrent proposals share a flush.
    /// </summary>
    /// <param name="command">The payload. The caller must not modify it afterwards.</param>
    /// <param name="cancellationToken">Cancels only the wait. The command may still be applied.</param>
    public ValueTask<RaftResult> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default) =>
        AskAsync(new ProposeRequest(command), cancellationToken);

    /// <summary>
    /// Changes the membership by one node and waits until the change is committed. Otherwise behaves like <see cref="ProposeAsync"/>.
    /// </summary>
    public ValueTask<RaftResult> ChangeMembershipAsync(MembershipChange change, CancellationToken cancellationToken = default) =>
        AskAsync(new MembershipRequest(change), cancellationToken);

    /// <summary>
    /// A linearizable read barrier (ReadIndex, Raft thesis 6.4). On success, the local state machine contains every write acknowledged
    /// before this call. Works only on the leader. Writes nothing to the log.
    /// </summary>
    public ValueTask<RaftResult> ReadIndexAsync(CancellationToken cancellationToken = default) =>
        AskAsync(new ReadBarrierRequest(), cancellationToken);

    /// <summary>
    /// Waits until <paramref name="index"/>, which should come from a completed proposal or read, is applied locally. Returns false if the
    /// host stops first.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ValueTask<bool> WaitAppliedAsync(LogIndex index, CancellationToken cancellationToken) =>
        _context.Applied.WaitAsync(index, cancellationToken);

    /// <summary>Starts a leadership transfer to <paramref name="to"/>. <see cref="RoleChanged"/> reports the result.</summary>
    public ValueTask<RaftResult> TransferLeadershipAsync(NodeId to, CancellationToken cancellationToken = default) =>
        AskAsync(new TransferRequest(to), cancellationToken);

    /// <summary>
    /// Queues an inbound message without blocking. The Raft core validates the message later. Returns false if the queue is full or the
    /// host has stopped.
    /// </summary>
    public bool Receive(Message message)
    {
        bool isTaken = _context.Inbox.TryAdd(message);
        if (!isTaken)
        {
            _context.Meter.Dropped();
        }

        return isTaken;
    }

    /// <summary>Reports that messages to <paramref name="node"/> were lost, which triggers retransmission.</summary>
    public void ReportUnreachable(NodeId node) => _context.Inbox.AddUnreachable(node);

    /// <summary>Counts and logs a message that is malformed or has a wrong sender ID.</summary>
    internal void ReportUnreadable(NodeId from, string reason)
    {
        _context.Meter.Unreadable();
        _context.Log.Unreadable(Status.Id, from, reason);
    }

    /// <summary>Finishes pending writes, completes all requests and stops. Does not rethrow the failure in <see cref="Stopped"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        _context.Inbox.Close();
        await _timer.DisposeAsync();
        _ = await _loop;
        _context.Dispose();
    }

    private async ValueTask<RaftResult> AskAsync(HostRequest request, CancellationToken cancellationToken)
    {
        if (!await _context.Inbox.AddAsync(request, cancellationToken))
        {
            request.Stopped();
        }

        return await request.Answered.WaitAsync(cancellationToken);
    }
}
