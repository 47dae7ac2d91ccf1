namespace Walrus.Consensus;

/// <summary>
/// The follower's side of InstallSnapshot (Raft paper, section 7). Chunks are stored in order. After the last chunk, the log and the state
/// machine are frozen until the host reports the install.
/// </summary>
internal sealed class SnapshotReceiver(NodeContext context)
{
    private readonly List<SnapshotWrite> _writes = [];
    private Snapshot? _receiving;
    private long _received;
    private bool _isHandedOver;

    /// <summary>The fully received snapshot that awaits installation, or null.</summary>
    public Snapshot? Installing { get; private set; }

    /// <summary>Stores a chunk and responds with the next expected byte offset.</summary>
    public StepOutcome OnChunk(SnapshotChunk chunk)
    {
        if (Installing is not null)
        {
            return StepOutcome.Installing;
        }

        Snapshot snapshot = chunk.Snapshot;
        if (!context.Rules.IsNews(snapshot, context.Log.Committed) || context.Log.Holds(snapshot.Position))
        {
            // The log already includes everything in this snapshot, so skip the install and only advance the commit index.
            context.Log.Commit(snapshot.Position.Index);
            AnswerInstalled(chunk.From);
            return StepOutcome.Taken;
        }

        if (chunk.Position == 0 && _receiving != snapshot)
        {
            _receiving = snapshot;
            _received = 0;
        }

        if (_receiving == snapshot && chunk.Position == _received)
        {
            _writes.Add(new SnapshotWrite(snapshot, _received, chunk.Data));
            _received += chunk.Data.Length;
            if (_received == snapshot.Bytes)
            {
                Installing = snapshot;
                return StepOutcome.Taken;
            }
        }

        AnswerNext(chunk.From, snapshot);
        return StepOutcome.Taken;
    }

    public void MoveTo(Ready ready)
    {
        ready.SnapshotWriteList.AddRange(_writes);
        _writes.Clear();
        if (Installing is not null && !_isHandedOver)
        {
            ready.Install = Installing;
            _isHandedOver = true;
        }
    }

    /// <summary>Records the install result. After a checksum failure, requests the snapshot again.</summary>
    public void Report(Snapshot snapshot, bool isInstalled)
    {
        Invariant.Holds(_isHandedOver && Installing == snapshot, "an installation result must refer to the Raft snapshot being installed");
        Installing = null;
        _isHandedOver = false;
        _receiving = null;
        _received = 0;
        if (isInstalled)
        {
            context.Log.Install(snapshot);
        }

        bool hasLeader = context.TermAndRole.Role == Role.Follower && !context.TermAndRole.Leader.IsNone;
        if (hasLeader && isInstalled)
        {
            AnswerInstalled(context.TermAndRole.Leader);
        }
        else if (hasLeader)
        {
            AnswerNext(context.TermAndRole.Leader, snapshot);
        }
    }

    private void AnswerInstalled(NodeId leader) => context.Acknowledge(leader, context.Log.Committed);

    private void AnswerNext(NodeId leader, Snapshot snapshot) =>
        context.Outbox.Add(
            new SnapshotReply(context.Id, leader, context.TermAndRole.Term, snapshot.Position, _receiving == snapshot ? _received : 0));
}
