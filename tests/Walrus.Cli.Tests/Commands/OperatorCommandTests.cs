using Walrus.Cli.Cluster;
using Walrus.Cli.Tests.Broker;
using static Walrus.Cli.Tests.Commands.OneShotTests;

namespace Walrus.Cli.Tests.Commands;

/// <summary>The commands of operators, against a scripted broker.</summary>
public sealed class OperatorCommandTests
{
    private const string Cluster = """
        {"cluster_id":"0f3a6f0e-1111-2222-3333-444455556666","answered_by":2,"raft":{"leader":1,"term":4,"voters":[1,2],"learners":[3]},"nodes":[
        {"id":1,"name":"node-1","status":"alive","incarnation":3,"client_address":"10.0.0.1:9091","peer_address":"10.0.0.1:6001","is_live":true,"segments_led":12,"replicas":1040,"lacking":3,"damaged":1,"raft_role":"voter"},
        {"id":2,"name":"[b]","status":"draining","incarnation":1,"client_address":"10.0.0.2:9091","peer_address":"10.0.0.2:6001","is_live":true,"segments_led":0,"replicas":7,"raft_role":"voter"},
        {"id":3,"name":"node-3","status":"joining","incarnation":1,"client_address":"10.0.0.3:9091","peer_address":"10.0.0.3:6001","is_live":false,"segments_led":0,"replicas":0,"raft_role":"learner"},
        {"id":4,"name":"old","status":"removed","incarnation":9,"client_address":"10.0.0.4:9091","peer_address":"10.0.0.4:6001","is_live":false,"segments_led":0,"replicas":0,"raft_role":"none"}],
        "topics":5,"segments":1060,"under_replicated_segments":2,"repair":{"waiting":1,"under_way":2,"done":17,"bytes_copied":1048576}}
        """;

    private const string Idle = """
        {"cluster_id":"c","answered_by":1,"raft":{"leader":null,"term":4,"voters":[],"learners":[]},"nodes":[],"topics":0,"segments":0,"under_replicated_segments":0,"repair":null}
        """;

    private const string Description = """
        {"name":"logs","id":7,"settings":{"replication_factor":3,"acks":"quorum","segment_entries":1000000,"segment_bytes":1073741824,"retention_age":604800000,"retention_bytes":0},
        "own_settings":{"replication_factor":null,"acks":null,"segment_entries":null,"segment_bytes":null,"retention_age":604800000,"retention_bytes":0},
        "partitions":[{"partition":0,"segments":[{"segment":1,"status":"sealed","base":0,"count":1000000,"leader":1,"replicas":[1,2,3],"epoch":1},
        {"segment":2,"status":"open","base":1000000,"count":null,"leader":2,"replicas":[1,2],"epoch":4}]}]}
        """;

    private const string Defaults = """
        {"replication_factor":3,"acks":"quorum","segment_entries":1000000,"segment_bytes":1000,"retention_age":0,"retention_bytes":1024}
        """;

    [Fact]
    public async Task ClusterStatus_WithAllVotersThatTheZonesAllow_DoesNotReportTheLearner()
    {
        var cluster = Cluster.Insert(Cluster.IndexOf('{', StringComparison.Ordinal) + 1, "\"max_voters\":2,");
        await using var broker = new FakeBroker { Answers = request => request == "CLUSTER" ? cluster : null };

        var (_, _, errors) = await Run(broker, "cluster", "status");

        errors.ShouldStartWith("node 1 (node-1) has 1 corrupt replicas");
    }

