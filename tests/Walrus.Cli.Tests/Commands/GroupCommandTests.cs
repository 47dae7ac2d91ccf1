using Walrus.Cli.Tests.Broker;
using static Walrus.Cli.Tests.Commands.OneShotTests;

namespace Walrus.Cli.Tests.Commands;

/// <summary>Consumer groups on the command line and in the shell, against a scripted broker.</summary>
public sealed class GroupCommandTests
{
    private const string Billing = """
        {"topic":"logs","group":"billing","partitions":[{"partition":0,"position":1200,"end":1500,"lag":298,"in_flight":10,"done_above":2},{"partition":1,"position":7,"end":7,"lag":0,"in_flight":0,"done_above":0}]}
        """;

    [Fact]
    public async Task Consume_InAGroup_AcknowledgesEachBatchWithOneRequest()
    {
        List<string> asked = [];
        await using var broker = new FakeBroker
        {
            Unsupported = ["DESCRIBE-GROUP", "STATE"],
            Answers = request => Remember(asked, request) switch
            {
                1 => "OK 2\n0 1 1 r1 3\nn-1\n0 2 1 r2 3\nn-2\n",
                2 => "OK 2",
                _ => "EMPTY",
            },
        };

        (await Run(broker, "consume", "logs", "--group", "billing")).ShouldBe((0, "n-1\nn-2\n", string.Empty));
        asked.ShouldBe(["RECEIVE logs billing 30000 250 0", "ACK logs billing r1 r2", "RECEIVE logs billing 30000 250 0"]);
    }

    [Fact]
    public async Task Consume_WithAck_AcknowledgesWhatIsWrittenAndSaysWhatWasLate()
    {
        List<string> asked = [];
        await using var broker = new FakeBroker
        {
            Unsupported = ["DESCRIBE-GROUP"],
            Answers = request =>
            {
                Remember(asked, request);
                return request.StartsWith("RECEIVE", StringComparison.Ordinal) ? "OK 2\n0 5 1 0.5.1.9 1\na\n1 6 2 1.6.1.9 1\nb\n"
                    : "OK 1 1.6.1.9";
            },
        };

        var (code, output, error) = await Run(broker, "consume", "logs", "-g", "billing", "--ack", "--visibility", "2m", "--count", "2");
        code.ShouldBe(0, error);
        output.ShouldBe("a\nb\n");
        error.ShouldMention("offset 6", "partition 1", "redelivered");
        asked.ShouldBe(["RECEIVE logs billing 120000 2 0", "ACK logs billing 0.5.1.9 1.6.1.9"]);
    }

    [Fact]
    public async Task Consume_WhoseAckHasAnUnknownOutcome_RetriesItAtTheNextAddress()
    {
        List<string> requests = [];
        await using var cutOff = new FakeBroker
        {
            Unsupported = ["DESCRIBE-GROUP"],
            Answers = static request => request.StartsWith("RECEIVE", StringComparison.Ordinal)
                ? "OK 1\n0 5 1 0.5.1.9 1\na\n"
                : "ERR outcome unknown: the request did not finish in time",
        };
        await using var healthy = new FakeBroker { Answers = request => $"OK {Remember(requests, request)}" };
        using var harness = new CliHarness { Time = new ShortPauses() };

        var result = await harness.RunAsync(
            "consume", "logs", "-g", "billing", "--ack", "--count", "1", "--addr", $"{cutOff.Address},{healthy.Address}");

        (result.Code, result.Out, result.Error).ShouldBe((0, "a\n", string.Empty));
        requests.ShouldBe(["ACK logs billing 0.5.1.9"]);
    }

    [Fact]
    public async Task Consume_WhoseAckKeepsFailing_StopsAtThatBatchAndExitsWith3()
    {
        await using var broker = new FakeBroker
        {
            Unsupported = ["DESCRIBE-GROUP"],
            Answers = static request => request.StartsWith("RECEIVE", StringComparison.Ordinal)
                ? "OK 2\n0 5 1 0.5.1.9 1\na\n0 6 1 0.6.1.9 1\nb\n"
                : "ERR outcome unknown: the request did not finish in time",
        };
        using var harness = new CliHarness { Time = new MinutePauses() };

        var result = await harness.RunAsync("consume", "logs", "-g", "billing", "--count", "4", "--addr", broker.Address);

        (result.Code, result.Out).ShouldBe((3, "a\nb\n"));
        result.Error.ShouldContain("offset 5 of partition 0 (and 1 more) may be redelivered, because its acknowledgement failed");
        result.Error.ShouldContain("the request did not finish in time");
    }

