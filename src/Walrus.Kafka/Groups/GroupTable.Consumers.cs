using Walrus.Kafka.Coordination;
using Walrus.Kafka.Patterns;
using static Walrus.Kafka.ConsumerGroupHeartbeatRequest;

namespace Walrus.Kafka.Groups;

/// <content>The handlers of KIP-848 requests, and the migration of groups between the classic and the KIP-848 protocol.</content>
public sealed partial class GroupTable
{
    /// <summary>The error message for a request that exceeds the groups' memory budget.</summary>
    public const string FullMessage = "the node's memory for groups is full: delete unused groups, or raise --state-memory-bytes";

    /// <summary>Makes the checks that need no group state. Returns the error response, or null if the request is valid.</summary>
    public static ConsumerGroupHeartbeatResponse? Validate(ConsumerGroupHeartbeatRequest request, short version)
    {
        string? problem = request switch
        {
            { Group: "" } => "the group ID is empty",
            { MemberId: "" } when version >= 1 || request.Epoch != JoinEpoch => "the member ID is empty",
            { InstanceId: "" } => "the instance ID is empty",
            { Epoch: < AwayEpoch } or { Epoch: AwayEpoch, InstanceId: null } => "the member epoch is invalid",
            { Epoch: JoinEpoch } and ({ RebalanceTimeout: null } or { Owned: null or { Count: > 0 } } or { Topics: null, Pattern: null }) =>
                "a joining member must send a rebalance timeout, a subscription and an empty list of owned partitions",
            _ => null,
        };
        return problem is not null ? new(KafkaError.InvalidRequest, problem)
            : request.Assignor is not (null or Assignors.Uniform or Assignors.Range)
                ? new(KafkaError.UnsupportedAssignor,
                    $"unknown assignor: set group.remote.assignor to {Assignors.Uniform} or {Assignors.Range}")
            : request.Pattern is { Length: > 0 } pattern && KafkaRegex.TryCompile(pattern, out problem) is null
                ? new(KafkaError.InvalidRegularExpression, $"invalid subscription pattern: {problem}")
            : null;
    }

    /// <summary>Handles a ConsumerGroupHeartbeat that has passed <see cref="Validate"/>.</summary>
    public ConsumerGroupHeartbeatResponse Heartbeat(
        ConsumerGroupHeartbeatRequest request, GroupClient client, GroupPrincipal? principal, TimeSpan now, CoordinatorEffects effects)
    {
        if (IsShareGroup(request.Group))
        {
            return new(KafkaError.GroupIdNotFound, $"group {request.Group} is a share group: use another group ID");
        }

        GroupEntry? entry = _groups.GetValueOrDefault(request.Group);
        if (entry?.Consumer is null)
        {
            if (request.Epoch != JoinEpoch)
            {
                return entry is null
                    ? new(KafkaError.GroupIdNotFound, $"group {request.Group} does not exist")
                    : new(KafkaError.UnknownMemberId);
            }

            if (!HasRoomFor(request.Group))
            {
                return new(KafkaError.GroupMaxSizeReached, FullMessage);
            }

            entry = FindOrAdd(request.Group, now);
            if (ConsumerGroup.Convert(entry.Name, entry.Group, Topics()) is not { } converted)
            {
                return new(
                    KafkaError.GroupIdNotFound,
                    $"group {entry.Name} cannot be converted to the consumer protocol, because it has classic members with a custom "
                        + $"assignor or very large subscriptions: stop them first");
            }

            entry.Group.Abandon(effects);
            Store(converted, now, effects);
        }

        ConsumerGroupHeartbeatResponse response = entry.Consumer!.Heartbeat(request, client, principal, now, effects);
        DowngradeIfDue(entry, now, effects);
        Touch(entry, now);
        return response;
    }

    /// <summary>
    /// Handles ConsumerGroupDescribe. A classic or unknown group gets GROUP_ID_NOT_FOUND, after which tools fall back to DescribeGroups.
    /// </summary>
    public DescribedConsumerGroup DescribeConsumers(string group, TimeSpan now) =>
        _groups.GetValueOrDefault(group)?.Consumer?.Describe(now) ?? new DescribedConsumerGroup(KafkaError.GroupIdNotFound, group);

    /// <summary>Validates the member named in an OffsetFetch. Always succeeds unless the group uses the KIP-848 protocol.</summary>
    public KafkaError CheckFetch(string group, MemberReference? member) =>
        member is { } named ? _groups.GetValueOrDefault(group)?.Consumer?.CheckFetch(named) ?? KafkaError.None : KafkaError.None;

    /// <summary>Returns a group's configs.</summary>
    public GroupSettings SettingsOf(string group) => _groups.GetValueOrDefault(group)?.Settings ?? default;

    /// <summary>Stores a group's configs, and creates the group if needed. Returns false if there are too many groups.</summary>
    public bool TryConfigure(string group, GroupSettings settings, TimeSpan now, CoordinatorEffects effects, bool isRestore = false)
    {
        bool hasRoom = isRestore || settings == SettingsOf(group) || HasRoomFor(group);
        if (hasRoom && settings != SettingsOf(group))
        {
            Store(new GroupConfigured(group, settings), now, effects);
        }

        return hasRoom;
    }

    private void Store(GroupRecord record, TimeSpan now, CoordinatorEffects effects)
    {
        Apply(record, now);
        effects.Records.Add(record is GroupStored stored ? stored.Within(KafkaLimits.GroupRecordBytesMax) : record);
    }

    private ConsumerGroup UseConsumerProtocol(GroupEntry entry)
    {
        if (entry.Consumer is null)
        {
            entry.Group = new ClassicGroup(entry.Name, firstDelay, newId, entry.MayMembersGrow);
            entry.Consumer =
                new ConsumerGroup(entry.Name, Topics, newId, HeartbeatInterval, entry.MayMembersGrow) { Settings = entry.Settings };
        }

        return entry.Consumer;
    }

    /// <summary>
    /// Converts a KIP-848 group to a classic group once only classic members remain. The members' own assignor then assigns the partitions.
    /// </summary>
    private void DowngradeIfDue(GroupEntry entry, TimeSpan now, CoordinatorEffects effects)
    {
        if (entry.Consumer?.ToClassic() is { } classic)
        {
            Store(classic, now, effects);
            entry.Group.BeginRebalance(now, effects);
        }
    }
}
