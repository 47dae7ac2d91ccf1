using Walrus.Cluster.Coordinators;
using Walrus.Kafka;
using Walrus.Kafka.Groups;

namespace Walrus.Broker.Frontends.Kafka.Groups;

/// <summary>Handles JoinGroup, SyncGroup, Heartbeat, LeaveGroup, ConsumerGroupHeartbeat and ShareGroupHeartbeat.</summary>
internal sealed class MembersHandler(GroupHost groups) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys =>
    [
        ApiKey.JoinGroup, ApiKey.SyncGroup, ApiKey.Heartbeat, ApiKey.LeaveGroup, ApiKey.ConsumerGroupHeartbeat,
        ApiKey.ShareGroupHeartbeat,
    ];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(await (call.Fields switch
    {
        JoinGroupRequest join => groups.AskAsync(
            join.Group,
            (table, now, effects, asker) =>
            {
                table.Join(join, call.Header.Version, ClientOf(call), asker, now, effects);
                return null;
            },
            error => new JoinGroupResponse(error) { MemberId = join.MemberId },
            call.StopWaiting),
        SyncGroupRequest sync => groups.AskAsync(
            sync.Group,
            (table, now, effects, asker) =>
            {
                table.Sync(sync, asker, now, effects);
                return null;
            },
            SyncGroupResponse.Failed,
            call.StopWaiting),
        HeartbeatRequest heartbeat => groups.AskAsync(
            heartbeat.Group,
            (table, now, _, _) => new HeartbeatResponse(table.Heartbeat(heartbeat, now)),
            static error => new HeartbeatResponse(error),
            call.StopWaiting),
        LeaveGroupRequest leave => groups.AskAsync(
            leave.Group,
            (table, now, effects, _) => table.Leave(leave, now, effects),
            static error => new LeaveGroupResponse(error, []),
            call.StopWaiting),
        ConsumerGroupHeartbeatRequest heartbeat => GroupTable.Validate(heartbeat, call.Header.Version) is { } invalid
            ? Task.FromResult<IKafkaResponse>(invalid)
            : groups.AskAsync(
                heartbeat.Group,
                (table, now, effects, _) => table.Heartbeat(heartbeat, ClientOf(call), call.Principal, now, effects),
                static error => new ConsumerGroupHeartbeatResponse(error),
                call.StopWaiting),
        ShareGroupHeartbeatRequest heartbeat => groups.AskAsync(
            heartbeat.Group,
            (table, now, effects, _) => table.Heartbeat(heartbeat, ClientOf(call), now, effects),
            static error => new ConsumerGroupHeartbeatResponse(error),
            call.StopWaiting),
        _ => throw new InvalidOperationException($"{call.Fields} is not a group membership request."),
    }));

    private static GroupClient ClientOf(KafkaCall call) => new(call.Header.ClientId ?? "", call.Client.HostText);
}
