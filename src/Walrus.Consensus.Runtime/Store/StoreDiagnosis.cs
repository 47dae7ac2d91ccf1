using System.Collections.Immutable;

namespace Walrus.Consensus.Runtime;

internal enum StoreVerdict
{
    /// <summary>The state is complete. Resume from it.</summary>
    Resume = 0,

    /// <summary>The node is new. Start with empty state.</summary>
    Begin = 1,

    /// <summary>The state belongs to another member. Delete it and start empty.</summary>
    TakeOver = 2,

    /// <summary>The state is incomplete or inconsistent. Start empty as a non-voter, and keep the old data for inspection.</summary>
    Lost = 3,

    /// <summary>
    /// The data directory belongs to another node, and the options do not allow taking it over. Startup fails without changing it.
    /// </summary>
    Reject = 4,
}

/// <summary>
/// The result of validating the persisted Raft state at startup. A node may vote only if its state is complete or brand-new, because
/// missing data could include a vote or an acknowledged entry. If the verdict is <see cref="StoreVerdict.Lost"/>, <paramref name="Loss"/>
/// describes the problem.
/// </summary>
internal readonly record struct StoreDiagnosis(StoreVerdict Verdict, string? Loss = null)
{
    public static StoreDiagnosis Of(StoreFacts facts, NodeId node, RaftStart start)
    {
        if (facts.State is { } state)
        {
            return OfState(facts, state, node, start);
        }

        bool hasEntries = facts.Topics.Any(topic => !topic.IsEmpty);
        return (facts.HasState, hasEntries, start) switch
        {
            (true, _, RaftStart.Join) or (false, true, RaftStart.Join) => new StoreDiagnosis(StoreVerdict.TakeOver),
            (true, _, _) => Lost("The node's stored Raft term and vote cannot be read."),
            (false, true, _) => Lost("The node's store holds a Raft log, but neither term nor vote. Its Raft state is incomplete."),
            (false, false, RaftStart.Resume) => Lost("The node has run before, but its store holds no Raft state, so that state was lost."),
            _ => new StoreDiagnosis(StoreVerdict.Begin),
        };
    }

    private static StoreDiagnosis OfState(StoreFacts facts, StateValue state, NodeId node, RaftStart start)
    {
        if (state.Node != node)
        {
            return new StoreDiagnosis(start == RaftStart.Join ? StoreVerdict.TakeOver : StoreVerdict.Reject);
        }

        if (state.Store != facts.Store)
        {
            return Lost("The node's store was rebuilt by a repair, so Raft log entries may be missing.");
        }

        return LossOfLog(facts, state) ?? LossOfSnapshot(facts, state) ?? new StoreDiagnosis(StoreVerdict.Resume);
    }

    private static StoreDiagnosis? LossOfLog(StoreFacts facts, StateValue state)
    {
        if (Find(facts, StoreTopicKind.Log, state.Log) is not { } found)
        {
            return Lost("The node's Raft log is missing.");
        }

        long first = state.Base.Index.Value + 1;
        if (found.Start.Value > first || found.End.Value < first)
        {
            return Lost(
                $"The node's Raft log should begin at index {first}, but holds indexes {found.Start} to {found.End}. Entries were lost.");
        }

        return state.HardState.Committed.Value >= Math.Max(found.End.Value, (state.Snapshot?.Snapshot.Position.Index.Value ?? 0) + 1)
            ? Lost($"The node's Raft log ends before index {found.End}, but entries through {state.HardState.Committed} were committed.")
            : null;
    }

    private static StoreDiagnosis? LossOfSnapshot(StoreFacts facts, StateValue state)
    {
        if (state.Snapshot is not { } snapshot)
        {
            return state.Base == LogPosition.Zero
                ? null
                : Lost($"The node's Raft log was compacted up to {state.Base}, but the snapshot of the compacted entries is missing.");
        }

        return Find(facts, StoreTopicKind.Snapshot, snapshot.Number) is null
            ? Lost($"The node's Raft snapshot at {snapshot.Snapshot.Position} is missing.")
            : null;
    }

    private static FoundTopic? Find(StoreFacts facts, StoreTopicKind kind, long number) =>
        facts.Topics.FirstOrDefault(topic => topic.Kind == kind && topic.Number == number);

    private static StoreDiagnosis Lost(string what) => new(StoreVerdict.Lost, what);
}

/// <summary>A Raft log or snapshot topic found at startup, with its offset range. <paramref name="End"/> is exclusive.</summary>
internal sealed record FoundTopic(StoreTopicKind Kind, long Number, Offset Start, Offset End)
{
    public bool IsEmpty => End <= Start;
}

/// <summary>The Raft data found in a store at startup.</summary>
internal sealed record StoreFacts
{
    public required Guid Store { get; init; }

    public bool HasState { get; init; }

    /// <summary>
    /// The stored Raft state (term, vote, and references to the log and snapshot), or null if it is missing or unreadable.
    /// </summary>
    public StateValue? State { get; init; }

    public ImmutableArray<FoundTopic> Topics { get; init; } = [];
}
