using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Broker.Configuration;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;
using static Walrus.Node.Options.FlagFactory;

namespace Walrus.Node.Options;

/// <summary>The flags of a node's identity and peers, and the defaults of a new cluster.</summary>
internal sealed class ClusterFlags
{
    public Option<long> NodeId { get; } = Flag(
        "--node-id",
        "N",
        "Node ID, 1 or greater and unique in the cluster. It cannot change after the first start.",
        1L,
        "a whole number from 1",
        TryNodeId);

    public Option<string?> NodeName { get; } = Flag<string?>(
        "--node-name", "NAME", "Display name of this node (default: node-N).", null,
        $"1 to {NodeMetadata.NodeNameCharsMax} printable ASCII characters without spaces", TryNodeName);

    public Option<string?> Rack { get; } = Flag<string?>(
        "--rack", "ZONE", "Zone of this node. Replicas and Raft voters are spread over the zones.", null,
        $"1 to {NodeMetadata.NodeNameCharsMax} printable ASCII characters without spaces", TryNodeName);

    public Option<string> RaftHost { get; } = Host("--raft-host", "Bind address for connections from other nodes.", "127.0.0.1");

    public Option<int> RaftPort { get; } = Port("--raft-port", "Port for connections from other nodes. 0 selects a free port.", 6000);

    public Option<string?> RaftAdvertiseHost { get; } =
        Flag<string?>(
            "--raft-advertise-host",
            "HOST",
            "Host that other nodes use to reach this node (default: --raft-host).",
            null,
            HostRule,
            FlagParsers.TryHost!);

    public Option<PeerAddress?> Join { get; } = Flag<PeerAddress?>(
        "--join",
        "HOST:PORT",
        "Peer address (--raft-port) of an existing node. This node joins its cluster at the first start.",
        null,
        AddressRule,
        TryAddress);

    public Option<PeerAddress[]> InitialPeers { get; } = new("--initial-peer")
    {
        HelpName = "HOST:PORT",
        Description =
            "Peer address of an initial node. Repeat for each, in the same order on all nodes. The first one bootstraps the cluster.",
        CustomParser = ParseAddresses,
    };

    public Option<long> ReplicationFactor { get; } = Number(
        "--replication-factor", "N", "Default replication factor, capped by the number of nodes. Used only when bootstrapping a cluster.",
        TopicConfiguration.ReplicationFactorDefault, 1, Walrus.NodeId.ReplicationFactorMax);

    public Option<AckPolicy> Acks { get; } = Flag(
        "--acks",
        "none|leader|quorum",
        "Default acknowledgement policy of topics. Used only when bootstrapping a cluster.",
        AckPolicy.Quorum,
        "none, leader or quorum",
        TryAcks);

    public Option<TimeSpan> FailureTimeout { get; } = Flag(
        "--failure-timeout",
        "TIME",
        "How long a node may be silent before its partitions fail over. The election and disk timeouts scale with it.",
        ClusterTimeouts.Default.Failure,
        "a whole number with a unit from 1s to 60s, such as 1400ms or 5s",
        TryFailureTimeout);

    public NodeOptions Apply(ParseResult parsed, NodeOptions options) => options with
    {
        NodeId = new NodeId(parsed.GetValue(NodeId)),
        Raft = new ListenAddress(parsed.GetValue(RaftHost)!, parsed.GetValue(RaftPort)),
        RaftAdvertisedHost = parsed.GetValue(RaftAdvertiseHost),
        NodeName = parsed.GetValue(NodeName),
        Rack = parsed.GetValue(Rack),
        Join = parsed.GetValue(Join),
        InitialPeers = [.. parsed.GetValue(InitialPeers) ?? []],
        ReplicationFactor = (int)parsed.GetValue(ReplicationFactor),
        Acks = parsed.GetValue(Acks),
        Timeouts = new ClusterTimeouts(parsed.GetValue(FailureTimeout)),
    };

    private static bool TryNodeId(string text, out long id) =>
        FlagParsers.TryNumber(text, 1, Walrus.NodeId.NodeIdMax, out id);

    private static bool TryNodeName(string text, out string? name)
    {
        name = text;
        return NodeMetadata.IsName(text);
    }

    private static bool TryAcks(string text, out AckPolicy acks)
    {
        acks = text switch { "none" => AckPolicy.None, "leader" => AckPolicy.Leader, _ => AckPolicy.Quorum };
        return text is "none" or "leader" or "quorum";
    }

    private static bool TryFailureTimeout(string text, out TimeSpan timeout) =>
        FlagParsers.TryDuration(text, ClusterTimeouts.FailureMin, ClusterTimeouts.FailureMax, out timeout);

    private static PeerAddress[] ParseAddresses(ArgumentResult result)
    {
        List<PeerAddress> addresses = [];
        foreach (Token token in result.Tokens)
        {
            if (!PeerAddress.TryParse(token.Value, out PeerAddress address))
            {
                result.AddError($"--initial-peer: '{token.Value}' is not {AddressRule}.");
                return [];
            }

            addresses.Add(address);
        }

        return [.. addresses];
    }
}
