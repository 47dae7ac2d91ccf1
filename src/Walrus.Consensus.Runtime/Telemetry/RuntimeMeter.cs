using System.Diagnostics.Metrics;

namespace Walrus.Consensus.Runtime;

/// <summary>Raft metrics. Each host has its own meter, tagged with the node ID.</summary>
internal sealed class RuntimeMeter : IDisposable
{
    public const string Name = "Walrus.Consensus";

    /// <summary>The version of the metrics schema: the names and units of the instruments.</summary>
    public const string Version = "1.0.0";

    private readonly Meter _meter;
    private readonly Counter<long> _steps;
    private readonly Counter<long> _dropped;
    private readonly Counter<long> _unreadable;
    private readonly Counter<long> _proposals;
    private readonly Counter<long> _snapshots;
    private readonly Histogram<double> _persists;

    public RuntimeMeter(NodeId node, string? storeDirectory, Func<RaftStatus> status)
    {
        _meter = new Meter(new MeterOptions(Name)
        {
            Version = Version,
            Tags = [new("walrus.node.id", RaftMember.NodeOf(node).Value), new("walrus.store.directory", storeDirectory)],
        });
        _steps = _meter.CreateCounter<long>("walrus.raft.messages", "{message}", "Raft messages received, by outcome.");
        _dropped = _meter.CreateCounter<long>(
            "walrus.raft.messages.dropped", "{message}", "Messages from other nodes that were dropped because the queue was full.");
        _unreadable = _meter.CreateCounter<long>(
            "walrus.raft.messages.unreadable",
            "{message}",
            "Raft messages that could not be decoded, or whose sender ID did not match the sending node.");
        _proposals = _meter.CreateCounter<long>("walrus.raft.proposals", "{proposal}", "Proposals and membership changes, by outcome.");
        _snapshots = _meter.CreateCounter<long>("walrus.raft.snapshots", "{snapshot}", "Raft snapshots, by outcome.");
        _persists =
            _meter.CreateHistogram<double>("walrus.raft.persist.duration", "s", "How long it took to make term, vote and entries durable.");
        _ = _meter.CreateObservableGauge("walrus.raft.term", () => status().Term.Value, "{term}", "This node's current Raft term.");
        _ = _meter.CreateObservableGauge(
            "walrus.raft.committed", () => status().Committed.Value, "{entry}", "Index of the last Raft entry known to be committed.");
        _ = _meter.CreateObservableGauge(
            "walrus.raft.applied", () => status().Applied.Value, "{entry}", "Index of the last Raft entry applied to the state machine.");
        _ = _meter.CreateObservableGauge(
            "walrus.raft.leader", () => status().IsLeader ? 1 : 0, "{node}", "1 on the Raft leader, otherwise 0.");
    }

    public void Stepped(StepOutcome outcome) =>
        _steps.Add(1, new KeyValuePair<string, object?>("walrus.raft.outcome", OutcomeName(outcome)));

    public void Dropped() => _dropped.Add(1);

    public void Unreadable() => _unreadable.Add(1);

    public void Proposed(RaftOutcome end) => _proposals.Add(1, new KeyValuePair<string, object?>("walrus.raft.end", EndName(end)));

    public void Snapshotted(string outcome) => _snapshots.Add(1, new KeyValuePair<string, object?>("walrus.raft.fate", outcome));

    public void Persisted(TimeSpan duration) => _persists.Record(duration.TotalSeconds);

    public void Dispose() => _meter.Dispose();

    private static string OutcomeName(StepOutcome outcome) => outcome switch
    {
        StepOutcome.Taken => "taken",
        StepOutcome.Malformed => "malformed",
        StepOutcome.Stale => "stale",
        StepOutcome.VoteNotConsidered => "vote_not_considered",
        StepOutcome.UnknownSender => "unknown_sender",
        StepOutcome.Contradiction => "contradiction",
        _ => "installing",
    };

    private static string EndName(RaftOutcome end) => end switch
    {
        RaftOutcome.Done => "applied",
        RaftOutcome.NotLeader => "not_leader",
        RaftOutcome.Busy => "busy",
        RaftOutcome.TooLarge => "too_large",
        RaftOutcome.ChangePending => "change_pending",
        RaftOutcome.Invalid => "senseless",
        RaftOutcome.NotCaughtUp => "not_caught_up",
        RaftOutcome.Replaced => "replaced",
        RaftOutcome.Stopped => "stopped",
        _ => "unknown",
    };
}
