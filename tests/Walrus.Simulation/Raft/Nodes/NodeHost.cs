using Walrus.Consensus;

namespace Walrus.Simulation.Raft;

/// <summary>The components and settings of a simulated host.</summary>
internal sealed record HostSettings(
    RaftOptions Options,
    MemberSet InitialMembers,
    SafetyRules Rules,
    HostFaults Faults,
    int SnapshotEvery,
    SafetyOracle Oracle);

/// <summary>
/// One node: the production core, a simulated disk and the key-value state machine. It performs a Ready in separate steps, so that it can
/// crash between any two.
/// </summary>
internal sealed class NodeHost(HostSettings settings, ElectionJitter jitter)
{
    private readonly List<ReadResult> _waitingReads = [];
    private readonly SimDisk _firstDisk = new() { DropsVotes = settings.Faults.HasFlag(HostFaults.DropsVotes) };
    private SimDisk? _otherDisk;
    private bool _mayVote = true;
    private RaftNode? _core;
    private Ready? _ready;

    public NodeId Id => settings.Options.Id;

    public SimDisk Disk => _otherDisk ?? _firstDisk;

    /// <summary>
    /// The durable state of the node's original disk. Only that disk backs its votes and acknowledgements, and a corrupt or replaced one
    /// does not.
    /// </summary>
    public DiskState Promised => _firstDisk.Durable;

    /// <summary>True if the original disk has been corrupted or replaced.</summary>
    public bool IsOnAnotherDisk => _otherDisk is not null;

    public bool IsUp => _core is not null;

    /// <summary>The core of a node that is up.</summary>
    public RaftNode Core => _core ?? throw new InvalidOperationException($"node {Id} is down");

    public KvMachine Machine { get; private set; } = new();

    /// <summary>The number of starts. Events for an earlier incarnation are dropped.</summary>
    public int Incarnation { get; private set; }

    public bool HasReady => _ready is not null;

    /// <summary>The Ready in progress.</summary>
    public Ready? Ready => _ready;

    public bool MustFlush => _ready!.MustFlush;

    /// <summary>The snapshot that a Ready has delivered, until <see cref="Install"/> installs it.</summary>
    public Snapshot? Installing { get; private set; }

    public void Start()
    {
        Incarnation++;
        Machine = Disk.Snapshot is { } snapshot ? KvMachine.Load(snapshot.Position.Index, Disk.SnapshotBytes) : new KvMachine();
        RaftOptions options = settings.Options with { MayVote = settings.Options.MayVote && _mayVote };
        MemberSet initial = _mayVote ? settings.InitialMembers : MemberSet.Empty;
        _core = new RaftNode(options, new RestoredState(Disk.Written.HardState, initial), Disk, jitter, settings.Rules);
        settings.Oracle.Started(this);
    }

    /// <summary>Replaces the disk of a stopped node. Only injected bugs set <paramref name="mayVote"/>.</summary>
    public void ChangeDisk(SimDisk disk, bool mayVote)
    {
        _otherDisk = disk;
        _mayVote = mayVote;
    }

    /// <summary>Stops the node. <paramref name="random"/> decides which unflushed writes survive.</summary>
    public void Crash(SimRandom random)
    {
        _core = null;
        _ready = null;
        Installing = null;
        _waitingReads.Clear();
        Disk.Crash(random);
    }

    /// <summary>Takes the next Ready. Returns false if there is none.</summary>
    public bool Take()
    {
        bool has = Core.TryTakeReady(out _ready);
        settings.Oracle.Observe(this);
        return has;
    }

    public void SendEarly(Action<Message> send)
    {
        Send(_ready!.EarlyMessages, int.MaxValue, send);
        if (settings.Faults.HasFlag(HostFaults.SendsBeforeFlush))
        {
            Send(_ready.Messages, int.MaxValue, send);
        }
    }

    /// <exception cref="DiskFullException">The write is incomplete. The host must stop without sending.</exception>
    public void Write(bool hardStateFirst)
    {
        settings.Oracle.Writing(this, _ready!.Entries);
        try
        {
            Disk.Write(_ready, hardStateFirst);
        }
        catch (DiskFullException) when (settings.Faults.HasFlag(HostFaults.IgnoresFullDisk))
        {
            // The injected bug ignores the failure.
        }

        if (settings.Faults.HasFlag(HostFaults.AdvancesBeforeFlush)
            && _ready.Install is null
            && _ready.Committed.Count == 0
            && _ready.Messages.Count == 0)
        {
            Core.Advance();
            _ready = null;
        }
    }

