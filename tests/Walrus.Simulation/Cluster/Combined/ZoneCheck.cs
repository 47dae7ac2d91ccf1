using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus.Runtime;

namespace Walrus.Simulation.Cluster;

/// <summary>Sets the racks on the running cluster. Replicas and voters must spread, stay where they are, and survive a lost zone.</summary>
internal sealed class ZoneCheck(ClusterWorld world, ZonePlan plan)
{
    private static readonly TimeSpan SpreadTime = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(3);

    private ClusterMetadata Newest => world.Oracle.Metadata.Newest;

    private IEnumerable<NodeMetadata> Members => Newest.Nodes.Values.Where(static node => node.Status != NodeStatus.Removed);

    private NodeId[] Voters =>
        [.. world.Up.Values.FirstOrDefault(static node => node.LeadsGroup)?.Members?.Voters.Select(RaftMember.NodeOf) ?? []];

    private IEnumerable<ZoneLoss> Report => ZoneReport.Of(Newest, Voters, static _ => true).Zones;

    private IEnumerable<int> Survivors => world.Nodes.Where(node => plan.RackOf(node) != plan.Lost);

    public void Start()
    {
        _ = world.WatchAsync(SetRacksAsync());
        _ = world.WatchAsync(LoseZoneUnderLoadAsync());
    }

    public async Task DemandSpreadAsync()
    {
        await world.UntilAsync(() => Members.All(node => node.Rack == plan.RackOf(node.Id.Value)), "the racks to be set", SpreadTime);
        await world.UntilAsync(() => Voters is { Length: > 0 } voters && IsSpread(voters, Members), "the voters to spread", SpreadTime);
        await world.UntilAsync(
            () => Newest.Partitions().Where(item => !Newest.Reassignments.ContainsKey(item.Id))
                .SelectMany(static item => item.Partition.Segments)
                .All(segment => segment.IsSlot || IsSpread(segment.Replicas.Nodes, Members.Where(TakesReplicas))),
            "the replicas to spread over zones",
            SpreadTime);
    }

    /// <summary>Three replicas in three zones must stay writable without any one zone, and must spread again when it returns.</summary>
    public async Task DemandSurvivalAsync(ClusterClients clients)
    {
        int zones = Members.DistinctBy(static node => node.Rack, StringComparer.Ordinal).Count();
        if (plan.Lost is null || world.Plan.ReplicationFactor < 3 || zones < 3)
        {
            return;
        }

        await DemandSpreadAsync();
        if (Members.All(TakesReplicas) && Newest.Reassignments.IsEmpty)
        {
            await world.UntilAsync(() => Report.All(static zone => zone.CanBeLost), "safe zones", SpreadTime);
        }
        else if (Report.Any(zone => zone.Rack == plan.Lost && !zone.CanBeLost))
        {
            world.SkippedChecks.Add("ZoneLoss"); // A full disk or a reassignment has kept the replicas from spreading.
            return;
        }

        IsolateZone();
        await Task.WhenAll(
            from partition in world.Partitions from node in Survivors select clients.AppendUntilTakenAsync(node, partition, RecoveryTime));
        await world.UntilAsync(
            () => Newest.Partitions().All(item => plan.RackOf(item.Partition.Last.Leader.Node.Value) != plan.Lost),
            "all leaders to leave the lost zone",
            RecoveryTime);

        await world.HealAsync();
        await DemandSpreadAsync();
        NodeId[] voters = Voters;
        await Task.Delay(QuietTime, world.Clock);
        await world.UntilAsync(() => Voters.SequenceEqual(voters), "the voters to stay the same", QuietTime);
    }

    /// <summary>A node whose disk was full gets no replicas for <see cref="FullDisks.DiskRest"/>, which outlasts the seed.</summary>
    private bool TakesReplicas(NodeMetadata member) => !world.Up.Values.Any(node => node.View.IsFull(member.Id));

    /// <summary>No zone with an unused node may have two members fewer than another zone. Independent of the product's rule.</summary>
    private bool IsSpread(IReadOnlyCollection<NodeId> set, IEnumerable<NodeMetadata> targets)
    {
        Dictionary<string, int> counts =
            set.CountBy(node => plan.RackOf(node.Value), StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal);
        int largest = counts.Values.DefaultIfEmpty().Max();
        return targets.All(node => set.Contains(node.Id) || counts.GetValueOrDefault(plan.RackOf(node.Id.Value)) + 1 >= largest);
    }

    /// <summary>Runs until the seed ends, because nodes can join at any time.</summary>
    private async Task SetRacksAsync()
    {
        long began = world.Clock.GetTimestamp();
        while (true)
        {
            bool isDue = world.Clock.GetElapsedTime(began) >= plan.SetAt;
            foreach (NodeMetadata member in Members)
            {
                string? rack = isDue ? plan.RackOf(member.Id.Value) : plan.AreChanged ? plan.RackOf(member.Id.Value + 1) : null;
                if (member.Rack != rack && world.Any() is { } node)
                {
                    SetRack command = new(member.CurrentIncarnation, rack);
                    await node.AskAsync(
                        asked => asked.Proposer.ProposeAsync(command, CancellationToken.None), world.Clock, TimeSpan.FromSeconds(1));
                }
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), world.Clock);
        }
    }

    private async Task LoseZoneUnderLoadAsync()
    {
        await Task.Delay(plan.LostAt, world.Clock);
        IsolateZone();
    }

    /// <summary>The zone's nodes keep running and still reach each other.</summary>
    private void IsolateZone()
    {
        foreach (int lost in world.Nodes.Except(Survivors))
        {
            world.Note($"node {lost} is lost with zone {plan.Lost}");
            foreach (int other in Survivors)
            {
                world.Network.Block(lost, other);
                world.Network.Block(other, lost);
            }
        }
    }
}
