using Walrus.Cli.Terminal;
using Walrus.Cli.Tests.Broker;
using Walrus.Cli.Tests.Commands;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Shell;

public sealed class ShellSessionTests
{
    private static readonly TerminalCapabilities Typing =
        new(InputIsTerminal: true, OutputIsTerminal: false, ErrorIsTerminal: false, ColoursAllowed: false, Width: 80);

    [Fact]
    public async Task Pipe_SeedsExample_Works()
    {
        await using var broker = new FakeBroker();
        using var harness = new CliHarness
        {
            Text = "# the tour\nREGISTER logs\n\nPUT logs \"hello world\"\r\nget logs\nGET logs\nEXIT\nPUT logs not reached",
        };

        var result = await harness.RunAsync("--addr", broker.Address);

        result.Code.ShouldBe(0, result.Error);
        result.Out.ShouldBe("OK\nOK\nhello world\n");
        result.Error.ShouldBe("EMPTY\n");
        broker.Entries("logs").ShouldBe(["hello world"]);
    }

    [Fact]
    public async Task Pipe_OperatorsCommands_AskTheBroker()
    {
        List<string> requests = [];
        await using var broker = new FakeBroker
        {
            Answers = request =>
            {
                requests.Add(request);
                return request.StartsWith("REMOVE", StringComparison.Ordinal) ? "OK removed" : "OK";
            },
        };
        using var harness = new CliHarness
        {
            Text = "configure logs acks=none\ndefaults acks=leader\ndelete logs\ndrain 3\nundrain 3\nremove 3\nREMOVE 3 force\ncluster\n",
        };

        var result = await harness.RunAsync("--addr", broker.Address);

        result.Code.ShouldBe(3, "OK is no response to CLUSTER");
        result.Out.ShouldBe(string.Concat(Enumerable.Repeat("OK\n", 7)));
        requests.ShouldBe(
        [
            "DESCRIBE logs", """CONFIGURE logs {"acks":"none"}""", "DEFAULTS", """DEFAULTS {"acks":"leader"}""", "DESCRIBE logs",
            "DELETE logs", "CLUSTER", "DRAIN 3", "CLUSTER", "CLUSTER", "UNDRAIN 3",
            "CLUSTER", "REMOVE 3", "CLUSTER", "REMOVE 3 force", "CLUSTER",
        ]);
    }

    [Fact]
    public async Task Pipe_CommandsOfTheProgram_WorkAsTheyDoThere()
    {
        await using var broker = new FakeBroker();
        using var harness = new CliHarness
        {
            Text = "register logs\nput logs a --null\nput logs 'hello world' -x\nexport logs\ntopics list\ntriim logs 1\n",
        };

        var result = await harness.RunAsync("--addr", broker.Address);

        result.Out.ShouldBe(
            "OK\nOK\n'hello world' -x\nTOPIC  PARTITIONS\nlogs   1\n", "PUT of the shell takes the rest of its line");
        var errors = result.Error.Split('\n', 2);
        errors[0].ShouldMention("PUT", "no options");
        errors[1].ShouldBe("walrus-cli: unknown command 'triim': HELP lists the commands\n", "what deletes is never proposed");
    }

    [Fact]
    public async Task Pipe_CommandsFail_GoesOnAndExitsWithTheFirstFailure()
    {
        await using var broker = new FakeBroker();
        using var harness = new CliHarness { Text = "GET nope\nPTU logs x\nREGISTER logs\n" };

        var result = await harness.RunAsync("--addr", broker.Address);

        result.Code.ShouldBe(1);
        result.Out.ShouldBe("OK\n");
        result.Error.ShouldBe(
            "walrus-cli: ERR unknown topic nope: create it with `topics create nope`, or list the topics with `topics`\n"
            + "walrus-cli: unknown command 'PTU': did you mean PUT?\n");
    }

    [Fact]
    public async Task Pipe_OutcomeOfACommandIsUnknown_GoesOnAndExitsWith3()
    {
        await using var broker = new FakeBroker { Answers = request => request == "PUT logs x" ? "ERR outcome unknown: x" : null };
        broker.Register("logs");
        using var harness = new CliHarness { Text = "PUT logs x\nPUT logs y\n" };

        var result = await harness.RunAsync("--addr", broker.Address);

        result.Code.ShouldBe(3);
        broker.Entries("logs").ShouldBe(["y"]);
    }

    [Fact]
    public async Task Pipe_NoBroker_EndsAtOnceWith3()
    {
        using var gone = new NoBroker();
        using var harness = new CliHarness { Text = "HELP put\nTOPICS\nTOPICS\n" };

        var result = await harness.RunAsync("--addr", gone.Address);

        result.Code.ShouldBe(3);
        result.Out.ShouldContain("PUT <topic> <payload>");
        result.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length.ShouldBe(1);
    }

