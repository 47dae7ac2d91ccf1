using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Membership;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// A simulated operator. It starts new nodes, retries the production removal command until it succeeds, and stops removed nodes.
/// </summary>
internal sealed class MemberPerformer(ClusterWorld world)
{
    private static readonly TimeSpan CliRemovalPollInterval = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly HashSet<int> _leaving = [];
    private readonly Dictionary<int, int> _asked = [];

    /// <summary>True when no removal is in progress.</summary>
    public bool IsDone => _leaving.Count == 0 && world.Up.Keys.All(world.Nodes.Contains);

    public void Begin(Fault fault)
    {
        if (fault.Kind == FaultKind.Join)
        {
            world.Note($"{fault}");
            world.Nodes.Add(fault.Aim.Number);
            _ = world.StartAsync(fault.Aim.Number);
        }
        else if (world.Resolve(fault.Aim) is var node && world.Nodes.Contains(node) && _leaving.Add(node))
        {
            world.Note($"{fault}: node {node}");
            _ = RemoveAsync(node);
        }
    }

    /// <summary>Returns the member through which a new node joins, or 0 for a founder.</summary>
    public int Asks(int number)
    {
        if (world.Plan.Founders.Contains(number))
        {
            return 0;
        }

        int[] staying = [.. world.Nodes.Where(node => node != number && node <= world.Plan.NodeCount && !_leaving.Contains(node))];
        _asked[number] = staying[world.Loop.Random.Below(staying.Length)];
        return _asked[number];
    }

    /// <summary>
    /// Stops a node that has exited because it was removed, and returns true. Fails the run if a member considers itself removed.
    /// </summary>
    public bool HasLeft(SimNode node)
    {
        if (node.Membership.Dismissed is null && node.Failure is null)
        {
            return false;
        }

        bool isRemoved = world.Oracle.Metadata.Newest.FindNode(node.Life.Node) is { Status: NodeStatus.Removed };
        if (isRemoved)
        {
            world.Crash(node.Number, 0, isPowerCut: false);
        }
        else if (node.Membership.Dismissed is { } reason)
        {
            throw new ClusterViolationException("Dismissed", $"node {node.Life} wrongly considers itself removed: {reason.Message}");
        }

        return isRemoved;
    }

    private async Task RemoveAsync(int number)
    {
        try
        {
            ClusterMetadata before = world.Oracle.Metadata.Newest;
            Request request = new() { Kind = RequestKind.Remove, Node = new NodeId(number) };
            while (!await AskAsync(request))
            {
                await Task.Delay(CliRemovalPollInterval, world.Clock);
            }

            world.Note($"node {number} is removed");
            if (CountNeeded(before, world.Oracle.Metadata.Newest, new NodeId(number)) is > 0 and var left)
            {
                throw new ClusterViolationException(
                    "RemovedIsNotNeeded", $"node {number} was removed, but {left} segments still needed it.");
            }

            _ = world.Nodes.Remove(number);
            _ = _leaving.Remove(number);
            await RestartThoseWhoAskAsync(number);
        }
        catch (Exception violation)
        {
            world.Loop.Fail(violation);
        }
    }

    /// <summary>A removal may give up only a replica that is not the last one, and that no active node could have taken.</summary>
    private static int CountNeeded(ClusterMetadata before, ClusterMetadata after, NodeId removed)
    {
        NodeId[] active = [.. ActiveIn(before).Intersect(ActiveIn(after))];
        IEnumerable<SegmentMetadata> needed =
            from item in after.Partitions()
            from segment in item.Partition.Segments
            where segment.Replicas.Contains(removed)
            let existed = before.FindPartition(item.Id)?.Find(segment.Number) is not null
            where segment.Replicas.Count == 1 || (existed && !active.All(segment.Replicas.Contains))
            select segment;
        return needed.Count();

        static IEnumerable<NodeId> ActiveIn(ClusterMetadata state) =>
            state.Nodes.Values.Where(static node => node.Status == NodeStatus.Alive).Select(static node => node.Id);
    }

    /// <summary>Restarts the nodes that are joining through a removed node, so that they use another member.</summary>
    private async Task RestartThoseWhoAskAsync(int gone)
    {
        foreach (SimNode node in world.Up.Values.Where(node => !node.HasEntered && _asked.GetValueOrDefault(node.Number) == gone).ToArray())
        {
            world.Crash(node.Number, 0, isPowerCut: false);
            await world.StartAsync(node.Number);
        }
    }

    /// <summary>Sends the removal to any node. Returns true if that node confirms it.</summary>
    private async Task<bool> AskAsync(Request request)
    {
        if (world.Any() is not { } node)
        {
            return false;
        }

        bool? isGone = await node.AskAsync(
            async asked =>
            {
                bool HasVote(NodeId node) => asked.Members is { } members && GroupMembers.HasVote(members, node);
                ClusterAdminService admin = new(
                    asked.View,
                    new TopicLookup(asked.View, asked.CatchUpAsync, asked.Clock),
                    new MetadataUpdater(asked.View, asked.Proposer, asked.Clock),
                    new ReplicaCensus(asked.View, asked.Data.ReportAsync, asked.Clock),
                    HasVote,
                    static _ => null,
                    asked.Logs.CreateLogger("admin"));
                return (await admin.RemoveAsync(request.Node, request.IsForced)).Error is null
                    && asked.View.State.FindNode(request.Node) is { Status: NodeStatus.Removed }
                    && !HasVote(request.Node);
            },
            world.Clock,
            Patience);
        return isGone == true;
    }
}