    /// <summary>
    /// Sends the messages that had to wait for the flush. <paramref name="count"/> limits them, to simulate a crash in between.
    /// </summary>
    public void SendLate(int count, Action<Message> send)
    {
        if (!settings.Faults.HasFlag(HostFaults.SendsBeforeFlush))
        {
            Send(_ready!.Messages, count, send);
        }
    }

    /// <summary>Passes a snapshot to <see cref="Install"/>, applies entries, completes reads, and ends the Ready.</summary>
    /// <exception cref="DiskFullException">A new snapshot did not fit. The host must stop.</exception>
    public void Finish(Action<LogEntry, int> applied, Action<ReadResult> answered)
    {
        Ready ready = _ready!;
        _ready = null;
        Installing = ready.Install ?? Installing;
        foreach (LogEntry entry in ready.Committed)
        {
            int result = Machine.Apply(entry);
            settings.Oracle.Applied(this, entry);
            applied(entry, result);
        }

        _waitingReads.AddRange(ready.Reads);
        Core.Advance();
        settings.Oracle.Observe(this);
        AnswerReads(answered);
        TakeSnapshot();
    }

    /// <summary>Installs the received snapshot, if its checksum matches.</summary>
    /// <exception cref="DiskFullException">The snapshot did not fit. The host must stop.</exception>
    public void Install(Action<ReadResult> answered)
    {
        Snapshot snapshot = Installing!;
        Installing = null;
        byte[]? bytes = settings.Faults.HasFlag(HostFaults.InstallsUnchecked) ? Disk.ReceivedUnchecked(snapshot) : Disk.Received(snapshot);
        if (bytes is not null)
        {
            Disk.Install(snapshot, bytes);
            Machine = KvMachine.Load(snapshot.Position.Index, bytes);
            settings.Oracle.Installed(this, snapshot);
        }

        Core.ReportSnapshot(snapshot, bytes is not null);
        settings.Oracle.Observe(this);
        AnswerReads(answered);
    }

    /// <summary>Handles a failed flush. Returns true if an injected bug lets the host continue, although the data is not durable.</summary>
    public bool FlushFailed()
    {
        if (!settings.Faults.HasFlag(HostFaults.IgnoresFailedFlush))
        {
            return false;
        }

        Disk.Lose();
        return true;
    }

    /// <summary>Passes <paramref name="message"/> to the core.</summary>
    public StepOutcome Step(Message message)
    {
        StepOutcome outcome = Core.Step(message);
        settings.Oracle.Observe(this);
        return outcome;
    }

    public void Tick()
    {
        Core.Tick();
        settings.Oracle.Observe(this);
    }

    private void Send(IReadOnlyList<Message> messages, int count, Action<Message> send)
    {
        for (int i = 0; i < Math.Min(count, messages.Count); i++)
        {
            settings.Oracle.Sending(this, messages[i]);
            send(messages[i]);
        }
    }

    private void AnswerReads(Action<ReadResult> answered)
    {
        for (int i = 0; i < _waitingReads.Count; i++)
        {
            ReadResult read = _waitingReads[i];
            if (!read.IsConfirmed || read.Index <= Machine.Applied)
            {
                _waitingReads.RemoveAt(i--);
                answered(read);
            }
        }
    }

    private void TakeSnapshot()
    {
        LogIndex applied = Machine.Applied;
        LogIndex before = Disk.Snapshot?.Position.Index ?? LogIndex.Zero;
        if (settings.SnapshotEvery == 0 || applied - before < settings.SnapshotEvery || Installing is not null)
        {
            return;
        }

        byte[] bytes = Machine.Save();
        MemberSet members = settings.Faults.HasFlag(HostFaults.RecordsNewestMembership) ? Core.Members : Core.MembersAt(applied);
        Snapshot snapshot = new(Disk.Written.At(applied).Position, members, bytes.Length, Crc32C.Compute(bytes));
        settings.Oracle.Taken(this, snapshot);
        Disk.Keep(snapshot, bytes);
        LogIndex through = new(applied.Value - (applied.Value % 4));
        if (Core.Compact(through))
        {
            Disk.Compact(through);
        }
    }
}