    [Fact]
    public async Task ClusterStatus_Text_ShowsTheClusterItsNodesAndItsRepair()
    {
        await using var broker = new FakeBroker { Answers = request => request == "CLUSTER" ? Cluster : null };

        const string Faults =
            "node 3 (node-3) cannot vote yet: let it catch up before you stop another node, or run `node remove 3`\n"
            + "node 1 (node-1) has 1 corrupt replicas, which are replaced if an intact replica exists\n"
            + "2 of 1060 segments are under-replicated\n";
        (await Run(broker, "cluster", "status")).ShouldBe((4, """
            cluster 0f3a6f0e-1111-2222-3333-444455556666, as reported by node 2
            raft: leader 1, term 4, voters 1, 2, learners 3
            5 topics, 1,060 segments, under-replicated: 2
            repair: 17 of 20 replicas created, 2 in progress, 1 waiting (1.0 MiB copied)
            node 1: 3 of 1,040 segments are incomplete, 1 corrupt
            NODE  NAME    STATUS    LIVE  RAFT            LEADS  REPLICAS  CLIENTS        PEERS          INCARNATION
            1     node-1  alive     yes   voter (leader)  12     1,040     10.0.0.1:9091  10.0.0.1:6001  3
            2     [b]     draining  yes   voter           0      7         10.0.0.2:9091  10.0.0.2:6001  1
            3     node-3  joining   no    learner         0      0         10.0.0.3:9091  10.0.0.3:6001  1
            removed: 4

            """.ReplaceLineEndings("\n"), Faults));
        (await Run(broker, "cluster", "status", "--output", "json")).ShouldBe((4, Cluster + "\n", Faults));
    }

    [Fact]
    public async Task ClusterStatus_OfANodeThatDoesNotAnswer_NamesItAndEndsWithFour()
    {
        var state = """
            {"cluster_id":"c","answered_by":1,"raft":{"leader":1,"term":4,"voters":[1,2,3],"learners":[]},"nodes":[
            {"id":1,"name":"a","status":"alive","incarnation":3,"client_address":"a:1","peer_address":"a:2","is_live":true,"segments_led":1,"replicas":1,"raft_role":"voter"},
            {"id":2,"name":"b","status":"alive","incarnation":3,"client_address":"b:1","peer_address":"b:2","is_live":false,"segments_led":0,"replicas":0,"raft_role":"voter"},
            {"id":3,"name":"c","status":"alive","incarnation":3,"client_address":"c:1","peer_address":"c:2","is_live":true,"segments_led":0,"replicas":0,"raft_role":"voter"}],
            "topics":5,"segments":60,"under_replicated_segments":0,"repair":null}
            """;
        await using var broker = new FakeBroker { Answers = _ => state };

        var (code, text, error) = await Run(broker, "cluster", "status");
        code.ShouldBe(4);
        error.TrimEnd('\n').Split('\n').ShouldHaveSingleItem().ShouldMention("node 2 (b)", "not respond", "`node remove 2`");
        text.ShouldContain("b     unreachable  no");

        state = state.Replace("\"is_live\":false", "\"is_live\":true", StringComparison.Ordinal);
        (code, _, error) = await Run(broker, "cluster", "status");
        (code, error).ShouldBe((0, string.Empty));
    }

    [Theory]
    [InlineData("disk_hung", "false,\"problem\":\"has a hung disk\"", 4, "node 1 (a) has a hung disk\n")]
    [InlineData("disk_slow", "true,\"problem\":\"has a slow disk\"", 4, "node 1 (a) has a slow disk\n")]
    [InlineData("recovering", "true", 0, "")]
    public async Task ClusterStatus_WithZonesAndBalancing_FailsOnlyForANodeProblem(string condition, string live, int code, string error)
    {
        var state = $$"""
            {"cluster_id":"c","answered_by":1,"raft":{"leader":1,"term":4,"voters":[1],"learners":[]},"nodes":[
            {"id":1,"name":"a","status":"alive","incarnation":3,"client_address":"a:1","peer_address":"a:2","is_live":{{live}},
             "segments_led":1,"replicas":1,"raft_role":"voter","rack":"[east]","condition":"{{condition}}"}],
            "zones":[{"rack":"[east]","nodes":[1],"can_be_lost":false,"reasons":["one","two"]},
                     {"rack":"west","nodes":[],"can_be_lost":true,"reasons":[]}],"misplaced_segments":7,
            "balancing":{"moved_replicas":12,"moved_bytes":1024,"pending_replicas":28,"pending_bytes":2048},
            "topics":5,"segments":60,"under_replicated_segments":0}
            """;
        await using var broker = new FakeBroker { Answers = _ => state };

        var (exit, text, notes) = await Run(broker, "cluster", "status");

        (exit, notes).ShouldBe((code, error));
        text.ShouldMention("12 of 40 replicas", "zone [east] causes an outage: one; two", "zone west can be lost", "zones: 7", condition);
        text.TrimEnd().ShouldEndWith("[east]");
    }

