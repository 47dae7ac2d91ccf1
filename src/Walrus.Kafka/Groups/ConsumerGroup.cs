using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <summary>
/// The state machine of one KIP-848 group, in which the coordinator computes the assignment
/// (docs/internals/decisions/0034-consumer-groups.md). Each change to a member is stored as one log record. Replaying any prefix of the log
/// therefore never gives a partition to two members.
/// </summary>
internal sealed partial class ConsumerGroup(
    string name, Func<TopicCatalog> topics, Func<Guid> newId, TimeSpan defaultHeartbeatInterval, Func<long, bool> mayGrow)
    : IGroupMembership
{
    private const int RemovedMembersMax = 64;

    private readonly Dictionary<string, Slot> _members = new(StringComparer.Ordinal);
    private readonly HashSet<PositionKey> _held = [];

    /// <summary>
    /// The IDs of recently removed members. If appending a removal failed because the log rolled over, the log still has that member.
    /// </summary>
    private readonly Queue<string> _removed = [];

    public GroupSettings Settings { get; set; }

    /// <summary>The group epoch, which increases whenever the target assignment changes.</summary>
    public int Epoch { get; private set; }

    /// <inheritdoc/>
    public bool HasMembers => _members.Count > 0;

    public IEnumerable<ConsumerMember> Members => _members.Values.Select(static slot => slot.State);

    /// <inheritdoc/>
    public TimeSpan? NextDeadline => _members.Values.Min(static slot => (TimeSpan?)slot.Deadline);

    /// <inheritdoc/>
    public long Bytes => GroupMemory.ConsumerGroupBytes + _removed.Sum(StateSizes.Of) + _members.Values.Sum(static slot => slot.Bytes)
        + (Partitions * GroupMemory.PartitionBytes);

    public void Apply(ConsumerGroupChanged record, TimeSpan now)
    {
        Epoch = Math.Max(Epoch, record.Epoch);
        foreach (string id in record.Removed)
        {
            Drop(id);
        }

        foreach (ConsumerMember member in record.Members)
        {
            _ = Put(member, now);
        }
    }

    /// <inheritdoc/>
    public void Resume(TimeSpan now)
    {
        foreach (Slot slot in _members.Values)
        {
            Renew(slot, now);
            if (slot.RevokeBy is not null)
            {
                slot.RevokeBy = now + slot.State.RebalanceTimeout;
            }
        }
    }

    /// <inheritdoc/>
    public IEnumerable<MemberSession> Sessions(TimeSpan now) =>
    [
        .. _members.Values.Select(
            slot => new MemberSession(name, slot.State.Id, slot.Deadline > now ? slot.Deadline - now : TimeSpan.Zero)),
        .. _removed.Except(_members.Keys, StringComparer.Ordinal).Select(id => new MemberSession(name, id, TimeSpan.Zero)),
    ];

    /// <inheritdoc/>
    public void ContinueSession(in MemberSession session, TimeSpan resumedAt)
    {
        if (_members.TryGetValue(session.MemberId, out Slot? slot) && slot.SilentUntil == resumedAt + SessionTimeoutOf(slot.State)
            && resumedAt + session.Remaining < slot.SilentUntil)
        {
            slot.SilentUntil = resumedAt + session.Remaining;
        }
    }

    /// <inheritdoc/>
    public void Advance(TimeSpan now, CoordinatorEffects effects)
    {
        foreach (Slot late in _members.Values.Where(slot => slot.Deadline <= now).ToArray())
        {
            Remove(late, effects);
        }
    }

    /// <summary>
    /// Checks whether a member may commit offsets. An older member epoch is accepted for partitions that the member has held since that
    /// epoch (KIP-1251), because the response with the new epoch may be in flight.
    /// </summary>
    public KafkaError CheckCommit(in MemberReference reference, IEnumerable<PositionKey> partitions, CommitKind kind)
    {
        if (reference.Generation < 0
            && (!HasMembers || (kind == CommitKind.Transactional && reference is { MemberId: "", InstanceId: null })))
        {
            return KafkaError.None;
        }

        KafkaError error = Find(reference, out Slot? slot);
        if (error != KafkaError.None)
        {
            return error;
        }

        ConsumerMember member = slot!.State;
        int epoch = reference.Generation;
        if (kind == CommitKind.WithGeneration && member.Classic is null)
        {
            return KafkaError.UnsupportedVersion;
        }

        if (epoch == member.Epoch || (epoch < member.Epoch && partitions.All(IsHeldSince)))
        {
            return KafkaError.None;
        }

        return kind == CommitKind.WithEpoch && member.Classic is null ? KafkaError.StaleMemberEpoch : KafkaError.IllegalGeneration;

        bool IsHeldSince(PositionKey key) =>
            (member.Assigned.TryGetValue(key, out int since) || member.Revoking.TryGetValue(key, out since)) && since <= epoch;
    }

    /// <summary>Validates the member named in an OffsetFetch. An older member epoch is accepted, because the request only reads.</summary>
    public KafkaError CheckFetch(in MemberReference reference)
    {
        KafkaError error = Find(reference, out Slot? slot);
        if (error != KafkaError.None)
        {
            return error;
        }

        return reference.Generation > slot!.State.Epoch ? KafkaError.StaleMemberEpoch : KafkaError.None;
    }

    private KafkaError Find(in MemberReference reference, out Slot? slot)
    {
        slot = reference.InstanceId is { } instance
            ? FindInstance(instance, reference.MemberId)
            : _members.GetValueOrDefault(reference.MemberId);
        if (slot is null)
        {
            return KafkaError.UnknownMemberId;
        }

        if (slot.State.Id != reference.MemberId)
        {
            return KafkaError.FencedInstanceId;
        }

        return slot.State.IsAway ? KafkaError.UnknownMemberId : KafkaError.None;
    }

    private Slot? FindInstance(string instance, string likelyId) =>
        _members.TryGetValue(likelyId, out Slot? slot) && slot.State.InstanceId == instance
            ? slot
            : _members.Values.FirstOrDefault(other => other.State.InstanceId == instance);

    private TimeSpan SessionTimeoutOf(ConsumerMember member) => member.Classic?.SessionTimeout ?? Settings.SessionTimeout;

    private void Renew(Slot slot, TimeSpan now) => slot.SilentUntil = now + SessionTimeoutOf(slot.State);

    /// <summary>
    /// Returns an error if the member's subscription or the group would exceed a size limit. <paramref name="replaced"/> is the member's
    /// previous state, or null for a new member.
    /// </summary>
    private KafkaError CheckLimits(ConsumerMember member, ConsumerMember? replaced)
    {
        if (HasSameSize(member, replaced))
        {
            return KafkaError.None;
        }

        long ownBytes = member.SubscriptionBytes();
        if (ownBytes > KafkaLimits.SubscriptionBytesMax)
        {
            return KafkaError.InvalidRequest;
        }

        if (replaced is null && _members.Count >= KafkaLimits.GroupMembersMax)
        {
            return KafkaError.GroupMaxSizeReached;
        }

        long othersBytes = _members.Values.Where(slot => slot.State.Id != replaced?.Id).Sum(static slot => slot.SubscriptionBytes);
        if (othersBytes + ownBytes > KafkaLimits.GroupBytesMax)
        {
            return KafkaError.GroupMaxSizeReached;
        }

        long growth = GroupMemory.Of(member) - (replaced is null ? 0 : GroupMemory.Of(replaced));
        return mayGrow(growth) ? KafkaError.None : KafkaError.GroupMaxSizeReached;
    }

    private static bool HasSameSize(ConsumerMember member, ConsumerMember? before) => before is not null
        && (member.Subscription, member.Classic, member.Id, member.Rack, member.Client)
            == (before.Subscription, before.Classic, before.Id, before.Rack, before.Client);

    /// <summary>
    /// Adds or updates a member, reconciles it with its target assignment, and emits a log record if its state has changed.
    /// <paramref name="slot"/> is the existing entry, if any. Its member ID differs when a static member replaces its previous instance.
    /// </summary>
    private Slot Update(Slot? slot, ConsumerMember member, Report report, TimeSpan now, CoordinatorEffects effects)
    {
        ConsumerMember? before = slot?.State;
        string[] replaced = before is not null && before.Id != member.Id ? [before.Id] : [];
        if (replaced is [var id])
        {
            _ = _members.Remove(id);
            _members[member.Id] = slot!;
        }

        slot = Put(member, now);
        if (before is null && member.Subscription is { Topics.Count: > 0, Pattern: not null })
        {
            slot.DefersPattern = true;
        }

        RefreshTarget(now);
        _ = Put(Reconcile(slot, report), now);
        Renew(slot, now);
        if (slot.State != before)
        {
            effects.Records.Add(new ConsumerGroupChanged(name, Epoch, replaced, [slot.State]));
        }

        return slot;
    }

    private Slot Put(ConsumerMember member, TimeSpan now)
    {
        ConsumerMember? before = _members.TryGetValue(member.Id, out Slot? slot) ? slot.State : null;
        if (slot is null)
        {
            slot = new Slot(member);
            _members[member.Id] = slot;
            Renew(slot, now);
        }

        if (member.Assigned != before?.Assigned || member.Revoking != before.Revoking)
        {
            _held.ExceptWith(before?.Held ?? []);
            _held.UnionWith(member.Held);
            slot.RevokeBy = member.Revoking.Count == 0 ? null : now + member.RebalanceTimeout;
        }

        if (!HasSameSize(member, before))
        {
            slot.SubscriptionBytes = member.SubscriptionBytes();
            slot.Bytes = GroupMemory.Of(member);
        }

        bool isResubscribed = member.Subscription != before?.Subscription;
        if (isResubscribed)
        {
            slot.IsPatternTooComplex = false;
        }

        if (isResubscribed || member.Assignor != before!.Assignor)
        {
            _isTargetStale = true;
        }

        slot.State = member;
        return slot;
    }

    private void Remove(Slot slot, CoordinatorEffects effects)
    {
        Drop(slot.State.Id);
        effects.Records.Add(new ConsumerGroupChanged(name, Epoch, [slot.State.Id], []));
        _removed.Enqueue(slot.State.Id);
        if (_removed.Count > RemovedMembersMax)
        {
            _ = _removed.TryDequeue(out _);
        }
    }

    private void Drop(string id)
    {
        if (_members.Remove(id, out Slot? slot))
        {
            _held.ExceptWith(slot.State.Held);
            _isTargetStale = true;
        }

        if (!HasMembers)
        {
            _targetPartitions = 0;
            _members.TrimExcess();
            _held.TrimExcess();
        }
    }

    /// <summary>The epoch and the owned partitions in a member's request. <c>Owned</c> is null if the request omits them.</summary>
    private readonly record struct Report(int Epoch, HashSet<PositionKey>? Owned)
    {
        /// <summary>True if <c>Owned</c> predates the member's last assignment, so that the member may still take more.</summary>
        public bool IsOutdated { get; init; }
    }

    /// <summary>A member's stored state, together with the state that exists only in memory.</summary>
    private sealed class Slot(ConsumerMember state)
    {
        public ConsumerMember State { get; set; } = state;

        /// <summary>The member's target assignment. Null until one has been computed for the member.</summary>
        public HashSet<PositionKey>? Target { get; set; }

        /// <summary>
        /// True while the member's subscription regex is ignored. As in Kafka, a new member is first assigned the topics that it lists by
        /// name. The topics that match its regex follow in the next target assignment.
        /// </summary>
        public bool DefersPattern { get; set; }

        public Subscription Subscription => DefersPattern ? State.Subscription with { Pattern = null } : State.Subscription;

        /// <summary>True if matching the member's regex exceeded the group's budget.</summary>
        public bool IsPatternTooComplex { get; set; }

        public long SubscriptionBytes { get; set; }

        /// <summary>The estimated heap use, without the partitions.</summary>
        public long Bytes { get; set; }

        public TimeSpan SilentUntil { get; set; }

        /// <summary>The deadline for revoking partitions, or for a classic member to rejoin.</summary>
        public TimeSpan? RevokeBy { get; set; }

        public TimeSpan Deadline => RevokeBy < SilentUntil ? RevokeBy.Value : SilentUntil;
    }
}

/// <summary>The kind of request that commits offsets, which determines how its member is validated.</summary>
public enum CommitKind
{
    /// <summary>OffsetCommit version 9 or later, which can carry a KIP-848 member epoch.</summary>
    WithEpoch,

    /// <summary>OffsetCommit before version 9, which carries a generation ID. Only classic members may send it.</summary>
    WithGeneration,

    /// <summary>TxnOffsetCommit, which a transactional producer sends on behalf of a member.</summary>
    Transactional,

    /// <summary>The restore of a backup, to which no limit applies.</summary>
    Restore,

    /// <summary>A running mirror's copy.</summary>
    Mirror,
}