    [Fact]
    public async Task Consume_WhoseOutageOutlastsTheVisibilityTimeout_ReportsTheCauseAndContinues()
    {
        List<string> acks = [];
        await using var broker = new FakeBroker
        {
            Unsupported = ["DESCRIBE-GROUP"],
            Answers = request => request.StartsWith("RECEIVE", StringComparison.Ordinal) ? "OK 1\n0 5 1 0.5.1.9 1\na\n"
                : Remember(acks, request) < 3 ? "ERR outcome unknown: the request did not finish in time" : "OK 0 0.5.1.9",
        };
        using var harness = new CliHarness { Time = new MinutePauses() };

        var result = await harness.RunAsync("consume", "logs", "-g", "billing", "--ack", "--count", "1", "--addr", broker.Address);

        (result.Code, result.Out, acks.Count).ShouldBe((0, "a\n", 3));
        result.Error.ShouldMention("offset 5", "may be redelivered", "the request did not finish in time");
    }

    [Fact]
    public async Task Consume_WhoseReaderIsSlow_ExtendsTheLocksAndAcknowledgesAfterTheWrite()
    {
        List<string> requests = [];
        await using var output = new BlockedPipe();
        await using var broker = new FakeBroker
        {
            Unsupported = ["DESCRIBE-GROUP"],
            Answers = request =>
            {
                if (Remember(requests, request) == 1)
                {
                    return "OK 1\n0 5 1 r5 1\na\n";
                }

                output.Unblock();
                return "OK 1";
            },
        };
        using var harness = new CliHarness { Output = output };

        var result = await harness.RunAsync("consume", "logs", "-g", "g", "-n", "1", "--visibility", "30ms", "--addr", broker.Address);

        result.Code.ShouldBe(0, result.Error);
        requests.Distinct(StringComparer.Ordinal).ShouldBe(["RECEIVE logs g 30 1 0", "EXTEND logs g 30 r5", "ACK logs g r5"]);
    }

    [Fact]
    public async Task GroupsDescribe_Text_ShowsEachPartition()
    {
        await using var broker = new FakeBroker { Answers = request => request == "GROUP logs billing" ? Billing : null };

        (await Run(broker, "groups", "describe", "logs", "billing")).Out.ShouldBe("""
            group billing of topic logs, 298 behind
            PARTITION  POSITION  END    LAG  IN FLIGHT  CONSUMED AHEAD
            0          1,200     1,500  298  10         2
            1          7         7      0    0          0

            """.ReplaceLineEndings("\n"));
        (await Run(broker, "groups", "describe", "logs", "billing", "--output", "json")).Out.ShouldBe(Billing + "\n");
    }

    [Fact]
    public async Task GroupsListSeekAndDelete_SayWhatTheBrokerDid()
    {
        List<string> asked = [];
        await using var broker = new FakeBroker
        {
            Answers = request =>
            {
                if (Describe(request) is { } document)
                {
                    return document;
                }

                Remember(asked, request);
                return "OK";
            },
        };

        (await Run(broker, "groups", "list", "logs")).Out.ShouldBe("a\nb\n");
        (await Run(broker, "groups", "list", "logs", "--output", "json")).Out.ShouldBe("""
            {"topic":"logs","group":"a","kind":"native","state":null,"members":null,"topics":["logs"],"lag":null}
            {"topic":"logs","group":"b","kind":"native","state":null,"members":null,"topics":["logs"],"lag":null}

            """.ReplaceLineEndings("\n"));
        (await Run(broker, "groups", "list", "none")).Error.ShouldMention("'none'", "no", "groups");
        (await Run(broker, "groups", "seek", "logs", "a", "start")).Out.ShouldBe("OK\n");
        (await Run(broker, "groups", "seek", "logs", "a", "17", "--partition", "2")).Out.ShouldBe("OK\n");
        (await Run(broker, "groups", "delete", "logs", "a")).Out.ShouldBe("OK\n");
        asked.ShouldBe(["SEEK logs a start", "SEEK logs a 17 2", """DESCRIBE-QUEUE {"topic":"logs","group":"a"}""", "FORGET logs a"]);
    }

