using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The coordinator for the cursors and native groups stored in one partition of the internal cursor topic. It is discarded when this node
/// loses leadership or a write has an unknown outcome. A new instance then reloads the state from the log.
/// </summary>
internal sealed class CursorCoordinator : ICoordinator<CursorTable>
{
    /// <summary>
    /// Maximum consumer groups of one topic per coordinator. Each partition of the internal topic that stores consumer positions has one
    /// coordinator.
    /// </summary>
    public const int GroupsPerTopicMax = 512;

    /// <summary>
    /// Maximum cursors and consumer groups per partition of the internal topic that stores their positions. Each takes about 100 bytes of
    /// memory.
    /// </summary>
    public const int CursorsPerOwnerMax = 250_000;

    public const string GroupMemoryFull =
        "the node's memory for native groups is full; delete unused groups, or raise --state-memory-bytes";

    private readonly Lock _gate = new();
    private readonly Dictionary<CursorKey, ActiveCursor> _live = [];
    private readonly CancellationTokenSource _over = new();
    private readonly OwnedSegment _segment;
    private readonly CursorTable _table;
    private int _movesInFlight;
    private volatile bool _isBroken;
    private bool _isHandedOn;
    private bool _isDisposed;
    private volatile bool _isOver;

    /// <summary>
    /// Creates the coordinator. A snapshot of <paramref name="table"/> must already be written to <paramref name="segment"/> and
    /// acknowledged.
    /// </summary>
    public CursorCoordinator(OwnedSegment segment, CursorTable table, CoordinatorContext context)
    {
        _segment = segment;
        _table = table;
        Context = context;
        ReadAhead = new ReadAheadShare(context.Budget);
        Over = _over.Token;
        Groups = new ActiveQueues(this);
        Groups.Inherit(table.Groups);
    }

    /// <summary>The native consumer groups that this coordinator serves.</summary>
    public ActiveQueues Groups { get; }

    public CoordinatorContext Context { get; }

    public ReadAheadShare ReadAhead { get; }

    public SegmentNumber Segment => _segment.Number;

    /// <summary>Cancelled when the coordinator stops.</summary>
    public CancellationToken Over { get; }

    /// <summary>True once the coordinator starts no more requests.</summary>
    public bool IsOver => _isOver;

    /// <summary>True if the in-memory state may differ from the log and must be reloaded.</summary>
    public bool IsBroken => _isBroken;

    /// <summary>The estimated heap use of the groups.</summary>
    public long GroupBytes
    {
        get
        {
            lock (_gate)
            {
                return _table.Groups.BytesIn(Context.View.State) + Groups.UnstoredBytes;
            }
        }
    }

    /// <summary>Queues a request. Each cursor serves its requests in arrival order.</summary>
    public void Take(QueuedCursorRequest turn)
    {
        CursorKey key = turn.Question.Key;
        ActiveCursor? cursor;
        do
        {
            cursor = null;
            lock (_gate)
            {
                if (!_isOver && !_live.TryGetValue(key, out cursor))
                {
                    _live.Add(key, cursor = new ActiveCursor(this, _table.Find(key) ?? new CursorPosition(key, Offset.Zero)));
                }
            }
        }
        while (cursor?.TryTake(turn) == false); // Retry if the cursor was evicted concurrently.

        if (cursor is null)
        {
            turn.Complete(CursorRpcResponse.Unmoved("the cursor's coordinator is changing"));
        }
    }

    /// <summary>Returns a cursor's committed position, or null if the cursor does not exist.</summary>
    public Offset? Find(in CursorKey key)
    {
        lock (_gate)
        {
            return _table.Find(key)?.Position;
        }
    }

    /// <summary>True if the cursor exists already, or can be created without exceeding the limit on the number of cursors.</summary>
    public bool HasRoomFor(in CursorKey key)
    {
        lock (_gate)
        {
            return _table.Count + _table.Groups.Count < CursorsPerOwnerMax || _table.Find(key) is not null;
        }
    }

    /// <summary>Returns a copy of a group's committed state, or null if the group does not exist.</summary>
    public QueueState? FindGroup(in QueueKey key)
    {
        lock (_gate)
        {
            return _table.Groups.Find(key)?.Copy();
        }
    }

    public bool HasGroup(in QueueKey key)
    {
        lock (_gate)
        {
            return _table.Groups.Find(key) is not null;
        }
    }

    /// <summary>Returns an error message if creating the group would exceed a limit; otherwise null.</summary>
    public string? NoRoomFor(in QueueKey key, bool isRestore = false)
    {
        if (!isRestore && !Context.MayAddGroup(QueueStateTable.BytesOfGroup(Context.View.State.FindTopic(key.Topic))))
        {
            return GroupMemoryFull;
        }

        lock (_gate)
        {
            return _table.Count + _table.Groups.Count >= CursorsPerOwnerMax
                ? $"the coordinator has reached its limit of {CursorsPerOwnerMax} cursors and groups; delete unused ones"
                : _table.Groups.CountOf(key.Topic) >= GroupsPerTopicMax
                    ? $"the topic has {GroupsPerTopicMax} groups on this coordinator already, which is the limit; delete some"
                : null;
        }
    }

