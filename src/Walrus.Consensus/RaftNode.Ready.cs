using System.Diagnostics.CodeAnalysis;

namespace Walrus.Consensus;

/// <content>Produces <see cref="Ready"/> batches.</content>
public sealed partial class RaftNode
{
    private readonly Ready _ready = new();
    private readonly List<ReadResult> _endedReads = [];
    private HardState _persisted;
    private SoftState _told;
    private bool _isReadyOut;

    /// <summary>True when the disk has this node's term and vote.</summary>
    private bool IsTermDurable => Term == _persisted.Term && Vote == _persisted.Vote;

    /// <summary>
    /// Returns the next batch of work, or false if there is none. A batch covers all inputs since the previous batch, so they share one
    /// flush.
    /// </summary>
    /// <exception cref="BrokenInvariantException"><see cref="Advance"/> was not called for the previous batch.</exception>
    public bool TryTakeReady([NotNullWhen(true)] out Ready? ready)
    {
        Enter();
        Invariant.Holds(!_isReadyOut, "Advance must be called before the next TryTakeReady");
        _leadership?.Dispatch(_endedReads);
        FillPersistence();
        _snapshots.MoveTo(_ready);
        FillMessages();
        FillCommitted();
        _ready.ReadList.AddRange(_endedReads);
        _endedReads.Clear();
        SoftState soft = new(Role, Leader);
        _ready.SoftState = soft == _told ? null : soft;
        _isReadyOut = !_ready.IsEmpty;
        ready = _isReadyOut ? _ready : null;
        Leave();
        return ready is not null;
    }

    /// <summary>
    /// Reports that the last <see cref="Ready"/> has been persisted, sent and applied. Only a snapshot install may still be in progress.
    /// </summary>
    /// <exception cref="BrokenInvariantException">No batch is outstanding.</exception>
    public void Advance()
    {
        Enter();
        Invariant.Holds(_isReadyOut, "Advance must be called only after TryTakeReady has returned a batch");
        _isReadyOut = false;
        _persisted = _ready.HardState ?? _persisted;
        _told = _ready.SoftState ?? _told;
        if (_ready.EntryList.Count > 0)
        {
            _context.Log.Persisted(_ready.EntryList[^1].Position);
        }

        _ready.Clear();
        _leadership?.AdvanceCommit();
        StepDownIfRemoved();
        Leave();
    }

    private void FillPersistence()
    {
        RaftLog log = _context.Log;
        LogIndex durablyCommitted = LogIndex.Max(_persisted.Committed, LogIndex.Min(log.Committed, log.Stable));
        HardState hard = new(Term, Vote, durablyCommitted);
        _ready.HardState = hard == _persisted ? null : hard;
        _ready.EntryList.AddRange(log.Unstable);
        _ready.MustFlush = !IsTermDurable || log.Unstable.Count > 0;
    }

    /// <summary>
    /// Divides outgoing messages into those that may be sent before the disk flush and those that must wait. Once its term and vote are
    /// durable, a leader may replicate in parallel with its own disk write (Raft thesis 10.2.1).
    /// </summary>
    private void FillMessages()
    {
        bool mayBeEarly = _leadership is not null && IsTermDurable;
        foreach (Message message in _context.Outbox)
        {
            bool isEarly = mayBeEarly && message is (AppendRequest or Heartbeat or SnapshotChunk);
            (isEarly ? _ready.EarlyMessageList : _ready.MessageList).Add(message);
        }

        _context.Outbox.Clear();
    }

    private void FillCommitted()
    {
        RaftLog log = _context.Log;
        LogIndex through = _context.Rules.Applicable(log.Committed, log.Last.Index);
        if (through <= log.Applied || _snapshots.Installing is not null)
        {
            return;
        }

        log.Read(log.Applied.Next, through, _context.Options.ApplyBytes, _ready.CommittedList);
        log.HandOver(_ready.CommittedList[^1].Index);
        foreach (LogEntry entry in _ready.CommittedList)
        {
            _leadership?.HandedOver(entry.Bytes);
        }
    }
}
