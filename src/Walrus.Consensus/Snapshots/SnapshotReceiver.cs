namespace Walrus.Consensus;

/// <summary>
/// The follower's side of InstallSnapshot (Raft paper, section 7). Chunks are stored in order. After the last chunk, the log and the state
/// machine are frozen until the host reports the install.
/// </summary>
internal sealed class SnapshotReceiver(NodeContext parts)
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
        if (!parts.Rules.IsNews(snapshot, parts.Log.Committed) || parts.Log.Holds(snapshot.Position))
        {
            // The log already includes everything in this snapshot, so skip the install and only advance the commit index.
            parts.Log.Commit(snapshot.Position.Index);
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
            parts.Log.Install(snapshot);
        }

        bool hasLeader = parts.TermAndRole.Role == Role.Follower && !parts.TermAndRole.Leader.IsNone;
        if (hasLeader && isInstalled)
        {
            AnswerInstalled(parts.TermAndRole.Leader);
        }
        else if (hasLeader)
        {
            AnswerNext(parts.TermAndRole.Leader, snapshot);
        }
    }

    private void AnswerInstalled(NodeId leader) => parts.Acknowledge(leader, parts.Log.Committed);

    private void AnswerNext(NodeId leader, Snapshot snapshot) =>
        parts.Outbox.Add(
            new SnapshotReply(parts.Id, leader, parts.TermAndRole.Term, snapshot.Position, _receiving == snapshot ? _received : 0));
}
