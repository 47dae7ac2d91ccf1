using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <summary>A group in a <see cref="GroupTable"/>: its members, offsets and idle times.</summary>
internal sealed class GroupEntry
{
    private readonly Dictionary<PositionKey, GroupPosition> _positions = [];
    private readonly GrowthCheck _mayGrow;

    public GroupEntry(string name, TimeSpan firstDelay, Func<Guid> newId, GrowthCheck mayGrow)
    {
        (Name, _mayGrow) = (name, mayGrow);
        Group = new ClassicGroup(name, firstDelay, newId, MayMembersGrow);
    }

    public string Name { get; }

    /// <summary>The state of a classic-protocol group. It has no members while <see cref="Consumer"/> is set.</summary>
    public ClassicGroup Group { get; set; }

    /// <summary>The state of a KIP-848 group. Null if the group uses the classic protocol.</summary>
    public ConsumerGroup? Consumer { get; set; }

    /// <summary>Null unless the group is a share group.</summary>
    public ShareGroup? Share { get; set; }

    /// <summary>False for a group that has only configs.</summary>
    public bool HasType => Members != Group || Group.ProtocolType.Length > 0 || Group.NextDeadline is not null
        || _positions.Count > 0 || Transactions is not null;

    public IGroupMembership Members => Share ?? Consumer ?? (IGroupMembership)Group;

    public GroupSettings Settings { get; set; }

    public IReadOnlyDictionary<PositionKey, GroupPosition> Positions => _positions;

    public long PositionBytes { get; private set; }

    /// <summary>The group's transactional offset commits. Null unless a transaction has recently involved the group.</summary>
    public GroupTransactions? Transactions { get; set; }

    /// <summary>The <see cref="IdleClock"/> reading at the last commit, or when the group last had members.</summary>
    public TimeSpan ActiveAt { get; set; }

    /// <summary>The topics that have offsets but no subscriber, each with the reading at which that was noticed.</summary>
    public Dictionary<TopicId, TimeSpan>? Unsubscribed { get; set; }

    /// <summary>The deadline of the group's current timer. Queue items with another deadline are stale.</summary>
    public TimeSpan Due { get; set; } = TimeSpan.MaxValue;

    /// <summary>The size that the table has counted for the group.</summary>
    public (long Bytes, long TransientBytes) Counted { get; set; }

    public static long BytesOfNew(string name) => GroupMemory.GroupBytes + StateSizes.Of(name);

    public (long Bytes, long TransientBytes) Measure()
    {
        long members = Members.Bytes;
        long total = BytesOfNew(Name) + members + PositionBytes + (Transactions?.Bytes ?? 0);
        return (total, Math.Max(0, members - GroupMemory.EmptyMembershipBytes));
    }

    public bool MayGrow(long bytes) => bytes <= 0 || _mayGrow(bytes, Math.Max(Counted.Bytes, GroupMemory.GroupBytes));

    public bool MayMembersGrow(long bytes) =>
        bytes <= 0 || _mayGrow(bytes, Counted.TransientBytes + GroupMemory.EmptyMembershipBytes, isTransient: true);

    /// <summary>Returns the bytes that committing the offsets would add.</summary>
    public long GrowthOf(IReadOnlyList<KeyValuePair<PositionKey, GroupPosition>> positions)
    {
        long growth = 0;
        foreach ((PositionKey key, GroupPosition position) in positions)
        {
            growth += Math.Max(0, GroupMemory.Of(position) - BytesOf(key));
        }

        return growth;
    }

    public void SetPosition(PositionKey key, GroupPosition position)
    {
        PositionBytes += GroupMemory.Of(position) - BytesOf(key);
        _positions[key] = position;
        Unsubscribed?.Remove(key.Topic);
    }

    public void RemovePositions(IEnumerable<PositionKey> keys)
    {
        foreach (PositionKey key in keys)
        {
            PositionBytes -= BytesOf(key);
            _positions.Remove(key);
        }

        _positions.TrimExcess(2 * _positions.Count);
    }

    private long BytesOf(PositionKey key) => _positions.TryGetValue(key, out GroupPosition position) ? GroupMemory.Of(position) : 0;
}
