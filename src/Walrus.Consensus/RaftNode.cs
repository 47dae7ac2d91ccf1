namespace Walrus.Consensus;

/// <summary>
/// A Raft node as a deterministic state machine without I/O. Inputs (<see cref="Step"/>, <see cref="Tick"/>, proposals) return immediately,
/// and <see cref="TryTakeReady"/> returns the resulting work. Inputs are allowed while a <see cref="Ready"/> is being processed. Not
/// thread-safe.
/// </summary>
/// <remarks>After any exception, every later call throws <see cref="BrokenInvariantException"/>.</remarks>
public sealed partial class RaftNode
{
    /// <summary>Maximum number of log entries by which a learner may lag and still be promoted to voter (Raft thesis 4.2.1).</summary>
    public const int PromotionLagEntriesMax = 1_000;

    /// <summary>Maximum pending linearizable reads. Further reads are rejected as busy.</summary>
    public const int ReadsPendingMax = 4_096;

    private readonly NodeContext _context;
    private readonly Candidacy _candidacy;
    private readonly Voting _voting;
    private readonly AppendHandler _appends;
    private readonly SnapshotReceiver _snapshots;
    private Leadership? _leadership;
    private bool _isInside;

    /// <summary>Creates a follower from persisted state.</summary>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    /// <exception cref="RestoredStateException">The persisted state is inconsistent.</exception>
    public RaftNode(RaftOptions options, RestoredState restored, ILogReader log, ElectionJitter jitter)
        : this(options, restored, log, jitter, SafetyRules.Standard)
    {
    }

    internal RaftNode(RaftOptions options, RestoredState restored, ILogReader log, ElectionJitter jitter, SafetyRules rules)
    {
        options.Check();
        RaftLog raftLog = LogRecovery.Open(log, restored);

        // A crash can leave entries on disk whose term is newer than the stored term. This node cannot have sent a vote in the newer term,
        // so it starts in that term with no vote cast.
        HardState hard = restored.HardState;
        bool isBehindLog = raftLog.Last.Term > hard.Term;
        TermAndRole standing = isBehindLog
            ? new TermAndRole(options, rules, jitter, raftLog.Last.Term, NodeId.None)
            : new TermAndRole(options, rules, jitter, hard.Term, hard.Vote);
        _context = new NodeContext(options, rules, standing, raftLog);
        _candidacy = new Candidacy(_context);
        _voting = new Voting(_context);
        _appends = new AppendHandler(_context);
        _snapshots = new SnapshotReceiver(_context);
        _persisted = hard;
    }

    /// <summary>This node's member ID.</summary>
    public NodeId Id => _context.Id;

    /// <summary>The current term.</summary>
    public Term Term => _context.TermAndRole.Term;

    /// <summary>The current role.</summary>
    public Role Role => _context.TermAndRole.Role;

    /// <summary>The leader, if known.</summary>
    public NodeId Leader => _context.TermAndRole.Leader;

    /// <summary>The latest membership in the log, committed or not.</summary>
    public MemberSet Members => _context.Members;

    /// <summary>The end of the log, durable or not.</summary>
    public LogPosition Last => _context.Log.Last;

    /// <summary>The last entry known to be committed.</summary>
    public LogIndex Committed => _context.Log.Committed;

    /// <summary>The last index delivered to the host for applying.</summary>
    public LogIndex Applied => _context.Log.Applied;

    /// <summary>This node's vote in <see cref="Term"/>.</summary>
    internal NodeId Vote => _context.TermAndRole.Vote;

    /// <summary>The Raft log, exposed for tests and the simulator's checks.</summary>
    internal RaftLog Log => _context.Log;

    /// <summary>
    /// Returns the membership to record in a snapshot at <paramref name="index"/>, which must be applied and not compacted.
    /// </summary>
    public MemberSet MembersAt(LogIndex index) => _context.Log.Memberships.At(index);

    /// <summary>
    /// Returns a member's replication state and match index. Null if this node is not the leader or the member is unknown.
    /// </summary>
    public (ProgressState State, LogIndex Matched)? ProgressOf(NodeId node) =>
        _leadership?.Table.Find(node) is { } progress ? (progress.State, progress.Matched) : null;

    /// <summary>
    /// Compacts the in-memory log up to <paramref name="through"/>. The caller may delete those entries from disk only if this returns
    /// true. That requires them to be applied, durable and covered by a snapshot. The snapshot must have voters and fit
    /// <see cref="MessageRules.SnapshotBytesMax"/>.
    /// </summary>
    public bool Compact(LogIndex through)
    {
        Enter();
        RaftLog log = _context.Log;
        bool isCovered = log.Snapshot is { Members.Voters.IsEmpty: false, Bytes: <= MessageRules.SnapshotBytesMax } snapshot
            && through <= snapshot.Position.Index;
        bool isAllowed =
            isCovered && through <= log.Applied && through <= log.Stable && through > log.Base.Index && _snapshots.Installing is null;
        if (isAllowed)
        {
            log.Compact(through);
        }

        Leave();
        return isAllowed;
    }

    private void Enter()
    {
        if (_isInside)
        {
            throw new BrokenInvariantException("This Raft node cannot be used: an earlier call failed, or is still running.");
        }

        _isInside = true;
    }

    /// <summary>
    /// Marks the current call into the node as finished. Callers deliberately do not use a finally block, so that after an exception the
    /// node rejects all further calls.
    /// </summary>
    private void Leave() => _isInside = false;
}
