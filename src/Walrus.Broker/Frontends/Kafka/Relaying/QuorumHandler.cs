using Walrus.Broker.Node.Membership;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Consensus.Runtime;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Relaying;

/// <summary>Handles DescribeQuorum. It relays the request to the metadata leader, which alone knows the followers' progress.</summary>
internal sealed class QuorumHandler(KafkaContext context, Func<RaftStatus> raft) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.DescribeQuorum];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        RaftStatus status = raft();
        if (status.IsLeader)
        {
            return new KafkaReply(Describe(status));
        }

        if (!call.IsRelayed && !status.Leader.IsNone)
        {
            using NodeResponse response = await context.Data.KafkaRelay.ForwardAsync(
                RaftMember.NodeOf(status.Leader), new RelayOrigin(call.Client.HostText), call.Frame.ToArray(), ClusterTimeouts.EndWaitMax,
                call.StopWaiting);
            if (response.Status == NodeResponseStatus.Answered)
            {
                return new KafkaReply(new RelayedResponse(response.Payload.ToArray()));
            }
        }

        return new KafkaReply(new DescribeQuorumResponse(KafkaError.RequestTimedOut));
    }

    private DescribeQuorumResponse Describe(RaftStatus status)
    {
        Dictionary<long, long> matched = GroupMembers.MatchedOf(status);
        long now = context.Time.GetUtcNow().ToUnixTimeMilliseconds();
        long[] voters = [.. GroupMembers.NodesOf(status.Members.Voters).Distinct().Order()];
        return new DescribeQuorumResponse(
            KafkaError.None, (int)RaftMember.NodeOf(status.Id).Value, (int)status.Term.Value, status.Committed.Value + 1)
        {
            Voters = [.. voters.Select(ReplicaOf)],
            Observers = [.. matched.Keys.Except(voters).Order().Select(ReplicaOf)],
            Nodes =
            [
                .. voters.Select(voter => context.View.State.FindNode(new NodeId(voter))).OfType<NodeMetadata>()
                    .Select(static node => new KafkaBroker((int)node.Id.Value, node.PeerAddress.Host, node.PeerAddress.Port)),
            ],
        };

        QuorumReplica ReplicaOf(long node) => new(
            (int)node,
            matched.GetValueOrDefault(node) + 1,
            matched.GetValueOrDefault(node) == status.Last.Index.Value && context.View.IsLive(new NodeId(node)) ? now : -1);
    }
}
