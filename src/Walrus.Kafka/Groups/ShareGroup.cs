using Walrus.Kafka.Coordination;
using static Walrus.Kafka.ConsumerGroupHeartbeatRequest;

namespace Walrus.Kafka.Groups;

/// <summary>The members of a share group (KIP-932). Each member gets every partition of the topics that it subscribes to.</summary>
internal sealed class ShareGroup(string name, Func<TopicCatalog> topics, Func<GroupSettings> settings, Func<long, bool> mayGrow)
    : IGroupMembership
{
    private readonly Dictionary<string, Session> _sessions = new(StringComparer.Ordinal);
    private int _epoch;

    public bool HasMembers => _sessions.Count > 0;

    public TimeSpan? NextDeadline => _sessions.Values.Min(static session => (TimeSpan?)session.Deadline);

    public long Bytes { get; private set; }

    public ShareGroupChanged Stored => new(name, _epoch, [], [.. _sessions.Values.Select(static session => session.Member)]);

    public void Apply(ShareGroupChanged record, TimeSpan now)
    {
        _epoch = record.Epoch;
        foreach (string id in record.Removed.Concat(record.Members.Select(static member => member.Id)))
        {
            Bytes -= _sessions.Remove(id, out Session? session) ? GroupMemory.Of(session.Member) : 0;
        }

        foreach (ShareMember member in record.Members)
        {
            Bytes += GroupMemory.Of(member);
            Renew(_sessions[member.Id] = new Session(member), now);
        }
    }

    public ConsumerGroupHeartbeatResponse Heartbeat(
        ShareGroupHeartbeatRequest request, GroupClient client, TimeSpan now, CoordinatorEffects effects)
    {
        ShareMember? known = _sessions.GetValueOrDefault(request.MemberId)?.Member;
        if (request.Epoch != JoinEpoch && (known is null || (request.Epoch != LeaveEpoch && request.Epoch != known.Epoch)))
        {
            return new(known is null ? KafkaError.UnknownMemberId : KafkaError.FencedMemberEpoch);
        }

        if (request.Epoch == LeaveEpoch)
        {
            Store([request.MemberId], [], now, effects);
            return new(KafkaError.None) { MemberId = request.MemberId, Epoch = LeaveEpoch };
        }

        if (request.Topics is { } subscribed && known?.Topics.SequenceEqual(subscribed, StringComparer.Ordinal) != true)
        {
            ShareMember member = new(request.MemberId, known?.Epoch ?? _epoch + 1, request.Rack ?? known?.Rack, client, subscribed);
            if (known is null && _sessions.Count >= KafkaLimits.GroupMembersMax)
            {
                return new(KafkaError.GroupMaxSizeReached, $"share group {name} has {_sessions.Count} members, which is the limit");
            }

            if (!mayGrow(GroupMemory.Of(member) - (known is null ? 0 : GroupMemory.Of(known))))
            {
                return new(KafkaError.GroupMaxSizeReached, GroupTable.FullMessage);
            }

            Store([], [member], now, effects);
        }

        // After a lost response, clients send their subscription again.
        (Session session, TopicCatalog catalog) = (_sessions[request.MemberId], topics());
        bool isCurrent = request.Topics is null && session.AssignedFrom == catalog.Version;
        session.AssignedFrom = catalog.Version;
        Renew(session, now);
        return new(KafkaError.None)
        {
            MemberId = request.MemberId,
            Epoch = session.Member.Epoch,
            Assignment = isCurrent ? null : AssignmentOf(session.Member, catalog),
        };
    }

    public static AssignedTopic[] AssignmentOf(ShareMember member, TopicCatalog catalog) =>
    [
        .. member.Topics.Distinct(StringComparer.Ordinal).Select(catalog.Find).OfType<CatalogTopic>()
            .Select(static topic => new AssignedTopic(topic.Uuid, [.. Enumerable.Range(0, topic.Partitions)], topic.Name)),
    ];

    public void Advance(TimeSpan now, CoordinatorEffects effects)
    {
        foreach (string id in _sessions.Keys.Where(id => _sessions[id].Deadline <= now).ToArray())
        {
            Store([id], [], now, effects);
        }
    }

    public void Resume(TimeSpan now)
    {
        foreach (Session session in _sessions.Values)
        {
            Renew(session, now);
        }
    }

    public IEnumerable<MemberSession> Sessions(TimeSpan now) =>
        _sessions.Select(item => new MemberSession(name, item.Key, item.Value.Deadline > now ? item.Value.Deadline - now : default));

    public void ContinueSession(in MemberSession session, TimeSpan resumedAt)
    {
        if (_sessions.TryGetValue(session.MemberId, out Session? own) && own.RenewedAt == resumedAt)
        {
            own.Deadline = resumedAt + session.Remaining;
        }
    }

    public HashSet<string>? FindUnsubscribed(HashSet<string> names) => null;

    public void Join(
        JoinGroupRequest request, bool mayAskTwice, GroupClient client, object asker, TimeSpan now, CoordinatorEffects effects) =>
        effects.Answer(asker, new JoinGroupResponse(KafkaError.InconsistentGroupProtocol));

    public void Sync(SyncGroupRequest request, object asker, TimeSpan now, CoordinatorEffects effects) =>
        effects.Answer(asker, SyncGroupResponse.Failed(KafkaError.UnknownMemberId));

    public KafkaError Heartbeat(in MemberReference reference, TimeSpan now) => KafkaError.UnknownMemberId;

    public KafkaError Leave(in LeavingMember leaving, TimeSpan now, CoordinatorEffects effects) => KafkaError.UnknownMemberId;

    private void Renew(Session session, TimeSpan now) => (session.RenewedAt, session.Deadline) = (now, now + settings().SessionTimeout);

    private void Store(string[] removed, ShareMember[] members, TimeSpan now, CoordinatorEffects effects)
    {
        ShareGroupChanged record = new(name, _epoch + 1, removed, members);
        Apply(record, now);
        effects.Records.Add(record);
    }

    private sealed class Session(ShareMember member)
    {
        public ShareMember Member => member;

        public TimeSpan RenewedAt { get; set; }

        public TimeSpan Deadline { get; set; }

        /// <summary>The version of the catalog from which the member got its last assignment.</summary>
        public object? AssignedFrom { get; set; }
    }
}
