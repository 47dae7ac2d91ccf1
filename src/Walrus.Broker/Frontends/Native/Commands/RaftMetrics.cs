using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Broker.Node.Membership;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>Encodes the METRICS response, which describes the metadata Raft group.</summary>
internal static class RaftMetrics
{
    /// <summary>Encodes the Raft status. <c>raft_addr</c> is an additional field that clients ignore.</summary>
    public static Reply Describe(RaftStatus status, ClusterMetadata state)
    {
        MemberSet members = status.Members;
        MetricsDocument document = new()
        {
            Id = RaftMember.NodeOf(status.Id).Value,
            State = StateOf(status),
            CurrentLeader = status.Leader.IsNone ? null : RaftMember.NodeOf(status.Leader).Value,
            CurrentTerm = status.Term.Value,
            LastLogIndex = status.Last.Index.Value,
            LastApplied = new LogPositionDocument(status.Applied.Value),
            MembershipConfig = new MembershipConfigDocument(new MembershipDocument(
                [[.. GroupMembers.NodesOf(members.Voters).Order()]],
                GroupMembers.NodesOf(members.Voters.AddRange(members.Learners)).Distinct()
                    .ToDictionary(node => node, _ => new MemberDocument()))),
            Replication = status.IsLeader
                ? GroupMembers.MatchedOf(status).ToDictionary(static pair => pair.Key, static pair => new LogPositionDocument(pair.Value))
                : null,
        };

        JsonNode json = JsonSerializer.SerializeToNode(document, ProtocolJson.Default.MetricsDocument)!;
        JsonNode nodes = json["membership_config"]!["membership"]!["nodes"]!;
        foreach (NodeId member in members.Voters.AddRange(members.Learners))
        {
            if (state.FindNode(RaftMember.NodeOf(member)) is { } node)
            {
                nodes[node.Id.ToString()]!["raft_addr"] = node.PeerAddress.ToString();
            }
        }

        return Reply.Json(json.AsObject(), NodeJson.Default.JsonObject);
    }

    private static string StateOf(RaftStatus status) => status.Role switch
    {
        Role.Leader => "Leader",
        Role.Candidate or Role.PreCandidate => "Candidate",
        _ => status.Members.IsVoter(status.Id) ? "Follower" : "Learner",
    };
}
