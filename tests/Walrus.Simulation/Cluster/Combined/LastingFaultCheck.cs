using System.Text.Json.Nodes;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>Under a fault that never heals, whatever has a healthy majority must make progress, and leaders must settle.</summary>
internal sealed class LastingFaultCheck(ClusterWorld world, LastingFault fault)
{
    private const string Probe = "probe";

    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(25);

    /// <summary>Shorter than one flush of a slow disk.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(1);

    private ClusterMetadata Newest => world.Oracle.Metadata.Newest;

    public static string ProgressRule(LastingFaultKind kind) => $"ProgressWith{kind}";

    public static string SettlingRule(LastingFaultKind kind) => $"LeadersSettleWith{kind}";

    public async Task RunAsync()
    {
        world.Oracle.Entries.Sending(Probe); // A consumer's last Fetch may still be waiting.
        int sick = fault.Start(world);
        if (!HasMajority([.. world.Nodes], sick))
        {
            return;
        }

        if (fault.Kind == LastingFaultKind.AllDisksSlow)
        {
            await DemandEqualTreatmentAsync();
            return;
        }

        await (fault.Kind == LastingFaultKind.HungStore ? world.Bucket!.SetTieringAsync(isEnabled: true, QuietTime) : Task.CompletedTask);
        (PartitionId Id, bool IsGroupLog)[] partitions =
        [
            .. from item in Newest.Partitions()
               where item.Id.Number.Value == 0 && (!item.Topic.IsInternal || item.Topic.Name == GroupTopic.Name)
                   && HasMajority(item.Id, sick)
               select (item.Id, item.Topic.IsInternal),
        ];
        PartitionId[] stalled = await FindStalledAsync(partitions, sick);
        await (fault.Kind == LastingFaultKind.SlowDisk ? WaitForSuccessorWithSpaceAsync(sick) : Task.CompletedTask);
        await Task.Delay(RecoveryTime / 2, world.Clock);

        // Until the fault is detected, a rollover can give the faulty node a segment's only replica, or one of two.
        partitions = [.. partitions.Where(partition => HasMajority(partition.Id, sick))];
        DemandNone([.. stalled.Where(partition => HasMajority(partition, sick))]);
        await DemandSettledAsync(sick);
        if (partitions.Any(partition => Newest.FindPartition(partition.Id)!.Last.Leader.Node.Value == sick)
            || !world.Up.Values.Any(node => node.LeadsGroup && node.Number != sick))
        {
            throw new ClusterViolationException(SettlingRule(fault.Kind), $"Node {sick} still leads. {world.Describe()}");
        }

        DemandNone(await FindStalledAsync(partitions, sick));

        void DemandNone(PartitionId[] found)
        {
            if (found is [var first, ..])
            {
                throw new ClusterViolationException(
                    ProgressRule(fault.Kind), $"{first} accepted no write without node {sick}. {world.Describe()}");
            }
        }
    }

    private static bool HasMajority(int[] nodes, int sick) => 2 * nodes.Count(node => node != sick) > nodes.Length;

    private static async ValueTask<bool> CommitOffsetAsync(SimNode node)
    {
        JsonObject commit = new()
        {
            ["group"] = KafkaPlan.AbandonedGroup,
            ["generation"] = -1,
            ["topics"] = KafkaMessages.Topics(ClusterPlan.PlainTopics[0], new JsonObject { ["offset"] = 0 }),
        };
        return (await new SimKafkaConnection(node, null).HandleAsync(new(ApiKey.OffsetCommit, 8, commit))).Error() == KafkaError.None;
    }

    /// <summary>With equally slow disks, no node may count as faulty, and Raft must still be able to elect a leader.</summary>
    private async Task DemandEqualTreatmentAsync()
    {
        for (long began = world.Clock.GetTimestamp(); world.Clock.GetElapsedTime(began) < RecoveryTime;)
        {
            if (world.Up.Values.FirstOrDefault(static node => node.View.Health.HasDiskFault(node.Life.Node)) is { } blamed)
            {
                throw new ClusterViolationException(SettlingRule(fault.Kind), $"Node {blamed.Number} counts as slower than the others.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(250), world.Clock);
        }

        if (world.Nodes.Count >= 3 && world.Up.Values.FirstOrDefault(static node => node.LeadsGroup) is { } leader)
        {
            leader.IsPaused = true;
        }

        await world.UntilAsync(
            () => world.Up.Values.Any(static node => node is { LeadsGroup: true, IsPaused: false }),
            "an election with slow disks",
            TimeSpan.FromMinutes(5));
    }

    /// <summary>A disk counts as full for a while after it has space again, and a slow node leads in preference to a full one.</summary>
    private Task WaitForSuccessorWithSpaceAsync(int sick)
    {
        SimNode[] healthy = [.. world.Up.Values.Where(node => node.Number != sick)];
        return world.UntilAsync(
            () => healthy.Any(node => !healthy.Any(peer => peer.View.IsFull(node.Life.Node))),
            "a healthy node with disk space",
            FullDisks.DiskRest + RecoveryTime);
    }

    private bool HasMajority(PartitionId partition, int sick) => Newest.FindPartition(partition)!.Segments
        .Where(static segment => segment is { IsRemote: false, IsSlot: false })
        .All(segment => HasMajority([.. segment.Replicas.Nodes.Select(static node => (int)node.Value)], sick));

    private async Task<PartitionId[]> FindStalledAsync((PartitionId Id, bool IsGroupLog)[] partitions, int sick)
    {
        bool[] written = await Task.WhenAll(partitions.Select(partition => TryWriteAsync(partition.Id, partition.IsGroupLog, sick)));
        return [.. partitions.Where((_, index) => !written[index]).Select(static partition => partition.Id)];
    }

    /// <summary>Whether a write succeeds through one of the healthy nodes.</summary>
    private async Task<bool> TryWriteAsync(PartitionId partition, bool isGroupLog, int sick)
    {
        for (long began = world.Clock.GetTimestamp(); world.Clock.GetElapsedTime(began) < RecoveryTime;)
        {
            SimNode node = world.Loop.Random.Pick([.. world.Up.Values.Where(up => up.Number != sick)]);
            if (await node.AskAsync<bool>(isGroupLog ? CommitOffsetAsync : AppendAsync, world.Clock, RequestTimeout) == true)
            {
                return true;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), world.Clock);
        }

        return false;

        async ValueTask<bool> AppendAsync(SimNode node) =>
            (await ClusterClients.Put(node, partition, Probe)).Outcome == RoutingOutcome.Acknowledged;
    }

    /// <summary>After the failover and without writes, a leader may move once more, but not twice.</summary>
    private async Task DemandSettledAsync(int sick)
    {
        Dictionary<PartitionId, List<NodeId>> leaders = [];
        for (long began = world.Clock.GetTimestamp(); world.Clock.GetElapsedTime(began) < QuietTime;)
        {
            foreach ((PartitionId id, _, PartitionMetadata partition) in Newest.Partitions())
            {
                NodeId leader = partition.Last.Leader.Node;
                if (leader.Value == sick && !leaders.ContainsKey(id))
                {
                    continue; // A slow node transfers the leadership of unreplicated partitions late. A move back still counts.
                }

                if (!leaders.TryAdd(id, [leader]) && leaders[id][^1] != leader)
                {
                    leaders[id].Add(leader);
                }

                if (leaders[id].Count > 2)
                {
                    throw new ClusterViolationException(SettlingRule(fault.Kind), $"{id} had the leaders {string.Join(' ', leaders[id])}.");
                }
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), world.Clock);
        }
    }
}
