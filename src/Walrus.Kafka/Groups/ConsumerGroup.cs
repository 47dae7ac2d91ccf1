using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <summary>
/// The state machine of one group of KIP-848, where the coordinator computes the assignment
/// (docs/internals/decisions/0034-consumer-groups.md).
/// Every change of a member is one record, so no partition has two holders after any prefix of the log.
/// </summary>
internal sealed partial class ConsumerGroup(string name, Func<TopicCatalog> topics, Func<Guid> newId) : IGroupMembership
{
    private const int RemovedKept = 64;

    private readonly Dictionary<string, Slot> _members = new(StringComparer.Ordinal);
    private readonly HashSet<PositionKey> _held = [];

    /// <summary>The IDs of removed members. The log still has these members if a log rollover has rejected their removal.</summary>
    private readonly Queue<string> _removed = [];

    public GroupSettings Settings { get; set; }

    /// <summary>Rises whenever the target assignment changes.</summary>
    public int Epoch { get; private set; }

    /// <inheritdoc/>
    public bool HasMembers => _members.Count > 0;

    public IEnumerable<ConsumerMember> Members => _members.Values.Select(static slot => slot.State);

    /// <inheritdoc/>
    public TimeSpan? NextDeadline => _members.Values.Min(static slot => (TimeSpan?)slot.Deadline);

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
            slot.RevokeBy = slot.RevokeBy is null ? null : now + slot.State.RebalanceTimeout;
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

        if (Find(reference, out Slot? slot) is var error and not KafkaError.None)
        {
            return error;
        }

        (ConsumerMember member, int epoch) = (slot!.State, reference.Generation);
        return kind == CommitKind.WithGeneration && member.Classic is null ? KafkaError.UnsupportedVersion
            : epoch == member.Epoch || (epoch < member.Epoch && partitions.All(IsHeldSince)) ? KafkaError.None
            : kind == CommitKind.WithEpoch && member.Classic is null ? KafkaError.StaleMemberEpoch
            : KafkaError.IllegalGeneration;

        bool IsHeldSince(PositionKey key) =>
            (member.Assigned.TryGetValue(key, out int since) || member.Revoking.TryGetValue(key, out since)) && since <= epoch;
    }

    /// <summary>Checks the member of an OffsetFetch. An older epoch passes, because the read changes nothing.</summary>
    public KafkaError CheckFetch(in MemberReference reference) =>
        Find(reference, out Slot? slot) is var error and not KafkaError.None ? error
        : reference.Generation > slot!.State.Epoch ? KafkaError.StaleMemberEpoch
        : KafkaError.None;

    private KafkaError Find(in MemberReference reference, out Slot? slot)
    {
        slot = reference.InstanceId is { } instance
            ? FindInstance(instance, reference.MemberId) : _members.GetValueOrDefault(reference.MemberId);
        return slot is null ? KafkaError.UnknownMemberId
            : slot.State.Id != reference.MemberId ? KafkaError.FencedInstanceId
            : slot.State.IsAway ? KafkaError.UnknownMemberId
            : KafkaError.None;
    }

    private Slot? FindInstance(string instance, string likelyId) =>
        _members.TryGetValue(likelyId, out Slot? slot) && slot.State.InstanceId == instance
            ? slot
            : _members.Values.FirstOrDefault(other => other.State.InstanceId == instance);

    private TimeSpan SessionTimeoutOf(ConsumerMember member) => member.Classic?.SessionTimeout ?? Settings.SessionTimeout;

    private void Renew(Slot slot, TimeSpan now) => slot.SilentUntil = now + SessionTimeoutOf(slot.State);

    /// <summary>
    /// Returns the error if a new or changed subscription exceeds a limit. <paramref name="replaced"/> is the previous state.
    /// </summary>
    private KafkaError CheckLimits(ConsumerMember member, ConsumerMember? replaced) =>
        member.Subscription == replaced?.Subscription && member.Classic == replaced.Classic ? KafkaError.None
        : member.SubscriptionBytes() > KafkaLimits.SubscriptionBytesMax ? KafkaError.InvalidRequest
        : (replaced is null && _members.Count >= KafkaLimits.GroupMembersMax)
            || _members.Values.Where(slot => slot.State.Id != replaced?.Id).Sum(static slot => slot.SubscriptionBytes)
                + member.SubscriptionBytes() > KafkaLimits.GroupBytesMax ? KafkaError.GroupMaxSizeReached
        : KafkaError.None;

    /// <summary>
    /// Adds or updates a member, moves it towards its target, and stores it if anything has changed. <paramref name="slot"/> has another
    /// member ID if a static member is replaced.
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
        slot.DefersPattern |= before is null && member.Subscription is { Topics.Count: > 0, Pattern: not null };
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
            _members[member.Id] = slot = new Slot(member);
            Renew(slot, now);
        }

        if (member.Assigned != before?.Assigned || member.Revoking != before.Revoking)
        {
            _held.ExceptWith(before?.Held ?? []);
            _held.UnionWith(member.Held);
            slot.RevokeBy = member.Revoking.Count == 0 ? null : now + member.RebalanceTimeout;
        }

        bool isResubscribed = member.Subscription != before?.Subscription;
        slot.SubscriptionBytes = isResubscribed || member.Classic != before!.Classic ? member.SubscriptionBytes() : slot.SubscriptionBytes;
        _isTargetStale |= isResubscribed || member.Assignor != before!.Assignor;
        slot.State = member;
        return slot;
    }

    private void Remove(Slot slot, CoordinatorEffects effects)
    {
        Drop(slot.State.Id);
        effects.Records.Add(new ConsumerGroupChanged(name, Epoch, [slot.State.Id], []));
        _removed.Enqueue(slot.State.Id);
        _ = _removed.Count > RemovedKept && _removed.TryDequeue(out _);
    }

    private void Drop(string id)
    {
        if (_members.Remove(id, out Slot? slot))
        {
            _held.ExceptWith(slot.State.Held);
            _isTargetStale = true;
        }
    }

    /// <summary>The epoch and partitions that a member says it has. <c>Owned</c> is null if it has not named them.</summary>
    private readonly record struct Report(int Epoch, HashSet<PositionKey>? Owned);

    /// <summary>A member's stored state, together with the state that exists only in memory.</summary>
    private sealed class Slot(ConsumerMember state)
    {
        public ConsumerMember State { get; set; } = state;

        /// <summary>Null until the first target assignment that includes the member.</summary>
        public HashSet<PositionKey>? Target { get; set; }

        /// <summary>
        /// True while the member's pattern is ignored. As in Kafka, a new member first gets the topics that it names, and then those that
        /// its pattern matches.
        /// </summary>
        public bool DefersPattern { get; set; }

        public Subscription Subscription => DefersPattern ? State.Subscription with { Pattern = null } : State.Subscription;

        public long SubscriptionBytes { get; set; }

        public TimeSpan SilentUntil { get; set; }

        /// <summary>The deadline for revoking partitions, or for a classic member to rejoin.</summary>
        public TimeSpan? RevokeBy { get; set; }

        public TimeSpan Deadline => RevokeBy < SilentUntil ? RevokeBy.Value : SilentUntil;
    }
}

/// <summary>How a commit names its member.</summary>
public enum CommitKind
{
    /// <summary>OffsetCommit from version 9.</summary>
    WithEpoch,

    /// <summary>An earlier OffsetCommit, which only classic members may send.</summary>
    WithGeneration,

    /// <summary>TxnOffsetCommit.</summary>
    Transactional,
}