    [Theory]
    [InlineData("TOPICS")]
    [InlineData("PUT logs x")]
    public async Task Pipe_WhatListensIsNoBroker_EndsAtOnceWith3(string command)
    {
        await using var broker = new FakeBroker { Answers = _ => "HTTP/1.1 400 Bad Request" };
        using var harness = new CliHarness { Text = $"{command}\n{command}\n" };

        var result = await harness.RunAsync("--addr", broker.Address);

        result.Code.ShouldBe(3);
        broker.Requests.ShouldBe(1);
    }

    [Fact]
    public async Task Pipe_InputIsNotUtf8_ExitsWith2()
    {
        await using var broker = new FakeBroker();
        using var harness = new CliHarness { Input = new MemoryStream([.. "TOPICS\nPUT logs "u8, 0xFF, (byte)'\n']) };

        var result = await harness.RunAsync("--addr", broker.Address);

        result.Code.ShouldBe(2);
        result.Error.ShouldMention("line 2", "UTF-8");
    }

    [Fact]
    public async Task Typed_CommandsAndMistakes_AreAnsweredAndKeptInTheHistory()
    {
        using var directory = new TempDirectory();
        await using var broker = new FakeBroker();
        using var harness = new CliHarness
        {
            Facts = Typing,
            HistoryPath = directory.File("history"),
            Editor = new ScriptedEditor("register logs", "hepl", null, "PUT logs x", "get logs", "exit"),
        };

        var result = await harness.RunAsync("--addr", broker.Address);

        result.Code.ShouldBe(0);
        result.Out.ShouldContain($"Walrus at {broker.Address}");
        result.Out.ShouldEndWith("OK\nOK\nx\n");
        result.Error.ShouldBe("walrus-cli: unknown command 'hepl': did you mean HELP?\n");
        (await File.ReadAllLinesAsync(harness.HistoryPath)).ShouldBe(["register logs", "hepl", "PUT logs x", "get logs", "exit"]);
    }

    [Fact]
    public async Task Typed_BrokerComesLater_TheNextCommandReachesIt()
    {
        await using var broker = new FakeBroker { Script = (_, number) => number == 2 ? Fate.DropBefore : Fate.Answer };
        broker.Put("logs", "a", "b");
        using var harness = new CliHarness { Facts = Typing, Editor = new ScriptedEditor("fetch logs 1 0", "put logs c", "put logs d") };

        // The shell asks for the topics first; the connection is dropped at its second request, whichever that is.
        var result = await harness.RunAsync("--addr", broker.Address);

        result.Code.ShouldBe(0);
        broker.Entries("logs")[^1].ShouldBe("d");
    }

    [Fact]
    public async Task Typed_CtrlC_EndsTheCommandAndNotTheShell()
    {
        await using var broker = new FakeBroker();
        broker.Put("logs", "a");
        using var harness = new CliHarness { Facts = Typing, Editor = new ScriptedEditor("put logs b", "fetch logs 1 0") };
        broker.Script = (text, _) =>
        {
            if (!text.StartsWith("PUT", StringComparison.Ordinal))
            {
                return Fate.Answer;
            }

            harness.Interrupts.Raise();
            return Fate.Ignore;
        };

        var result = await harness.RunAsync("--addr", broker.Address, "--timeout", "30s");

        result.Error.ShouldBe("walrus-cli: interrupted: the request may still have taken effect\n");
        result.Out.ShouldEndWith("\na\n");
        result.Code.ShouldBe(0);
    }

    [Fact]
    public async Task Typed_Tab_OffersTheBrokersTopics()
    {
        await using var broker = new FakeBroker();
        broker.Register("weather");
        using var harness = new CliHarness { Facts = Typing };
        IReadOnlyList<string> offered = [];
        harness.Editor = new ScriptedEditor(
            new Func<CancellationToken, Task>(
                _ => Wait.UntilAsync(() => (offered = harness.EditorParts!.Complete("GET ", "we")).Count > 0)));

        await harness.RunAsync("--addr", broker.Address);

        offered.ShouldBe(["weather"]);
    }

    [Fact]
    public async Task Colours_TerminalAllowsThem_AreThereUnlessRefused()
    {
        await using var broker = new FakeBroker();
        broker.Register("logs");
        var terminal = new TerminalCapabilities(
            InputIsTerminal: false, OutputIsTerminal: true, ErrorIsTerminal: true, ColoursAllowed: true, Width: 80);

        (await RunOn(terminal)).ShouldContain("\u001b[");
        (await RunOn(terminal, "--no-color")).ShouldNotContain("\u001b[");
        (await RunOn(terminal with { ColoursAllowed = false })).ShouldNotContain("\u001b[");
        (await RunOn(terminal with { OutputIsTerminal = false })).ShouldNotContain("\u001b[");

        async Task<string> RunOn(TerminalCapabilities facts, params string[] more)
        {
            using var harness = new CliHarness { Facts = facts };
            return (await harness.RunAsync(["topics", "--addr", broker.Address, .. more])).Out;
        }
    }
}
