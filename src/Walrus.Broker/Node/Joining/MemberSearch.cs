using Walrus.Broker.Configuration;
using Walrus.Peers;

namespace Walrus.Broker.Node.Joining;

/// <summary>
/// Rediscovers peer addresses through the seed members while there is no Raft leader. This reconnects a cluster whose nodes all changed
/// address at once.
/// </summary>
internal sealed class MemberSearch(
    JoinClient client, (ClusterId Cluster, NodeId Node) own, PeerNetwork network, Func<bool> hasLeader, TimeProvider time)
{
    /// <summary>Runs until a leader is known or the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!hasLeader())
        {
            FoundMembers found = await AskAsync(cancellationToken);
            foreach (FoundMember member in found.Asked)
            {
                Dial(member);
            }

            // Second-hand addresses may be stale, so use them only for nodes that are not connected.
            foreach (FoundMember member in found.Others)
            {
                if (network.Find(member.Node) is not { } link || !link.IsConnected(PeerLane.Urgent))
                {
                    Dial(member);
                }
            }

            await Task.Delay(JoinClient.JoinPause, time, cancellationToken);
        }
    }

    private void Dial(FoundMember member)
    {
        if (member.Node != own.Node)
        {
            _ = network.SetPeer(member.Node, member.Address);
        }
    }

    private async Task<FoundMembers> AskAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await client.FindAsync(own.Cluster, "", cancellationToken);
        }
        catch (NodeStartException)
        {
            return FoundMembers.None; // The seed address now belongs to another cluster.
        }
    }
}
