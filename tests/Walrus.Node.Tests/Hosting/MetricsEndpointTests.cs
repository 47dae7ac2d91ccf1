using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Walrus.Client;
using Walrus.Node.Tests.Access;
using Walrus.ObjectStorage;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Node.Tests.Hosting;

/// <summary>
/// Tests that run while no other does: meters are found by their names in the whole process, so nodes of other tests would speak, too.
/// </summary>
[CollectionDefinition(nameof(OneNodeAtATime), DisableParallelization = true)]
public sealed class OneNodeAtATime;

[Collection(nameof(OneNodeAtATime))]
public sealed partial class MetricsEndpointTests
{
    [Fact]
    public async Task Metrics_AfterSomeRequests_ParseLineByLineAndHaveTheNamedOnes()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        await client.AskAllAsync("PUT logs a", "GET logs", "GET logs", "BAD");
        await client.AskAsync("GET logs"); // What was sent is counted when it has gone, and before the next answer goes.

        (HttpStatusCode status, string body) = await node.HttpGetAsync("/metrics");

        status.ShouldBe(HttpStatusCode.OK);
        HashSet<string> types = [];
        foreach (string line in body.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.StartsWith('#'))
            {
                CommentLine().IsMatch(line).ShouldBeTrue(line);
                if (line.StartsWith("# TYPE ", StringComparison.Ordinal))
                {
                    types.Add(line.Split(' ')[2]).ShouldBeTrue($"described twice: {line}");
                }

                continue;
            }

