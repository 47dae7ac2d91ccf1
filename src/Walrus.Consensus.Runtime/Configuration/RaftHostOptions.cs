using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Consensus.Runtime;

/// <summary>Options for a <see cref="RaftHost"/>. Read once, at startup.</summary>
public sealed record RaftHostOptions
{
    /// <summary>Minimum Raft tick interval.</summary>
    public static readonly TimeSpan TickMin = TimeSpan.FromMilliseconds(1);

    /// <summary>Maximum Raft tick interval.</summary>
    public static readonly TimeSpan TickMax = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Options of the Raft core, including the node ID. <see cref="RaftOptions.MayVote"/> is forced to false if persistent Raft state was
    /// lost.
    /// </summary>
    public required RaftOptions Raft { get; init; }

    /// <summary>How to start if the store has no Raft state.</summary>
    public RaftStart Start { get; init; } = RaftStart.Resume;

    /// <summary>
    /// The cluster's initial voters. Each of them must be started with the same set. Used only with <see cref="RaftStart.Found"/>, and only
    /// until the first log entry is appended.
    /// </summary>
    public MemberSet InitialMembers { get; init; } = MemberSet.Empty;

    /// <summary>The duration of one Raft tick.</summary>
    public TimeSpan Tick { get; init; } = RaftLimits.TickDefault;

    /// <summary>Returns the factor by which the election timeout is extended at the moment. Called on the event loop.</summary>
    public Func<int> ElectionSlowdown { get; init; } = static () => 1;

    /// <summary>When snapshots are taken and the log is compacted.</summary>
    public SnapshotPolicy Snapshots { get; init; } = new();

    /// <summary>The source of randomness for election timeouts.</summary>
    public required ElectionJitter Jitter { get; init; }

    /// <summary>The clock for ticks and metrics.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>The logger factory. Command payloads are never logged.</summary>
    public ILoggerFactory Logging { get; init; } = NullLoggerFactory.Instance;

    /// <summary>The directory that the host's meter is tagged with. It distinguishes nodes with the same ID in one process.</summary>
    public string? StoreDirectory { get; init; }

    internal void Check()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Tick, TickMin, nameof(Tick));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Tick, TickMax, nameof(Tick));
        Snapshots.Check();
        if (Start == RaftStart.Found && !InitialMembers.IsVoter(Raft.Id))
        {
            throw new ArgumentException(
                $"Node {Raft.Id} bootstraps a cluster, so it must be one of the {nameof(InitialMembers)}.", nameof(InitialMembers));
        }
    }
}

/// <summary>How a node starts if its store has no Raft state. A node that has state always resumes from it.</summary>
public enum RaftStart
{
    /// <summary>An empty store counts as data loss, and the node may not vote. Use this for every start but the first.</summary>
    Resume = 0,

    /// <summary>
    /// An empty store bootstraps a new cluster. Use only on the first start: a node that bootstraps after a disk loss could vote twice.
    /// </summary>
    Found = 1,

    /// <summary>
    /// The node joins a running cluster as a new member and waits for the leader to contact it. Raft state of another member ID is deleted
    /// first.
    /// </summary>
    Join = 2,
}
