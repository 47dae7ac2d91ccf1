using System.Collections.Concurrent;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>
/// Redirects Kafka clients before a stopping node closes their connections. Leadership must move first, because disconnected clients
/// refresh their metadata immediately. Group members must receive NOT_COORDINATOR, because kafkajs does not otherwise look for a new
/// coordinator. Thread-safe.
/// </summary>
internal sealed class ControlledShutdown(IClusterView view, Func<Task> handOver, TimeProvider time)
{
    /// <summary>
    /// How long to wait for the next heartbeat of group members. Most clients send one every 3 s, an idle kafkajs every 5 s.
    /// </summary>
    private static readonly TimeSpan MembersWaitMax = TimeSpan.FromSeconds(6);

    /// <summary>The interval between repeated leadership transfers. Each transfer starts new segments.</summary>
    private static readonly TimeSpan HandOverPause = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a redirected member may still use its connection. kafkajs drops NOT_COORDINATOR if its fetchers are restarting for the
    /// leader change, and needs the error again for its next heartbeat.
    /// </summary>
    private static readonly TimeSpan RedirectLinger = TimeSpan.FromSeconds(1);

    /// <summary>The open connections. <c>IsMember</c> is true if a group member uses the connection to reach its coordinator.</summary>
    private readonly ConcurrentDictionary<ClientSession, (bool IsMember, long? RedirectedAt)> _connections = new();
    private volatile bool _hasBegun;

    private bool HasOthers => view.State.Nodes.Keys.Any(node => node != view.Own.Node && view.IsLive(node));

    private bool HasMembers =>
        _connections.Values.Any(use => use.IsMember || (use.RedirectedAt is { } at && time.GetElapsedTime(at) < RedirectLinger));

    public void Opened(ClientSession session) => _connections[session] = default;

    public void Closed(ClientSession session) => _connections.TryRemove(session, out _);

    /// <summary>
    /// During shutdown, returns NOT_COORDINATOR for group membership requests; otherwise null. This applies even if this node is the
    /// coordinator, because leadership can move back to it before it stops.
    /// </summary>
    public IKafkaResponse? FindRejection(object request) => !_hasBegun ? null : request switch
    {
        JoinGroupRequest join => new JoinGroupResponse(KafkaError.NotCoordinator) { MemberId = join.MemberId },
        SyncGroupRequest => SyncGroupResponse.Failed(KafkaError.NotCoordinator),
        HeartbeatRequest => new HeartbeatResponse(KafkaError.NotCoordinator),
        ConsumerGroupHeartbeatRequest { Epoch: >= 0 } or ShareGroupHeartbeatRequest { Epoch: >= 0 } =>
            new ConsumerGroupHeartbeatResponse(KafkaError.NotCoordinator),
        _ => null,
    };

    /// <summary>Called for each response. Records whether a group member currently uses this connection to reach its coordinator.</summary>
    public void Answered(ClientSession session, ApiKey key, IKafkaResponse? response)
    {
        if (key is ApiKey.SyncGroup or ApiKey.Heartbeat or ApiKey.LeaveGroup)
        {
            bool isRedirected = response is HeartbeatResponse { Error: KafkaError.NotCoordinator }
                or SyncGroupResponse { Error: KafkaError.NotCoordinator };
            _connections[session] = isRedirected ? (false, time.GetTimestamp()) : (key != ApiKey.LeaveGroup, null);
        }
    }

    /// <summary>Completes when the clients have been redirected, or immediately if there are no Kafka clients or no other nodes.</summary>
    public async Task RunAsync()
    {
        _hasBegun = true;
        for (long began = time.GetTimestamp(); !_connections.IsEmpty && HasOthers;)
        {
            // Leadership is transferred repeatedly, because another node can assign a segment here before it learns of the stop.
            await handOver();
            if (!HasMembers || time.GetElapsedTime(began) >= MembersWaitMax)
            {
                return;
            }

            for (long handed = time.GetTimestamp(); HasMembers && time.GetElapsedTime(handed) < HandOverPause;)
            {
                await Task.Delay(ClusterTimeouts.PlacementPause, time, CancellationToken.None);
            }
        }
    }
}