    [Theory]
    [InlineData(2, "joining", "none", 4)]
    [InlineData(2, "alive", "learner", 4)]
    [InlineData(2, "alive", "voter", 0)]
    [InlineData(NodeId.ClusterVotersMax, "alive", "learner", 0)]
    public async Task ClusterStatus_WhileAWipedNodeHasNoVote_ExitsWithFour_ButNotForAWarning(
        int voters, string status, string role, int code)
    {
        static string Node(int id, string status, string role) => $$"""
            {"id":{{id}},"name":"a","status":"{{status}}","incarnation":3,"client_address":"a:1","peer_address":"a:2","is_live":true,
             "segments_led":1,"replicas":1,"raft_role":"{{role}}"}
            """;
        string nodes = string.Join(',', Enumerable.Range(1, voters).Select(id => Node(id, "alive", "voter")).Append(Node(9, status, role)));
        await using var broker = new FakeBroker
        {
            Answers = _ => $$"""
                {"cluster_id":"c","answered_by":1,"raft":{"leader":1,"term":4,"voters":[1,2,9],"learners":[]},"nodes":[{{nodes}}],
                 "topics":5,"segments":60,"under_replicated_segments":0,"warnings":["[peer] port"]}
                """,
        };

        var (exit, text, _) = await Run(broker, "cluster", "status");

        exit.ShouldBe(code);
        text.ShouldContain("warning: [peer] port");
    }

    [Fact]
    public async Task ClusterLevel_AfterAnUpgrade_SaysWhatIsPossibleAndRaisesIt()
    {
        const string Upgraded = """
            {"cluster_id":"c","answered_by":1,"level":0,"raft":{"leader":1,"term":4,"voters":[1],"learners":[]},"nodes":[
            {"id":1,"name":"a","status":"alive","incarnation":3,"client_address":"a:1","peer_address":"a:2","is_live":true,"segments_led":1,"replicas":1,"level":1,"raft_role":"voter"},
            {"id":2,"name":"b","status":"removed","incarnation":3,"client_address":"b:1","peer_address":"b:2","is_live":false,"segments_led":0,"replicas":0,"raft_role":"none"}],
            "topics":5,"segments":60,"under_replicated_segments":0,"repair":null}
            """;
        const string Reminder =
            "level 0, and every node supports format level 1: `walrus-cli cluster level 1` enables the new formats; "
                + "until then you can return to a release of level 0";
        await using var broker = new FakeBroker
        {
            Answers = request => request == "CLUSTER" ? Upgraded : request == "LEVEL 1" ? "OK" : "ERR node 2 does not answer",
        };

        (await Run(broker, "cluster", "level")).Out.ShouldBe(Reminder + "\n");
        (await Run(broker, "cluster", "level", "--output", "json")).Out.ShouldBe("{\"level\":0,\"possible\":1}\n");
        (await Run(broker, "cluster", "status")).Out.ShouldContain(Reminder);
        (await Run(broker, "cluster", "level", "1")).ShouldBe((0, "OK\n", string.Empty));
        (await Run(broker, "cluster", "level", "2")).Out.ShouldBeEmpty();

        broker.Answers = _ => Upgraded.Replace("removed", "alive", StringComparison.Ordinal);
        (await Run(broker, "cluster", "level")).Out.ShouldMention("level 0", "node 2", "unreachable");
    }

    [Fact]
    public async Task ClusterStatus_OfAClusterWithoutALeader_SaysSo()
    {
        await using var broker = new FakeBroker { Answers = _ => Idle };

        var text = (await Run(broker, "cluster", "status")).Out;
        text.ShouldContain("raft: no leader known, term 4, voters none\n");
        text.ShouldNotContain("repair");
        text.ShouldNotContain("removed");
    }

