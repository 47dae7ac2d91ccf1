using System.Collections.Concurrent;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>
/// Sends Kafka's clients elsewhere before a node that stops closes their connections, as Kafka's controlled shutdown does. Clients that lose a connection ask
/// for leaders at once, so those must have changed by then. And kafkajs looks for another coordinator only when the old one tells it to: without that it gives
/// up its place in the group after some seconds. Thread-safe.
/// </summary>
/// <param name="view">Tells whether there are other nodes.</param>
/// <param name="handOver">Hands what this node leads to other nodes.</param>
/// <param name="time">The clock.</param>
internal sealed class ControlledShutdown(IClusterView view, Func<Task> handOver, TimeProvider time)
{
    /// <summary>How long members are waited for: clients send a heartbeat every 3 s, kafkajs without entries every 5 s.</summary>
    private static readonly TimeSpan MembersWaitMax = TimeSpan.FromSeconds(6);

    /// <summary>Time between two hand-overs meanwhile: each begins new segments, and about one heartbeat comes in it.</summary>
    private static readonly TimeSpan HandOverPause = TimeSpan.FromSeconds(2);

    /// <summary>The open connections; true for one by which a member of a group reaches its coordinator.</summary>
    private readonly ConcurrentDictionary<ClientSession, bool> _connections = new();
    private volatile bool _hasBegun;

    private bool HasOthers => view.State.Nodes.Keys.Any(node => node != view.Own.Node && view.IsLive(node));

    private bool HasMembers => _connections.Values.Contains(true);

    /// <summary>A connection has begun.</summary>
    public void Opened(ClientSession session) => _connections[session] = false;

    /// <summary>A connection has ended.</summary>
    public void Closed(ClientSession session) => _connections.TryRemove(session, out _);

    /// <summary>
    /// What makes a member look for another coordinator; null before the departure, and for other requests. It is said also while this node does coordinate the
    /// group: the others may hand groups back to it, and a member that joined here then would be left behind.
    /// </summary>
    public IKafkaAnswer? FindRefusal(object request) => !_hasBegun ? null : request switch
    {
        JoinGroupRequest join => new JoinGroupAnswer(KafkaError.NotCoordinator) { MemberId = join.MemberId },
        SyncGroupRequest => SyncGroupAnswer.Failed(KafkaError.NotCoordinator),
        HeartbeatRequest => new HeartbeatAnswer(KafkaError.NotCoordinator),
        _ => null,
    };

    /// <summary>Notes by an answer whether its connection is that of a member.</summary>
    public void Answered(ClientSession session, ApiKey key, IKafkaAnswer? answer)
    {
        if (key is ApiKey.SyncGroup or ApiKey.Heartbeat or ApiKey.LeaveGroup)
        {
            _connections[session] = key != ApiKey.LeaveGroup && answer is not (HeartbeatAnswer { Error: KafkaError.NotCoordinator } or SyncGroupAnswer { Error: KafkaError.NotCoordinator });
        }
    }

    /// <summary>
    /// Completes when clients have other nodes to go to. At once without Kafka's clients, and without other nodes. The node serves as usual meanwhile.
    /// </summary>
    public async Task RunAsync()
    {
        _hasBegun = true;
        for (long began = time.GetTimestamp(); !_connections.IsEmpty && HasOthers;)
        {
            // Again and again: as long as this node answers, the others give it its share of segments back.
            await handOver();
            if (!HasMembers || time.GetElapsedTime(began) >= MembersWaitMax)
            {
                return;
            }

            for (long handed = time.GetTimestamp(); HasMembers && time.GetElapsedTime(handed) < HandOverPause;)
            {
                await Task.Delay(Limits.PlacementPause, time, CancellationToken.None);
            }
        }
    }
}
