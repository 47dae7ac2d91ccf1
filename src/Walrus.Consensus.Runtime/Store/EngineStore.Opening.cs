using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Storage;

namespace Walrus.Consensus.Runtime;

internal sealed partial class EngineStore
{
    /// <summary>
    /// Opens this node's Raft state, or creates it if the start mode allows. Inconsistent state is marked as lost, which bars the node from
    /// voting.
    /// </summary>
    /// <exception cref="RaftIdentityException">The state belongs to another node.</exception>
    /// <exception cref="AlreadyClaimedException">Another Raft host has this state open.</exception>
    /// <exception cref="StorageException">The store cannot be read or written.</exception>
    public static async ValueTask<EngineStore> OpenAsync(LogEngine engine, RaftHostOptions options, CancellationToken cancellationToken)
    {
        IDisposable claim = engine.Claim(StoreNames.Claim);
        try
        {
            EngineStore store = await OpenClaimedAsync(engine, options, cancellationToken);
            store._claim = claim;
            return store;
        }
        catch
        {
            claim.Dispose();
            throw;
        }
    }

    private static async ValueTask<EngineStore> OpenClaimedAsync(
        LogEngine engine, RaftHostOptions options, CancellationToken cancellationToken)
    {
        NodeId node = options.Raft.Id;
        StoreFacts facts = Survey(engine);
        StoreDiagnosis diagnosis = StoreDiagnosis.Of(facts, node, options.Start);
        long lastNumber =
            facts.Topics.Select(topic => topic.Number).Append(facts.State?.Log ?? 0).Append(facts.State?.Snapshot?.Number ?? 0).Max();
        switch (diagnosis.Verdict)
        {
            case StoreVerdict.Reject:
                throw new RaftIdentityException(facts.State!.Node, node);
            case StoreVerdict.Resume:
                EngineStore resumed = new(engine, facts.State!, lastNumber, options.Raft.SnapshotChunkBytes);
                await resumed.FinishInterruptedAsync(facts, cancellationToken);
                return resumed;
            case StoreVerdict.Lost:
                return await BeginAsync(engine, options, lastNumber, LostState(facts, node, diagnosis.Loss!), cancellationToken);
            default:
                if (facts.State is { } other)
                {
                    new RuntimeLog(options.Logging.CreateLogger(RuntimeLog.Category)).TookOver(node, other.Node);
                }

                MemberSet founders = options.Start == RaftStart.Found ? options.InitialMembers : MemberSet.Empty;
                StateValue fresh = new() { Store = facts.Store, Node = node, Log = 0, Founders = founders };
                EngineStore begun = await BeginAsync(engine, options, lastNumber, fresh, cancellationToken);
                await begun.DeleteUnreferencedAsync(facts.Topics, cancellationToken);
                return begun;
        }
    }

    /// <inheritdoc/>
    public async ValueTask LoseAsync(string because)
    {
        long number = Interlocked.Increment(ref _lastNumber);
        Topic topic = await _engine.CreateTopicAsync(StoreNames.Of(StoreTopicKind.Log, number), new Offset(1), isEssential: true);
        await SetAsync(LostState(Survey(_engine), _state.Node, because) with { Log = number });
        _hardState = _state.HardState;
        _log = LogIn(topic);
        _snapshot = null;
        _recent.Clear();
    }

    private static StoreFacts Survey(LogEngine engine)
    {
        ReadOnlyMemory<byte> value = engine.FindValue(StoreNames.State) ?? default; // An empty value counts as missing.
        return new StoreFacts
        {
            Store = engine.StoreId,
            HasState = !value.IsEmpty,
            State = StateValueCodec.TryDecode(value.Span, out StateValue? state) ? state : null,
            Topics =
            [
                .. engine.EnumerateTopics().Select(Found).OfType<FoundTopic>()
                .OrderBy(topic => StoreNames.Of(topic.Kind, topic.Number).Value, StringComparer.Ordinal),
            ],
        };
    }

    private static FoundTopic? Found(Topic topic) =>
        StoreNames.TryParse(topic.Name, out StoreTopicKind kind, out long number)
            ? new FoundTopic(kind, number, topic.Partitions[0].Start, topic.Partitions[0].End)
            : null;

    /// <summary>
    /// Builds the Raft state with which a node restarts after data loss. Keeps the term, if readable, to reject stale leaders. Drops the
    /// vote and the initial members.
    /// </summary>
    private static StateValue LostState(StoreFacts facts, NodeId node, string loss) => new()
    {
        Store = facts.Store,
        Node = node,
        Log = 0,
        HardState = new HardState(facts.State?.HardState.Term ?? Term.Zero, NodeId.None, LogIndex.Zero),
        Loss = facts.State?.Loss is { } before && facts.State.Node == node ? before : loss,
    };

    /// <summary>
    /// Starts an empty Raft log. The log's storage topic is created before the Raft state that references it is saved, so a crash leaves at
    /// most an empty, unreferenced topic.
    /// </summary>
    private static async ValueTask<EngineStore> BeginAsync(
        LogEngine engine, RaftHostOptions options, long lastNumber, StateValue state, CancellationToken cancellationToken)
    {
        long number = lastNumber + 1;
        _ = await engine.CreateTopicAsync(StoreNames.Of(StoreTopicKind.Log, number), new Offset(1), isEssential: true, cancellationToken);
        StateValue begun = state with { Log = number };
        await engine.SetValueAsync(StoreNames.State, StateValueCodec.Encode(begun), cancellationToken);
        return new EngineStore(engine, begun, number, options.Raft.SnapshotChunkBytes);
    }

    /// <summary>
    /// Finishes a Raft log compaction that a crash interrupted, and deletes log and snapshot topics that are no longer referenced. After
    /// data loss, those topics are kept for inspection.
    /// </summary>
    private async ValueTask FinishInterruptedAsync(StoreFacts facts, CancellationToken cancellationToken)
    {
        FoundTopic log = facts.Topics.First(topic => topic.Kind == StoreTopicKind.Log && topic.Number == _state.Log);
        if (log.Start.Value <= _state.Base.Index.Value)
        {
            await _log.TrimAsync(_state.Base.Index);
        }

        if (_state.Loss is null)
        {
            await DeleteUnreferencedAsync(facts.Topics, cancellationToken);
        }
    }

    private async ValueTask DeleteUnreferencedAsync(ImmutableArray<FoundTopic> topics, CancellationToken cancellationToken)
    {
        foreach (FoundTopic topic in topics)
        {
            long? inForce = topic.Kind == StoreTopicKind.Log ? _state.Log : _state.Snapshot?.Number;
            if (topic.Number != inForce)
            {
                _ = await _engine.DeleteTopicAsync(StoreNames.Of(topic.Kind, topic.Number), cancellationToken);
            }
        }
    }
}