    /// <summary>Lists the topic's groups on this coordinator, unordered.</summary>
    public CursorName[] GroupsOf(TopicId topic)
    {
        lock (_gate)
        {
            return [.. _table.Groups.Keys.Where(key => key.Topic == topic && !LetterGroups.Contains(key.Name)).Select(key => key.Name)];
        }
    }

    /// <inheritdoc cref="QueueStateTable.FindTrimmed"/>
    public QueueKey[] FindTrimmedGroups(ClusterMetadata state)
    {
        lock (_gate)
        {
            return [.. _table.Groups.FindTrimmed(state)];
        }
    }

    /// <summary>Lists all groups with their committed positions and in-flight counts, unordered.</summary>
    public QueueProgressSummary[] DescribeGroups()
    {
        Dictionary<QueueKey, Dictionary<PartitionNumber, int>> inFlight = Groups.InFlight();
        lock (_gate)
        {
            // A group is stored only with its first acknowledgement. Any request makes a group active, even one that describes it.
            return [.. _table.Groups.Keys.Union(inFlight.Where(static group => group.Value.Count > 0).Select(static group => group.Key))
                .Where(static key => !LetterGroups.Contains(key.Name))
                .Select(key => Describe(key, _table.Groups.Find(key), inFlight.GetValueOrDefault(key) ?? []))];
        }
    }

    private static QueueProgressSummary Describe(QueueKey key, QueueState? state, Dictionary<PartitionNumber, int> inFlight) =>
        new(key.Topic, key.Name, [.. (state?.Partitions.Keys.AsEnumerable() ?? []).Union(inFlight.Keys).Select(partition =>
        {
            AckedOffsets? acked = state?.Partitions.GetValueOrDefault(partition)?.Acked;
            return new GroupPartitionProgress(
                partition, acked?.Position ?? Offset.Zero, acked?.CountAbove ?? 0, inFlight.GetValueOrDefault(partition));
        })]);

    /// <summary>
    /// Returns true if a quorum confirms that this node is still the coordinator, which means that its in-memory state is current.
    /// </summary>
    public async ValueTask<bool> IsStillOwnerAsync()
    {
        try
        {
            // The quorum check covers the partition's last segment, which may belong to a newer coordinator. So also check that it is ours.
            return await Context.IsLed(_segment.Partition, Over) && _segment.IsLast;
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>
    /// Appends a state change to the internal cursor topic. Unless the append is rejected synchronously, the caller must count it as in
    /// flight with <see cref="Started"/> and report its outcome with <see cref="Finish"/>.
    /// </summary>
    public ValueTask<AppendOutcome> AppendAsync(ReadOnlyMemory<byte> record) => _segment.AppendAsync(record);

    /// <summary>Counts an append as in flight.</summary>
    public void Started()
    {
        lock (_gate)
        {
            _movesInFlight++;
        }
    }

    /// <summary>
    /// Handles the outcome of an append. If the record committed, applies it to the state and returns true. Otherwise stops the coordinator
    /// and returns false. Call in append order per cursor.
    /// </summary>
    public bool Finish(CursorRecord record, in AppendOutcome outcome)
    {
        bool isHere = _segment.TryAcknowledge(outcome);
        bool holds;
        lock (_gate)
        {
            _movesInFlight--;
            holds = isHere && !_isBroken;
            if (holds)
            {
                _table.Apply(Segment, record);
            }
        }

        if (!isHere)
        {
            Break(outcome.Status.ToString());
        }

        return holds;
    }

    /// <summary>Stops the coordinator because its state may differ from the log.</summary>
    public void Break(string reason)
    {
        lock (_gate)
        {
            if (_isBroken)
            {
                return;
            }

            _isBroken = true;
        }

        Context.Log.Broken(_segment.Partition, Segment, reason);
        Dispose();
    }

    /// <summary>Stops serving. In-flight appends may still commit.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = _isOver = true;
        }

        _over.Cancel();
        _over.Dispose();
        Groups.Retire(_isHandedOn ? _table.Groups.Inherited : null);
        ReadAhead.Dispose();
    }

    /// <summary>
    /// Stops serving and returns the state, for reuse by this node's coordinator of the next segment. Returns null unless every write up to
    /// <paramref name="end"/> is acknowledged. Safe to call under a lock. The caller must later call <see cref="Dispose"/>, which fails
    /// waiting requests and transfers in-flight deliveries.
    /// </summary>
    public CursorTable? TryTransferState(Offset end)
    {
        lock (_gate)
        {
            if (_isBroken || _movesInFlight > 0 || _segment.AcknowledgedEnd != end)
            {
                return null;
            }

            _isHandedOn = _isBroken = _isOver = true;
            return _table;
        }
    }

    /// <summary>Drops the read-ahead of cursors that have been idle for <see cref="CoordinatorLimits.IdleMax"/>.</summary>
    public void Sweep()
    {
        lock (_gate)
        {
            if (!_isOver && _segment.FindNewDeletions() is { } metadata)
            {
                _table.RemoveDeletedTopics(metadata);
            }

            foreach ((CursorKey key, ActiveCursor cursor) in _live)
            {
                if (cursor.TryRetire())
                {
                    _live.Remove(key);
                }
            }
        }

        Groups.Sweep();
    }
}
