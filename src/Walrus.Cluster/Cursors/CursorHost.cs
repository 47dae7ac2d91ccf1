using Microsoft.Extensions.Logging;

namespace Walrus.Cluster;

/// <summary>
/// The cursors that this node owns: those in partitions of the cursor topic whose open segment this incarnation leads (docs/cluster.md, "Cursors and groups").
/// A cursor moves, and its entry is answered, once the move is acknowledged in that segment. Only its leader may write the segment, so no two nodes hand out
/// one entry.
/// </summary>
internal sealed class CursorHost : IAsyncDisposable
{
    private readonly OwnerContext _parts;
    private readonly PartitionOwners<CursorTable, CursorOwnership> _owners;

    /// <summary>
    /// A host that owns nothing before it is told to reconcile. With <paramref name="ends"/> an owner that was replaced and does not know it hands out nothing
    /// from memory.
    /// </summary>
    public CursorHost(
        IClusterView view, IPartitionAppender appender, IPartitionReader reader, IMetadataProposer proposer, TimeProvider time, ILoggerFactory loggers, CommittedEnds? ends = null)
    {
        ILogger logger = loggers.CreateLogger<CursorHost>();
        _parts = new OwnerContext(view, reader, new ReadAheadBudget(), time, new CursorLog(logger, view.Own.Node));
        _parts = ends is null ? _parts : _parts with { IsLed = ends.IsLedAsync };
        _owners = new PartitionOwners<CursorTable, CursorOwnership>(
            CursorTopic.Name,
            new CoordinationParts(view, appender, reader, proposer, time, logger),
            static isWhole => new CursorTable(isWhole),
            (segment, table) => new CursorOwnership(segment, table, _parts));
    }

    /// <inheritdoc cref="PartitionOwners{TState, TOwner}.Reconcile(ClusterMetadata)"/>
    public void Reconcile(ClusterMetadata state) => _owners.Reconcile(state);

    /// <summary>The consumer groups that this node owns, in no order.</summary>
    public IEnumerable<GroupStanding> Groups => _owners.Serving.SelectMany(static owner => owner.DescribeGroups());

    /// <summary>Ends everything; moves that are on their way may still be acknowledged.</summary>
    public ValueTask DisposeAsync() => _owners.DisposeAsync();

    /// <summary>Takes a call in, in order of arrival for each cursor; it is completed when it has ended, at once when this node is not the owner.</summary>
    public CursorTurn Take(CursorTurn turn)
    {
        FindOwner(turn)?.Take(turn);
        return turn;
    }

    /// <summary>Takes a call to a group in; it is completed when it has ended, at once when this node is not the owner.</summary>
    public GroupTurn Take(GroupTurn turn)
    {
        FindOwner(turn)?.Groups.Take(turn);
        return turn;
    }

    /// <summary>Clients of <paramref name="node"/> wait no longer for entries of groups that are owned here: they get what there is.</summary>
    public void EndWaits(NodeId node)
    {
        foreach (CursorOwnership ownership in _owners.Serving)
        {
            ownership.Groups.EndWaits(node);
        }
    }

    /// <summary>Null when this node cannot serve the call, which has then been told so.</summary>
    private CursorOwnership? FindOwner<TQuestion, TAnswer>(OwnerTurn<TQuestion, TAnswer> turn)
        where TQuestion : IOwnerQuestion
        where TAnswer : IOwnerAnswer<TAnswer>
    {
        ClusterMetadata state = _parts.View.State;
        if (!turn.Question.IsKnownIn(state))
        {
            // What is not there yet was made on another node a moment ago.
            turn.Complete(turn.Question.Topic < state.NextTopic ? TAnswer.Gone : TAnswer.Unmoved($"the {TQuestion.Noun}'s owner does not know the topic yet"));
            return null;
        }

        int shares = _owners.Count;
        CursorOwnership? ownership = shares == 0 ? null : _owners.Find(turn.Question.ShareOf(shares));
        if (ownership is null)
        {
            turn.Complete(TAnswer.Unmoved($"node {_parts.View.Own.Node} does not own the {TQuestion.Noun}, or has not loaded it yet"));
        }

        return ownership;
    }
}