    [Theory]
    [InlineData("consume", "logs", "--ack")]
    [InlineData("consume", "logs", "--group", "g", "--from", "start")]
    [InlineData("consume", "logs", "--from", "@yesterday")]
    [InlineData("consume", "logs", "--format", "%x")]
    [InlineData("groups", "reset", "g")]
    [InlineData("consume", "logs", "--group", "a b")]
    [InlineData("groups", "seek", "logs", "g", "middle")]
    [InlineData("groups", "describe", "logs", "a b")]
    public async Task GroupCommand_ThatMakesNoSense_IsAUsageError(params string[] args)
    {
        await using var broker = new FakeBroker();
        var (code, _, error) = await Run(broker, args);
        code.ShouldBe(2);
        error.ShouldStartWith("walrus-cli: ");
    }

    [Fact]
    public async Task Shell_LinesAboutGroups_AskTheBroker()
    {
        List<string> asked = [];
        await using var broker = new FakeBroker
        {
            Unsupported = ["STATE"],
            Answers = request =>
            {
                if (Describe(request) is { } document)
                {
                    return document;
                }

                Remember(asked, request);
                return request.Split(' ')[0] switch
                {
                    "RECEIVE" when asked.Count == 1 => "EMPTY",
                    "RECEIVE" => "OK 1\n0 5 3 0.5.1.9 5\nhello\n",
                    "ACK" => "OK 1 0.6.1.9",
                    "RELEASE" or "EXTEND" => "OK 1",
                    "GROUP" => Billing,
                    "DESCRIBE-QUEUE" => "ERR unknown command",
                    _ => "OK",
                };
            },
        };
        using var harness = new CliHarness
        {
            Text = "take logs g\nRECEIVE logs g 2\nACK logs g 0.5.1.9 0.6.1.9\nRELEASE logs g 0.5.1.9\nEXTEND logs g 1m 0.5.1.9\n"
                + "SEEK logs g end 1\nGROUP logs g\nGROUPS logs\nFORGET logs g\n",
        };

        var result = await harness.RunAsync("--addr", broker.Address);
        result.Code.ShouldBe(0, result.Error);
        result.Out.ShouldStartWith("hello\nOK\nOK\nOK\nOK\ngroup billing of topic logs");
        result.Error.ShouldContain("EMPTY");
        result.Error.ShouldMention("0.5.1.9", "3 times");
        result.Error.ShouldContain("late: 0.6.1.9");
        asked.ShouldBe(
        [
            "RECEIVE logs g 30000 1 0", "RECEIVE logs g 30000 2 0", "ACK logs g 0.5.1.9 0.6.1.9", "RELEASE logs g 0.5.1.9",
            "EXTEND logs g 60000 0.5.1.9", "SEEK logs g end 1", "GROUP logs g",
            """DESCRIBE-QUEUE {"topic":"logs","group":"g"}""", "FORGET logs g",
        ]);
    }

    [Theory]
    [InlineData("TAKE logs", "requires a group", "TAKE <topic> <group> [count]")]
    [InlineData("TAKE logs g 0", "invalid arguments", "TAKE <topic> <group> [count]")]
    [InlineData("ACK logs g", "invalid arguments", "ACK <topic> <group> <receipt>...")]
    [InlineData("SEEK logs g middle", "invalid arguments", "SEEK <topic> <group> start|end|<offset> [partition]")]
    public void ShellLine_ThatMakesNoSense_SaysWhatItTakes(string line, string problem, string usage) =>
        Walrus.Cli.Shell.ShellLineParser.Parse(line).Error.ShouldMention(problem, usage);

    /// <summary>The scripted broker lacks the commands of later releases, so these tests also cover the CLI's fallback.</summary>
    /// <summary>Responds for a cluster with the native groups a and b of the topic logs. Returns null for other requests.</summary>
    private static string? Describe(string request) => request.Split(' ')[0] switch
    {
        "LIST-GROUPS" when request.Contains("logs", StringComparison.Ordinal) => $$"""{"groups":[{{Summary("a")}},{{Summary("b")}}]}""",
        "LIST-GROUPS" or "DESCRIBE-GROUP" => """{"groups":[]}""",
        _ => null,
    };

    private static string Summary(string group) =>
        $$"""{"group":"{{group}}","kind":"native","state":null,"members":null,"topics":["logs"]}""";

    private static int Remember(List<string> asked, string request)
    {
        lock (asked)
        {
            asked.Add(request);
            return asked.Count;
        }
    }
}
