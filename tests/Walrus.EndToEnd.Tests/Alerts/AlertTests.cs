using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Alerts;

/// <summary>Runs the manual's scrape job, alert rules and dashboard in a real Prometheus.</summary>
public sealed class AlertTests(ITestOutputHelper output)
{
    /// <summary>The incidents of one round overlap.</summary>
    private static readonly Incident[][] Rounds =
    [
        [
            ApplicationIncidents.StoppedConsumer, ApplicationIncidents.ExpiringBacklog, ApplicationIncidents.DeletedJobs,
            ApplicationIncidents.RejectedJobs, ApplicationIncidents.MissingDeadLetterTopic, ApplicationIncidents.PausedSchedule,
            ApplicationIncidents.AbandonedTransaction, NodeIncidents.ExpiringCa, NodeIncidents.ObjectStoreDown,
        ],
        [NodeIncidents.NodeDown],
        [NodeIncidents.TwoNodesDown],
        [NodeIncidents.OnlyReplicaDown],
        [NodeIncidents.CorruptReplica],
        [ApplicationIncidents.TooManyGrants],
        [NodeIncidents.SlowDisk, NodeIncidents.TooManyConnections],
        [NodeIncidents.FullDisk],
    ];

    [Fact]
    public void Rules_Each_HasAnIncidentOrAPromtoolCase()
    {
        IEnumerable<string> caused = from round in Rounds from incident in round from alert in incident.Alerts select alert.Name;

        AlertRules.Names.ShouldBe(caused.Union(AlertRules.NamesWithPromtoolCase, StringComparer.Ordinal), ignoreOrder: true);
    }

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "alerts")]
    public async Task Rules_InPromtool_AreValidAndPassTheirCases()
    {
        Assert.SkipUnless(File.Exists(Prometheus.Promtool), "promtool is not installed; eng/prometheus installs it");

        await Prometheus.RunPromtoolAsync("check", "rules", RepositoryFile.PathOf(AlertRules.RulesFile));
        await Prometheus.RunPromtoolAsync("test", "rules", RepositoryFile.PathOf(AlertRules.CasesFile));
    }

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "alerts")]
    public async Task Prometheus_BesideACluster_IsSilentInARollingRestartAndReportsEachIncident()
    {
        Assert.SkipUnless(File.Exists(Prometheus.Server), "Prometheus is not installed; eng/prometheus installs it");
        Skip.IfMissing(SlowDisk.Missing);
        using TempMount? volume = TempMount.TryCreate("tmpfs", MonitoredCluster.VolumeSize, out string reason);
        Assert.SkipWhen(volume is null, reason);
        using TempMount? thirdVolume = TempMount.TryCreate("tmpfs", MonitoredCluster.VolumeSize, out reason);
        Assert.SkipWhen(thirdVolume is null, reason);
        using SlowDisk secondDisk = await SlowDisk.CreateAsync();
        await using MonitoredCluster cluster = new(volume, thirdVolume, secondDisk);
        await cluster.StartAsync();
        await using HealthyTraffic traffic = await HealthyTraffic.StartAsync(cluster);

        await RestartEachNodeAsync(cluster, traffic);
        await HandleIncidentsAsync(cluster, traffic);
    }

    /// <summary>This clock is slower than that of the incidents, because a node's start does not get shorter with the rules.</summary>
    private static async Task RestartEachNodeAsync(MonitoredCluster cluster, HealthyTraffic traffic)
    {
        DateTimeOffset start = TimeProvider.System.GetUtcNow();
        await using Prometheus prometheus = await Prometheus.StartAsync(cluster, secondsPerMinute: 20);
        foreach (int node in cluster.Nodes.Running)
        {
            string up = $"up{{instance=\"{cluster.Instances[node - 1]}\"}}";
            (await cluster.Nodes.StopAsync(node)).ShouldBe(0);
            await prometheus.WaitForAsync($"{up} == 0");
            await cluster.Nodes.RestartAsync(node);
            await cluster.Nodes.StrongAsync();
            await prometheus.WaitForAsync($"{up} == 1");
            await traffic.FlowAsync();
        }

        await prometheus.WaitForEndAsync("");
        (await prometheus.FindFiredAsync("", start)).ShouldBeEmpty();
        foreach (string query in AlertRules.PanelQueries)
        {
            await prometheus.WaitForAsync(query);
        }
    }

    private async Task HandleIncidentsAsync(MonitoredCluster cluster, HealthyTraffic traffic)
    {
        DateTimeOffset start = TimeProvider.System.GetUtcNow();
        await using Prometheus prometheus = await Prometheus.StartAsync(cluster, secondsPerMinute: 4);
        OnCall onCall = new(cluster, prometheus, output);
        foreach (Incident[] round in Rounds)
        {
            await Task.WhenAll(round.Select(onCall.HandleAsync));
            await cluster.Nodes.StrongAsync();
            await traffic.FlowAsync();
            await prometheus.WaitForEndAsync("");
            if (round == Rounds[0])
            {
                // Later rounds stop nodes, which can delay any group.
                (await prometheus.FindFiredAsync(HealthyTraffic.Selector, start)).ShouldBeEmpty();
            }
        }
    }
}