            Match sample = SampleLine().Match(line);
            sample.Success.ShouldBeTrue(line);
            string value = sample.Groups["value"].Value;
            (value is "+Inf" or "-Inf" or "NaN" || double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out _))
                .ShouldBeTrue(line);
            string name = sample.Groups["name"].Value;
            (types.Contains(name) || types.Contains(HistogramSuffix().Replace(name, string.Empty))).ShouldBeTrue($"no TYPE for {line}");
        }

        foreach (string expected in new[]
        {
            "walrus_storage_appends_total", "walrus_storage_append_bytes_total", "walrus_storage_flush_duration_seconds",
            "walrus_node_connections_active", "walrus_node_connections_opened_total", "walrus_node_requests_total",
            "walrus_node_request_duration_seconds", "walrus_node_received_bytes_total", "walrus_node_sent_bytes_total",
            "walrus_node_disk_free_bytes", "walrus_node_memory_anonymous_bytes", "walrus_node_recovery_cut_bytes",
            "walrus_node_recovery_duration_seconds",
            "walrus_node_ready", "process_start_time_seconds",
        })
        {
            types.ShouldContain(expected);
        }

        body.ShouldContain("walrus_node_requests_total{command=\"PUT\",outcome=\"ok\"}");
        body.ShouldContain("walrus_storage_flush_duration_seconds_bucket{le=\"0.0001\"}");
        body.ShouldContain("walrus_raft_persist_duration_seconds_bucket{le=\"0.1\"}");
    }

    [Fact]
    public async Task Requests_AnsweredTogether_AreEachCountedWhenTheClientHasTheAnswers()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        await client.AskAllAsync(
            "REGISTER counted", "PUT counted a", "PUT counted b", "GET counted", "GET counted", "GET counted", "PUT counted c");

        (_, string body) = await node.HttpGetAsync("/metrics");

        body.ShouldContain("walrus_node_requests_total{command=\"PUT\",outcome=\"ok\"} 3\n");
        body.ShouldContain("walrus_node_requests_total{command=\"GET\",outcome=\"ok\"} 2\n");
        body.ShouldContain("walrus_node_requests_total{command=\"GET\",outcome=\"empty\"} 1\n");
    }

    [Fact]
    public async Task Metrics_OfAFreshNode_HaveEveryNameThatIsDocumented()
    {
        using TempDirectory tier = new();
        await using NodeFixture node = await StartWithTierAsync(tier);

        string body = await ScrapeWithAQueueAsync(node);

        string[] rows =
        [
            .. RepositoryFile.Read("docs/monitoring.md").Split('\n').Where(line => line.StartsWith("| `walrus_", StringComparison.Ordinal))
            .Select(line => line.Split('|')[1]),
        ];
        string[] names = [.. rows.SelectMany(row => DocumentedName().Matches(row)).Select(match => match.Groups["name"].Value)];
        names.Length.ShouldBeGreaterThan(30);
        names.Where(name => !body.Contains($"# TYPE {name}", StringComparison.Ordinal)).ShouldBeEmpty();
        body.ShouldContain("\nwalrus_node_connections_failed_total 0\n");
    }

    [Theory]
    [InlineData("docs/monitoring/alarms.yml")]
    [InlineData("docs/monitoring/dashboard.json")]
    public async Task Metrics_ThatAlarmsAndDashboardName_AreThere(string file)
    {
        using TempDirectory tier = new();
        await using NodeFixture node = await StartWithTierAsync(tier);

        string body = await ScrapeWithAQueueAsync(node);

        string[] names =
        [
            .. MetricName().Matches(RepositoryFile.Read(file))
            .Select(match => HistogramSuffix().Replace(match.Value, string.Empty)).Distinct(),
        ];
        names.Length.ShouldBeGreaterThan(5);
        names.Where(name => !body.Contains($"# TYPE {name} ", StringComparison.Ordinal)).ShouldBeEmpty();
        body.ShouldContain("\nwalrus_group_lag{group=\"billing\",topic=\"logs\"} 1\n");
        body.ShouldContain("\nwalrus_topic_end_offset{topic=\"logs\"} 2\n");
        body.ShouldContain("\nwalrus_cluster_nodes_silent 0\n");
        body.ShouldContain("\nwalrus_node_certificate_expires_seconds +Inf\n");
        body.ShouldContain("\n# TYPE dotnet_thread_pool_thread_count gauge\n");
    }

    /// <summary>The series of a group exist only with that group. Those of its backlog follow within a few seconds.</summary>
    private static async Task<string> ScrapeWithAQueueAsync(NodeFixture node)
    {
        using RawConnection client = await node.ConnectAsync();
        (await client.AskAllAsync("PUT logs a", "PUT logs b", "TAKE logs billing 1")).ShouldNotContain("EMPTY");
        (await client.AskAsync("""CREATE-QUEUE {"topic":"logs","group":"workers"}""")).ShouldBe("{}");
        string body = "";
        await Wait.UntilAsync(async () =>
        {
            (_, body) = await node.HttpGetAsync("/metrics");
            return body.Contains("walrus_queue_open_letters", StringComparison.Ordinal);
        });
        return body;
    }

    /// <summary>The server and the embedded broker always have an object store.</summary>
    private static async Task<NodeFixture> StartWithTierAsync(TempDirectory tier)
    {
        NodeFixture node = await NodeFixture.StartAsync(new() { Tier = new(new FolderObjectStore(tier.Path), Guid.NewGuid) });

        // The schedule metrics have one series for each schedule topic.
        await using WalrusClient client = node.ClientOf(new ClientSecurity());
        await client.CreateTopicAsync("jobs");
        await client.CreateTopicAsync("jobs.later", 1, new SettingsPatch().WithConfig(ScheduleNames.Target, "jobs"));
        await Wait.UntilAsync(async () =>
            await node.HttpGetAsync("/metrics") is (_, var body) && body.Contains("walrus_schedule_pending", StringComparison.Ordinal));
        return node;
    }

    [GeneratedRegex("walrus_[a-z_]+", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex MetricName();

    /// <summary>The names of a row's first cell; <c>walrus_node_recovery_*</c> stands for all that begin so.</summary>
    [GeneratedRegex("`(?<name>walrus_[a-z_]+)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex DocumentedName();

    [GeneratedRegex("^# (HELP|TYPE) [a-zA-Z_:][a-zA-Z0-9_:]* .+$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex CommentLine();

    [GeneratedRegex(
        """^(?<name>[a-zA-Z_:][a-zA-Z0-9_:]*)(\{([a-zA-Z_][a-zA-Z0-9_]*="([^"\\\n]|\\["\\n])*",?)+\})? (?<value>\S+)$""",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex SampleLine();

    [GeneratedRegex("_(bucket|sum|count)$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex HistogramSuffix();
}
