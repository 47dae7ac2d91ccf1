using Walrus.Kafka.Coordination;
using static Walrus.Kafka.ConsumerGroupHeartbeatRequest;

namespace Walrus.Kafka.Groups;

/// <content>The membership of share groups. Their offsets and configs are stored elsewhere, and outlive their entry here.</content>
public sealed partial class GroupTable
{
    /// <summary>The protocol type and the group type of a share group.</summary>
    public const string ShareType = "share";

    private const string ShareAssignor = "simple";
    private const int ShareTopicsMax = 1_000;

    /// <summary>Whether a share group of this name has offsets.</summary>
    public Func<string, bool> HasShareOffsets { get; init; } = static _ => false;

    /// <summary>Returns the timeouts of a share group.</summary>
    public Func<string, GroupSettings> ShareSettings { get; init; } = static _ => default;

    /// <summary>Whether a share group delivers the records of each key in order.</summary>
    public Func<string, bool> IsShareGroupOrdered { get; init; } = static _ => false;

    /// <summary>Handles ShareGroupHeartbeat.</summary>
    public ConsumerGroupHeartbeatResponse Heartbeat(
        ShareGroupHeartbeatRequest request, GroupClient client, TimeSpan now, CoordinatorEffects effects)
    {
        GroupEntry? entry = _groups.GetValueOrDefault(request.Group);
        ConsumerGroupHeartbeatResponse? rejection = request switch
        {
            { MemberId: "" } or { Epoch: < LeaveEpoch } or { Epoch: JoinEpoch, Topics: null or [] } =>
                new(KafkaError.InvalidRequest, "a heartbeat needs a member ID and a valid epoch, and the first one a subscription"),
            { Topics: { } topics } when topics.Count > ShareTopicsMax || topics.Any(static topic => topic.Length > NameRules.CharsMax) =>
                new(KafkaError.InvalidRequest, $"subscribe to at most {ShareTopicsMax} topics with valid names"),
            _ when entry is { Share: null, HasType: true } =>
                new(KafkaError.GroupIdNotFound, $"group {request.Group} is not a share group: use another group ID"),
            { Epoch: not JoinEpoch } when entry?.Share is null => new(KafkaError.UnknownMemberId),
            _ => HasRoomFor(request.Group) ? null : new(KafkaError.GroupMaxSizeReached, FullMessage),
        };
        if (rejection is not null)
        {
            return rejection;
        }

        entry = FindOrAdd(request.Group, now);
        TimeSpan interval = ShareSettings(request.Group).HeartbeatIntervalOr(HeartbeatInterval);
        ConsumerGroupHeartbeatResponse response = UseShareProtocol(entry).Heartbeat(request, client, interval, now, effects);
        Touch(entry, now);
        return response with { Interval = interval };
    }

    /// <summary>Handles ShareGroupDescribe.</summary>
    public DescribedConsumerGroup DescribeShare(string group)
    {
        ShareGroup? share = _groups.GetValueOrDefault(group)?.Share;
        ShareGroupChanged? stored = share?.Stored;
        return !IsShareGroup(group) ? new(KafkaError.GroupIdNotFound, group) : new(KafkaError.None, group)
        {
            State = ShareStateOf(group),
            Epoch = stored?.Epoch ?? 0,
            Assignor = ShareAssignor,
            Members = [.. (stored?.Members ?? []).Select(member => new DescribedConsumer(
                member.Id, InstanceId: null, member.Rack, member.Epoch, member.Client.ClientId, member.Client.Host, member.Topics,
                Pattern: null, share!.AssignmentOf(member, Topics()), [], IsClassic: false))],
        };
    }

    private bool IsShareGroup(string group) =>
        _groups.GetValueOrDefault(group) is { HasType: true } entry ? entry.Share is not null : HasShareOffsets(group);

    private string ShareStateOf(string group) =>
        _groups.GetValueOrDefault(group)?.Share is { HasMembers: true } ? nameof(GroupPhase.Stable) : nameof(GroupPhase.Empty);

    private DescribedGroup DescribeShareAsClassic(string group, int rights) => new(
        KafkaError.None, group, ShareStateOf(group), ShareType, ShareAssignor,
        [.. (_groups.GetValueOrDefault(group)?.Share?.Stored.Members ?? []).Select(static member =>
            new DescribedMember(member.Id, null, member.Client.ClientId, member.Client.Host, default, default))],
        rights);

    private ShareGroup UseShareProtocol(GroupEntry entry) =>
        entry.Share ??= new ShareGroup(
            entry.Name, Topics, () => ShareSettings(entry.Name), () => IsShareGroupOrdered(entry.Name), entry.MayMembersGrow);
}
