using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Stops a cluster that was founded below the baseline level, and starts it on this release. A minority may stay down, and the others
/// crash at random points of the upgrade. It has its own random stream.
/// </summary>
internal sealed class UpgradePrelude(ClusterWorld world)
{
    private const string Policy = "compact,delete";

    private static readonly TopicName History = new("history");
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly SimRandom _random = new((ulong)world.Plan.Seed * 0xD1B54A32D192ED03);

    /// <summary>A topic that asks for compaction. Level 0 has no such setting.</summary>
    public static CreateTopic? HistoryOf(ClusterPlan plan) => plan.Level == FormatLevel.First ? null : new()
    {
        Name = History,
        Partitions = [ClusterPlan.On(0, plan.NodeCount)],
        Configuration = TopicConfiguration.Default with { Extra = ExtraTopicSettings.None.With(ExtraTopicSettings.CleanupPolicy, Policy)! },
    };

    public async Task RunAsync()
    {
        world.Note($"the cluster of level {world.Plan.Level} is upgraded");
        world.Nodes.ForEach(node => world.Crash(node, dice: 0, isPowerCut: false));
        int[] majority = [.. world.Nodes.OrderBy(_ => _random.Below(int.MaxValue)).Skip(_random.Below((world.Nodes.Count + 1) / 2))];
        await StartAsync(majority);
        for (int crashes = _random.Below(4); crashes > 0; crashes--)
        {
            await CrashAsync(majority);
            await StartAsync(majority);
        }

        await world.UntilAsync(() => majority.All(node => world.Up[node].HasEntered), "a majority to raise the level", Timeout);
        await StartAsync(world.Nodes);
        await world.UntilAsync(() => world.AreAllUp, "the other nodes to follow", Timeout);
        await CheckHistoryAsync();

        // The clients and faults of a seed begin with leaders that run.
        await world.UntilAsync(
            () => world.Oracle.Metadata.Newest.Partitions().All(one => world.Up[(int)one.Partition.Last.Leader.Node.Value].Life
                == one.Partition.Last.Leader),
            "every partition to have a leader again",
            Timeout);
    }

    private async Task StartAsync(IEnumerable<int> nodes)
    {
        foreach (int node in nodes)
        {
            await world.StartAsync(node);
        }
    }

    /// <summary>Crashes some nodes within milliseconds of the next metadata change, which is where the upgrade's commands lie.</summary>
    private async Task CrashAsync(int[] nodes)
    {
        MetadataVersion seen = world.Oracle.Metadata.Newest.Version;
        for (int waited = 0; waited < 3_000 && world.Oracle.Metadata.Newest.Version == seen; waited++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(1), world.Clock);
        }

        await Task.Delay(TimeSpan.FromMilliseconds(_random.Below(15)), world.Clock);
        foreach (int node in nodes.Where(_ => _random.Chance(600)))
        {
            world.Crash(node, _random.Below(int.MaxValue), isPowerCut: _random.Chance(500));
        }
    }

    /// <summary>Checks that the upgrade has started no deletion, and then removes the topic, which no workload knows.</summary>
    private async Task CheckHistoryAsync()
    {
        if (world.Oracle.Metadata.Newest.FindTopic(History) is not { } topic)
        {
            return;
        }

        ExtraTopicSettings extra = topic.Configuration.Extra;
        bool isRight = world.Plan.Level == FormatLevel.One
            ? extra is { IsCompacted: false, KeepsEverything: true }
            : extra.Find(ExtraTopicSettings.CleanupPolicy) == Policy;
        if (!isRight)
        {
            throw new ClusterViolationException("KeptForEver", $"the upgrade from {world.Plan.Level} left {History} with {extra.Text}");
        }

        while (world.Oracle.Metadata.Newest.FindTopic(History) is not null)
        {
            await world.Any()!.AskAsync(node => node.Proposer.ProposeAsync(new DeleteTopic(topic.Id), default), world.Clock, Timeout);
        }
    }
}
