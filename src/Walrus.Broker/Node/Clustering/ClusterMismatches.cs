using System.Collections.Concurrent;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Detects, on both sides, a member that lost its data directory and created a second cluster. It only reports, because the clusters share
/// no secret: anyone who reaches the peer port could forge the evidence. Thread-safe.
/// </summary>
internal sealed class ClusterMismatches(NodeId own, PeerAddress address, TimeProvider time) : IPeerObserver
{
    public const string Condition = "cluster_mismatch";

    /// <summary>Several reconnect intervals of the other cluster.</summary>
    private static readonly TimeSpan CallLifetime = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<NodeId, bool> _foreign = [];
    private volatile Call? _lastCall;

    public void Connected(PeerIdentity peer, PeerLane lane) => _foreign.TryRemove(peer.Node, out _);

    public void Rejected(NodeId peer, PeerLane lane, HandshakeError rejection, bool isOurs, string text)
    {
        if (lane == PeerLane.Urgent)
        {
            _ = rejection == HandshakeError.WrongCluster ? _foreign.TryAdd(peer, true) : _foreign.TryRemove(peer, out _);
        }
    }

    public void ExpectedByOtherCluster(PeerIdentity caller) => _lastCall = new Call(caller, time.GetTimestamp());

    /// <summary>Returns the cause and the fix, as a phrase that follows the node's name, or null.</summary>
    public string? ProblemOf(NodeId node)
    {
        if (node == own && _lastCall is var (caller, at) && time.GetElapsedTime(at) < CallLifetime)
        {
            return $"is expected in another cluster ({caller.Cluster}) by node {caller.Node} at {caller.Advertised}. "
                + $"{Fix(node, caller.Advertised)}. Otherwise that cluster has an outdated address: keep this node's data";
        }

        return _foreign.ContainsKey(node)
            ? $"responds as a member of another cluster. {Fix(node, address)}. Otherwise another broker has taken its address"
            : null;
    }

    private static string Fix(NodeId node, PeerAddress member) =>
        $"If node {node} lost its data directory, it has created a second cluster: export the records that it has accepted since, "
            + $"then start it with an empty directory and `--join {member}`";

    private sealed record Call(PeerIdentity Caller, long At);
}