    [Fact]
    public async Task TopicsDescribe_Text_ShowsSettingsAndSegments()
    {
        await using var broker = new FakeBroker { Answers = request => request == "DESCRIBE logs" ? Description : null };

        (await Run(broker, "topics", "describe", "logs")).Out.ShouldBe("""
            topic logs, id 7, 1 partition, 2 segments
            SETTING             VALUE    FROM
            replication_factor  3        default
            acks                quorum   default
            segment_entries     1000000  default
            segment_bytes       1GiB     default
            retention_age       7d       topic
            retention_bytes     none     topic
            partitioner         crc32c   default

            PARTITION  START  END  SIZE  LEADER  REPLICAS
            0          0      ?    ?     2       1, 2

            PARTITION  SEGMENT  STATE   BASE       RECORDS    LEADER  REPLICAS  EPOCH
            0          1        sealed  0          1,000,000  1       1, 2, 3   1
            0          2        open    1,000,000  ?          2       1, 2      4

            """.ReplaceLineEndings("\n"));
        (await Run(broker, "topics", "describe", "logs", "--output", "json")).Out.ShouldBe(Description + "\n");
    }

    [Fact]
    public async Task ClusterDefaults_AreShownAndChanged()
    {
        List<string> requests = [];
        await using var broker = new FakeBroker
        {
            Answers = request =>
            {
                requests.Add(request);
                var acks = requests.TrueForAll(static one => one == "DEFAULTS") ? "quorum" : "leader";
                return request == "DEFAULTS" ? Defaults.Replace("quorum", acks, StringComparison.Ordinal) : "OK";
            },
        };

        (await Run(broker, "cluster", "defaults")).Out.ShouldBe("""
            SETTING             VALUE
            replication_factor  3
            acks                quorum
            segment_entries     1000000
            segment_bytes       1000
            retention_age       none
            retention_bytes     1KiB
            partitioner         crc32

            """.ReplaceLineEndings("\n"));
        (await Run(broker, "cluster", "defaults", "--output", "json")).Out.ShouldBe(Defaults + "\n");
        (await Run(broker, "cluster", "defaults", "acks=leader", "retention-age=36h")).ShouldBe((0, "OK\n", "retention_age: 1.5 days\n"));
        (await Run(broker, "cluster", "defaults", "acks=default", "--output", "json")).Out.ShouldBe("{\"ok\":true}\n");
        requests.Where(static request => request != "DEFAULTS").ShouldBe(
        [
            """DEFAULTS {"acks":"leader","retention_age":129600000,"dry_run":true}""",
            """DEFAULTS {"acks":"leader","retention_age":129600000}""",
            """DEFAULTS {"acks":null}""",
        ]);
    }

    [Fact]
    public async Task TopicsListConfigureTrimAndDelete_AskTheBroker()
    {
        List<string> requests = [];
        await using var broker = new FakeBroker
        {
            Unsupported = ["DESCRIBE"],
            Answers = request =>
            {
                requests.Add(request);
                return request.StartsWith("TOPICS", StringComparison.Ordinal) || request.StartsWith("STATE", StringComparison.Ordinal)
                    ? null
                    : "OK";
            },
        };
        broker.Register("logs");

        (await Run(broker, "topics", "list")).Out.ShouldBe("TOPIC  PARTITIONS\nlogs   1\n");
        (await Run(broker, "topics", "configure", "logs", "replication_factor=2", "segment_bytes=512MiB", "retention_bytes=none"))
            .ShouldBe((0, "OK\n", "retention_bytes: unlimited\nsegment_bytes: 536,870,912 bytes\n"));
        (await Run(broker, "topics", "trim", "logs", "7", "--partition", "2")).ShouldBe((0, "OK\n", string.Empty));
        (await Run(broker, "topics", "trim", "logs", "1")).Error.ShouldContain("nothing was freed");
        (await Run(broker, "topics", "delete", "logs", "--output", "json")).Out.ShouldBe("{\"ok\":true,\"topic\":\"logs\"}\n");
        requests[1..].Where(request => request != "STATE logs").ShouldBe(
        [
            """CONFIGURE logs {"replication_factor":2,"segment_bytes":536870912,"retention_bytes":0}""",
            "TRIM logs 7 2",
            "TRIM logs 1",
            "DELETE logs",
        ]);
    }

    [Fact]
    public async Task NodeDrain_BelowTheReplicationFactor_RepeatsTheBrokersWarning()
    {
        var cluster = Cluster.Insert(1, "\"warnings\":[\"run `node undrain 1`\",\"run `node undrain 12`\"],");
        await using var broker = new FakeBroker { Answers = request => request == "CLUSTER" ? cluster : "OK" };

        var (code, _, errors) = await Run(broker, "node", "drain", "1");

        code.ShouldBe(0);
        errors.TrimEnd('\n').Split('\n').ShouldHaveSingleItem().ShouldMention("warning", "`node undrain 1`");
    }

