namespace Walrus.Cluster;

/// <summary>
/// The cursors of one partition of the cursor topic, while this node may write its open segment. Thrown away when the lease goes, and when a move's outcome is
/// unknown: then a new instance reloads the log.
/// </summary>
internal sealed class CursorOwnership : IPartitionOwner<CursorTable>
{
    private readonly Lock _gate = new();
    private readonly Dictionary<CursorKey, LiveCursor> _live = [];
    private readonly CancellationTokenSource _over = new();
    private readonly OwnedSegment _segment;
    private readonly CursorTable _table;
    private int _movesInFlight;
    private volatile bool _isBroken;
    private bool _isHandedOn;
    private bool _isDisposed;
    private volatile bool _isOver;

    /// <summary>An owner of what <paramref name="table"/> says, whose snapshot is acknowledged in <paramref name="segment"/>.</summary>
    public CursorOwnership(OwnedSegment segment, CursorTable table, OwnerContext parts)
    {
        _segment = segment;
        _table = table;
        Parts = parts;
        ReadAhead = new ReadAheadShare(parts.Budget);
        Over = _over.Token;
        Groups = new GroupOwnership(this);
        Groups.Inherit(table.Groups.Inherited);
    }

    /// <summary>The groups of the same partition.</summary>
    public GroupOwnership Groups { get; }

    /// <summary>What its cursors work with.</summary>
    public OwnerContext Parts { get; }

    /// <summary>Counts what they read ahead.</summary>
    public ReadAheadShare ReadAhead { get; }

    /// <summary>The segment that it writes.</summary>
    public SegmentNumber Segment => _segment.Number;

    /// <summary>Cancelled when it is over.</summary>
    public CancellationToken Over { get; }

    /// <summary>True when no more turns begin.</summary>
    public bool IsOver => _isOver;

    /// <summary>True when what it remembers may not be so: to be loaded again, even for the same segment.</summary>
    public bool IsBroken => _isBroken;

    /// <summary>Takes a call in, in order of arrival for each cursor.</summary>
    public void Take(CursorTurn turn)
    {
        CursorKey key = turn.Question.Key;
        LiveCursor? cursor;
        do
        {
            cursor = null;
            lock (_gate)
            {
                if (!_isOver && !_live.TryGetValue(key, out cursor))
                {
                    _live.Add(key, cursor = new LiveCursor(this, _table.Find(key) ?? new CursorPosition(key, Offset.Zero)));
                }
            }
        }
        while (cursor?.TryTake(turn) == false); // It retired meanwhile.

        if (cursor is null)
        {
            turn.Complete(CursorAnswer.Unmoved("the cursor's owner is changing"));
        }
    }

    /// <summary>Where a cursor is by what is acknowledged; null when there is none.</summary>
    public Offset? Find(in CursorKey key)
    {
        lock (_gate)
        {
            return _table.Find(key)?.Position;
        }
    }

    /// <summary>False when the cursor would be one too many.</summary>
    public bool HasRoomFor(in CursorKey key)
    {
        lock (_gate)
        {
            return _table.Count + _table.Groups.Count < Limits.CursorsPerOwnerMax || _table.Find(key) is not null;
        }
    }

    /// <summary>A group's acknowledged state, which the caller may keep; null when there is none.</summary>
    public GroupState? FindGroup(in GroupKey key)
    {
        lock (_gate)
        {
            return _table.Groups.Find(key)?.Copy();
        }
    }

    /// <summary>Why the group, which is not there, would be one too many; null when it would not.</summary>
    public string? NoRoomFor(in GroupKey key)
    {
        lock (_gate)
        {
            return _table.Count + _table.Groups.Count >= Limits.CursorsPerOwnerMax ? $"there are {Limits.CursorsPerOwnerMax} cursors and groups already; delete some"
                : _table.Groups.CountOf(key.Topic) >= Limits.GroupsPerTopicMax ? $"the topic has {Limits.GroupsPerTopicMax} groups in this cursor partition already; delete some"
                : null;
        }
    }

    /// <summary>The topic's groups here, in no order.</summary>
    public CursorName[] GroupsOf(TopicId topic)
    {
        lock (_gate)
        {
            return [.. _table.Groups.Keys.Where(key => key.Topic == topic).Select(key => key.Name)];
        }
    }

    /// <summary>All groups here with what is acknowledged of each and what consumers have, in no order.</summary>
    public GroupStanding[] DescribeGroups()
    {
        Dictionary<GroupKey, Dictionary<PartitionNumber, int>> inFlight = Groups.InFlight();
        lock (_gate)
        {
            return [.. _table.Groups.Keys.Select(key => Describe(key, _table.Groups.Find(key)!, inFlight.GetValueOrDefault(key) ?? []))];
        }
    }

    private static GroupStanding Describe(GroupKey key, GroupState state, Dictionary<PartitionNumber, int> inFlight) => new(key.Topic, key.Name, [.. state.Partitions.Keys.Union(inFlight.Keys).Select(partition =>
    {
        AckedOffsets? acked = state.Partitions.GetValueOrDefault(partition)?.Acked;
        return new GroupPlace(partition, acked?.Position ?? Offset.Zero, acked?.CountAbove ?? 0, inFlight.GetValueOrDefault(partition));
    })]);

    /// <summary>Whether no other node can have acknowledged a move until now, so that the state here is complete.</summary>
    public async ValueTask<bool> IsStillOwnerAsync()
    {
        try
        {
            // The quorum confirms the leader of the last segment, which may already be this owner's successor.
            return await Parts.IsLed(_segment.Partition, Over) && _segment.IsLast;
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Appends a record to the log; <see cref="Finish"/> follows, unless it was refused at once.</summary>
    public ValueTask<AppendOutcome> AppendAsync(ReadOnlyMemory<byte> record) => _segment.AppendAsync(record);

    /// <summary>An append is on its way.</summary>
    public void Started()
    {
        lock (_gate)
        {
            _movesInFlight++;
        }
    }

    /// <summary>
    /// An append has ended: true when the move holds, for ever, and may be told. Otherwise this is over. In the order of the appends for each cursor.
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
            Break(outcome.Fate.ToString());
        }

        return holds;
    }

    /// <summary>What is remembered may not be so.</summary>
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

        Parts.Log.Broken(_segment.Partition, Segment, reason);
        Dispose();
    }

    /// <summary>No more turns begin. Moves that are on their way may still be acknowledged in the segment, and then hold.</summary>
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
    /// What this remembers, for the owner of the next segment, if that is this node and everything in this segment is in it: every entry up to
    /// <paramref name="end"/> is ours and acknowledged. From then on nothing holds here any more, and no turn begins; waiting calls are ended by
    /// <see cref="Dispose"/>, which is left to the caller because it may hold a lock, and which adds what consumers have. Null when the log has to be read.
    /// </summary>
    public CursorTable? TryHandOn(Offset end)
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

    /// <summary>Drops the read-ahead of cursors that have been idle for <see cref="Limits.CursorIdleMax"/>.</summary>
    public void Sweep()
    {
        lock (_gate)
        {
            foreach ((CursorKey key, LiveCursor cursor) in _live)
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
