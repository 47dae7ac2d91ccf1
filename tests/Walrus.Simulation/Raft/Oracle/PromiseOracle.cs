using Walrus.Consensus;

namespace Walrus.Simulation.Raft;

/// <summary>
/// A member ID belongs to one disk (decision 0005, point 6). A node votes and acknowledges only with its original disk, and takes no part
/// in elections after losing it. A learner or a node without a vote may still receive entries.
/// </summary>
internal sealed class PromiseOracle
{
    private readonly Dictionary<NodeId, SimDisk> _disks = [];
    private readonly HashSet<NodeId> _lost = [];

    public void Started(NodeHost host) => _disks.TryAdd(host.Id, host.Disk);

    /// <summary>Records that <paramref name="node"/> has lost its durable state.</summary>
    public void Lost(NodeId node) => _lost.Add(node);

    public void Sending(NodeHost host, Message message)
    {
        bool isVote = message is VoteRequest or VoteReply { IsGranted: true };
        if (isVote && _lost.Contains(host.Id))
        {
            throw new SafetyViolationException(
                "Lost promises", $"node {host.Id}, which lost its durable state, takes part in elections: {SimTrace.Text(message)}");
        }

        bool isPromise = isVote || message is AppendReply { IsRejected: false } or HeartbeatReply { Round: > 0 };
        if (isPromise && _disks[host.Id] != host.Disk)
        {
            throw new SafetyViolationException(
                "Lost promises", $"node {host.Id} votes or acknowledges with a different disk: {SimTrace.Text(message)}");
        }
    }
}
