using Microsoft.Extensions.Logging;

namespace Walrus.Consensus.Runtime;

/// <summary>The dependencies shared by the components of one Raft host.</summary>
internal sealed class HostContext : IDisposable
{
    private volatile RaftStatus _status;

    public HostContext(RaftHostOptions options, IRaftStore store, IStateMachine machine, IRaftTransport transport)
    {
        Options = options;
        Store = store;
        Machine = new MachineDriver(machine);
        Transport = transport;
        Log = new RuntimeLog(options.Logging.CreateLogger(RuntimeLog.Category));
        _status = new RaftStatus(
            options.Raft.Id,
            Role.Follower,
            NodeId.None,
            Term.Zero,
            LogPosition.Zero,
            LogIndex.Zero,
            LogIndex.Zero,
            MemberSet.Empty,
            [],
            store.Loss);
        Meter = new RuntimeMeter(options.Raft.Id, options.StoreDirectory, () => Status);
    }

    public RaftHostOptions Options { get; }

    public IRaftStore Store { get; }

    public MachineDriver Machine { get; }

    public IRaftTransport Transport { get; }

    public Inbox Inbox { get; } = new();

    public AppliedGate Applied { get; } = new();

    public RuntimeLog Log { get; }

    public RuntimeMeter Meter { get; }

    /// <summary>The latest status. Written only by the event loop.</summary>
    public RaftStatus Status
    {
        get => _status;
        set => _status = value;
    }

    public void Dispose()
    {
        Meter.Dispose();
        Store.Dispose();
    }
}