    [Fact]
    public async Task ClusterStatus_WithALostSegment_CountsItAsTheJsonDoes()
    {
        var cluster = Cluster.Insert(1, "\"unavailable\":{\"segments\":1,\"ranges\":[],\"is_truncated\":false},");
        await using var broker = new FakeBroker { Answers = _ => cluster };

        (await Run(broker, "cluster", "status")).Out.ShouldContain("under-replicated: 2, of which on no running node: 1");
    }

    [Fact]
    public async Task NodeDrainAndUndrain_AskTheBroker()
    {
        List<string> requests = [];
        await using var broker = new FakeBroker
        {
            Unsupported = ["CLUSTER"],
            Answers = request =>
            {
                requests.Add(request);
                return request == "DRAIN 9" ? "ERR unknown node 9" : "OK";
            },
        };

        (await Run(broker, "node", "drain", "3")).ShouldBe((0, "OK\n", string.Empty));
        (await Run(broker, "node", "undrain", "3", "--output", "json")).Out.ShouldBe("{\"ok\":true,\"node\":3}\n");
        var unknown = await Run(broker, "node", "drain", "9");
        (unknown.Code, unknown.Out).ShouldBe((1, string.Empty));
        unknown.Error.ShouldMention("ERR unknown node 9", "`cluster status`");
        requests.ShouldBe(["DRAIN 3", "UNDRAIN 3", "DRAIN 9"]);
    }

    [Fact]
    public async Task NodeRemove_ShowsWhatIsLeftUntilTheNodeIsGone()
    {
        Queue<string> answers = new(["OK draining 12", "OK draining 12", "OK draining 3", "OK removed"]);
        await using var broker = new FakeBroker { Answers = request => request == "REMOVE 3" ? answers.Dequeue() : null };

        (await Run(broker, "node", "remove", "3")).ShouldBe((0, "OK\n", """
            node 3 is draining: 12 of its segments and replicas are left
            node 3 is draining: 3 of its segments and replicas are left

            """.ReplaceLineEndings("\n")));
        answers.ShouldBeEmpty();
    }

    [Fact]
    public async Task NodeRemove_AsksOnceAnInterval()
    {
        var asked = 0;
        await using var broker = new FakeBroker { Unsupported = ["CLUSTER"], Answers = _ => ++asked < 3 ? "OK draining 1" : "OK removed" };
        RecordingClock clock = new();
        using var harness = new CliHarness { Time = clock };

        (await harness.RunAsync("node", "remove", "3", "--addr", broker.Address)).Code.ShouldBe(0);

        clock.Waits.Count(wait => wait == NodeCommand.RemovalPollInterval).ShouldBe(2);
    }

    [Fact]
    public async Task NodeRemove_Forced_SaysSo()
    {
        List<string> requests = [];
        await using var broker = new FakeBroker
        {
            Unsupported = ["CLUSTER"],
            Answers = request =>
            {
                requests.Add(request);
                return "OK removed";
            },
        };

        (await Run(broker, "node", "remove", "3", "--force", "--output", "json")).Out.ShouldBe("{\"ok\":true,\"node\":3}\n");
        requests.ShouldBe(["REMOVE 3 force"]);
    }

    [Theory]
    [InlineData(5, "node 3", "still draining", "`node remove 3`", "`node undrain 3`")]
    [InlineData(0, "node 3", "drained", "not confirmed", "`node remove`")]
    public async Task NodeRemove_Interrupted_SaysWhatBecomesOfTheNode(int left, params string[] terms)
    {
        using var harness = new CliHarness();
        await using var broker = new FakeBroker { Unsupported = ["CLUSTER"] };
        var asked = 0;
        broker.Answers = _ =>
        {
            if (++asked == 2)
            {
                harness.Interrupts.Raise();
            }

            return $"OK draining {left}";
        };
        harness.Time = new ShortPauses();

        var result = await harness.RunAsync("node", "remove", "3", "--addr", broker.Address);

        result.Code.ShouldBe(130);
        result.Error.ShouldMention(terms);
    }
}
