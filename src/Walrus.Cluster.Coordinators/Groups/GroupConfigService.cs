using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Peers;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Cluster.Coordinators;

/// <summary>A request to change a group's configs. If <c>Changes</c> is empty, the request only reads them.</summary>
internal sealed record GroupConfigRequest(
    string Group, IReadOnlyList<ConfigChange> Changes, bool ReplacesAll = false, bool ValidateOnly = false, bool IsRestore = false)
{
    public static GroupConfigRequest Read(ref KafkaReader from) => new(
        from.Text(),
        from.Values(static (ref KafkaReader at) => new ConfigChange(at.Text(), (ConfigOperation)at.Int8(), at.NullableText())),
        from.Bool(),
        from.Bool(),
        from.Remaining > 0 && from.Bool());

    public ReadOnlyMemory<byte> Encode()
    {
        ArrayBufferWriter<byte> bytes = new();
        KafkaWriter to = new(bytes, version: 0, isFlexible: true);
        to.Text(Group);
        to.Values(Changes, static (at, change) =>
        {
            at.Text(change.Name);
            at.Int8((sbyte)change.Operation);
            at.Text(change.Value);
        });
        to.Bool(ReplacesAll);
        to.Bool(ValidateOnly);
        to.Bool(IsRestore);
        return bytes.WrittenMemory;
    }
}

internal sealed record GroupConfigResult(KafkaError Error, string? Reason = null, GroupSettings Settings = default) : IKafkaResponse
{
    public static GroupConfigResult Read(ref KafkaReader from) =>
        new((KafkaError)from.Int16(), from.NullableText(), new(from.Int32(), from.Int32()));

    public void Write(KafkaWriter to)
    {
        to.Error(Error);
        to.Text(Reason);
        to.Int32(Settings.SessionTimeoutMs);
        to.Int32(Settings.HeartbeatIntervalMs);
    }
}

/// <summary>Forwards group config requests to the group's coordinator, because admin clients send them to any node.</summary>
internal sealed class GroupConfigService(
    IClusterView view, INodeRpcClient calls, CoordinatorHost<GroupTable, GroupCoordinator> groups, TimeProvider time) : IPeerRequestHandler
{
    private static readonly MessageKind Kind = new(7);

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Groups, Kind, this);

    /// <summary>Retries while the coordinator changes, and then returns REQUEST_TIMED_OUT.</summary>
    public async Task<GroupConfigResult> SendAsync(GroupConfigRequest request)
    {
        PeerCall<GroupConfigResult> call = new(calls, Kind, () => ExecuteAsync(request), request.Encode, GroupConfigResult.Read);
        for (long began = time.GetTimestamp(); time.GetElapsedTime(began) < ClusterTimeouts.RouteWaitMax;)
        {
            if (groups.LeaderOf(request.Group) is { } leader
                && (await CoordinatorRouter.SendAsync(view, leader.Node, call, ClusterTimeouts.RouteWaitMax)).Response
                    is { Error: not (KafkaError.NotCoordinator or KafkaError.CoordinatorLoading) } result)
            {
                return result;
            }

            await Task.Delay(ClusterTimeouts.PlacementPause, time, CancellationToken.None);
        }

        return new GroupConfigResult(KafkaError.RequestTimedOut);
    }

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        KafkaReader from = new(request.Payload, version: 0, isFlexible: true);
        GroupConfigRequest decoded = GroupConfigRequest.Read(ref from);
        if (from.IsBroken)
        {
            return PeerReply.Reject(CoordinatorRelay.NotReady, "The group config request is malformed.");
        }

        ArrayBufferWriter<byte> response = new();
        (await ExecuteAsync(decoded)).Write(new KafkaWriter(response, version: 0, isFlexible: true));
        return PeerReply.Answer(new PeerPayload(response.WrittenMemory));
    }

    private async Task<GroupConfigResult> ExecuteAsync(GroupConfigRequest request) =>
        await groups.ConfirmAsync([request.Group], CancellationToken.None) is var error and not KafkaError.None
            ? new GroupConfigResult(error)
            : (GroupConfigResult)await groups.AskAsync(
                request.Group,
                (table, now, effects, _) =>
                {
                    (GroupSettings next, string? problem) =
                        (request.ReplacesAll ? default : table.SettingsOf(request.Group)).With(request.Changes);
                    return problem is not null ? new GroupConfigResult(KafkaError.InvalidConfig, problem)
                        : request.ValidateOnly || table.TryConfigure(request.Group, next, now, effects, request.IsRestore)
                            ? new(KafkaError.None, null, next)
                        : new(KafkaError.PolicyViolation, GroupTable.FullMessage);
                },
                static rejection => new GroupConfigResult(rejection),
                CancellationToken.None);
}
