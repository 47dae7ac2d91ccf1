using System.Text;
using System.Text.Json;
using Walrus.Cli.Bench.Plan;
using Walrus.Cli.Bench.Run;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Tests.Broker;
using Walrus.Cli.Tests.Commands;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Bench;

/// <summary>The command as its users see it, against a broker in memory.</summary>
public sealed class BenchCommandTests
{
    [Theory]
    [InlineData("sell", "'sell'", "workload")]
    [InlineData("produce --connections 0", "--connections")]
    [InlineData("produce --acks most", "--acks", "'most'", "none", "leader", "quorum")]
    [InlineData("produce --node nowhere:", "--node:")]
    [InlineData("produce --http :1", "--http:")]
    [InlineData("produce --duration -1s", "--duration")]
    [InlineData("produce --duration 13h", "at most 12 hours")]
    [InlineData("produce --warm-up soon", "--warm-up")]
    [InlineData("produce --name my\u0001topic", "--name: 'my\u0001topic'")]
    [InlineData("mixed --connections 1", "'mixed'", "at least 2")]
    [InlineData("produce --connections 1000 --depth 1000", "--connections times --depth")]
    [InlineData("produce --size 1000000 --batch 2", "--size times --batch")]
    public async Task Options_ThatMakeNoSense_AreRefusedByName(string words, params string[] terms)
    {
        CliResult result = await CliHarness.RunOnceAsync(["bench", .. words.Split(' ')]);
        result.Code.ShouldBe((int)ExitCode.Usage);
        result.Error.ShouldMention(terms);
    }

    [Theory]
    [InlineData("--connections", BenchOptions.ConnectionsMax)]
    [InlineData("--depth", BenchOptions.DepthMax)]
    [InlineData("--size", StampedEntry.BytesMax)]
    [InlineData("--topics", BenchOptions.TopicsMax)]
    [InlineData("--batch", BenchLoad.BenchBatchEntriesMax)]
    [InlineData("--rate", BenchOptions.RateMax)]
    [InlineData("--entries", BenchOptions.EntriesMax)]
    public async Task Numbers_BeyondTheirLimit_AreRefused(string option, int limit)
    {
        CliResult result = await CliHarness.RunOnceAsync("bench", "produce", option, (limit + 1L).ToString());
        result.Code.ShouldBe((int)ExitCode.Usage);
        result.Error.ShouldMention(option, $"'{limit + 1L}'", $"to {limit}");
    }

    [Fact]
    public async Task Help_NamesWorkloadsAsTheyAreTyped()
    {
        CliResult result = await CliHarness.RunOnceAsync("bench", "--help");
        result.Out.ShouldContain("end-to-end");
        result.Out.ShouldNotContain("EndToEnd");
    }

    [Fact]
    public async Task Produce_ReportsWhatTheBrokerGot_AndDeletesItsTopics()
    {
        await using FakeBroker broker = Broker(out List<string> asked);
        using TempDirectory directory = new();
        CliResult result = await RunByCountAsync(
            broker,
            IsPut,
            "produce --connections 2 --depth 3 --topics 2 --partitions 2 --acks leader --json",
            "--plot",
            directory.File("plot.svg"));

        result.Code.ShouldBe(0, result.Error);
        JsonElement report = JsonElement.Parse(result.Out);
        JsonElement load = report.GetProperty("loads")[0];
        load.GetProperty("entries").GetInt64().ShouldBeGreaterThan(0);
        load.GetProperty("failures").GetInt64().ShouldBe(0);
        load.GetProperty("p50_ms").GetDouble().ShouldBeGreaterThan(0);
        report.GetProperty("connections").GetInt32().ShouldBe(2);
        broker.Topics.Keys.Order().ShouldBe(["load-1", "load-2"]);
        broker.Topics["load-1"].Partitions.Length.ShouldBe(2);
        broker.Topics["load-1"].Partitions.Sum(partition => partition.Count).ShouldBeGreaterThan(0);
        broker.Topics["load-2"].Partitions[0].ShouldAllBe(entry => entry.Length == 100);
        asked.ShouldContain("CONFIGURE load-1 {\"acks\":\"leader\"}");
        asked.Where(request => request.StartsWith("DELETE", StringComparison.Ordinal)).Order().ShouldBe(["DELETE load-1", "DELETE load-2"]);
        (await File.ReadAllTextAsync(directory.File("plot.svg"))).ShouldStartWith("<svg");
    }

    [Fact]
    public async Task Produce_Keep_LeavesTheTopics()
    {
        await using FakeBroker broker = Broker(out List<string> asked);
        (await RunAsync(broker, "produce --keep --rate 200")).Code.ShouldBe(0);
        asked.ShouldNotContain(request => request.StartsWith("DELETE", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Produce_AtABrokerThatRefuses_SaysHowOftenAndWhatItSaid()
    {
        await using FakeBroker broker = Broker(out _);
        broker.Script = (request, _) => IsPut(request) ? Fate.Refuse : Fate.Answer;
        CliResult result = await RunByCountAsync(broker, IsPut, "produce --connections 1");
        result.Code.ShouldBe((int)ExitCode.Refused);
        result.Out.ShouldContain("FAILED:");
        result.Out.ShouldContain("first error: disk full");
    }

    [Fact]
    public async Task Consume_TakesWhatItHasPut_AndEndsWhenNothingIsLeft()
    {
        await using FakeBroker broker = Broker(out _);
        CliResult result = await RunByCountAsync(broker, IsGet, "consume --connections 2 --entries 500 --json", "--duration", "60s");
        result.Code.ShouldBe(0, result.Error);
        JsonElement report = JsonElement.Parse(result.Out);
        report.GetProperty("ended_early").GetString().ShouldMention("--entries");
        report.GetProperty("loads")[0].GetProperty("entries").GetInt64().ShouldBeInRange(1, 500);
        broker.Entries("load-1").Length.ShouldBe(500);
    }

    [Fact]
    public async Task EndToEnd_MeasuresHowLongEntriesWereOnTheirWay()
    {
        await using FakeBroker broker = Broker(out _);
        CliResult result = await RunAsync(broker, "end-to-end --connections 1 --rate 100 --json");
        result.Code.ShouldBe(0, result.Error);
        JsonElement[] loads = [.. JsonElement.Parse(result.Out).GetProperty("loads").EnumerateArray()];
        loads.Select(load => load.GetProperty("name").GetString()).ShouldBe(["produce", "end-to-end"]);
        loads[1].GetProperty("operations").GetInt64().ShouldBe(loads[0].GetProperty("operations").GetInt64(), "each entry came");
    }

    [Fact]
    public async Task Mixed_PutsAndTakes()
    {
        await using FakeBroker broker = Broker(out _);
        int left = 0;
        bool hasPut = false;
        CliResult result = await RunByCountAsync(broker, FindsOneAfterAPut, "mixed --connections 2 --json");
        result.Code.ShouldBe(0, result.Error);
        JsonElement.Parse(result.Out).GetProperty("loads").EnumerateArray()
            .ShouldAllBe(load => load.GetProperty("entries").GetInt64() > 0);

        // Both have their turns in the measured time: neither can let all of it pass while the other stands still.
        bool FindsOneAfterAPut(string request)
        {
            left += IsPut(request) ? 1 : 0;
            hasPut |= IsPut(request);
            if (!IsGet(request) || left == 0)
            {
                return false;
            }

            left--;
            bool isAfterAPut = hasPut;
            hasPut = false;
            return isAfterAPut;
        }
    }

    [Fact]
    public async Task CtrlC_EndsTheMeasurementAndReportsIt()
    {
        await using FakeBroker broker = Broker(out List<string> asked);
        using CliHarness harness = new();
        broker.Script = (request, number) =>
        {
            if (number == 200)
            {
                harness.Interrupts.Raise();
            }

            return Fate.Answer;
        };
        CliResult result =
            await harness.RunAsync([.. "bench produce --name load --warm-up 1ms --duration 10m --addr".Split(' '), broker.Address]);
        result.Code.ShouldBe((int)ExitCode.Interrupted);
        result.Out.ShouldContain("(ended early: interrupted)");
        result.Out.ShouldContain("records/s");
        asked.ShouldContain("DELETE load-1");
    }

    [Fact]
    public async Task CtrlC_TwiceAtABrokerThatIsSilent_EndsTheProgram()
    {
        await using FakeBroker broker = Broker(out _);
        using CliHarness harness = new();
        broker.Script = (_, number) =>
        {
            if (number == 200)
            {
                harness.Interrupts.Raise();
                harness.Interrupts.Raise();
            }

            return number < 200 ? Fate.Answer : Fate.Ignore;
        };
        string[] arguments = [.. "bench produce --name load --warm-up 1ms --duration 10m --timeout 1h --addr".Split(' '), broker.Address];
        CliResult result = await harness.RunAsync(arguments).WaitAsync(TimeSpan.FromSeconds(60));
        result.Code.ShouldBe((int)ExitCode.Interrupted);
        result.Error.ShouldMention("'load-1'", "not", "deleted");
    }

    [Fact]
    public async Task CtrlC_BeforeAnythingIsMeasured_SaysSoAndDeletesTheTopics()
    {
        await using FakeBroker broker = Broker(out List<string> asked);
        ManualTime time = new();
        using CliHarness harness = new() { Time = time };
        broker.Script = (request, _) =>
        {
            if (request.StartsWith("REGISTER", StringComparison.Ordinal))
            {
                harness.Interrupts.Raise();
                return Fate.Ignore;
            }

            if (request == "TOPICS")
            {
                return Fate.Answer;
            }

            time.Advance(TimeSpan.FromSeconds(1)); // The timeout: behind the answer that never comes there is none for the deletion.
            return Fate.Answer;
        };
        CliResult result = await harness.RunAsync([.. "bench produce --name load --timeout 1s --addr".Split(' '), broker.Address]);
        result.Code.ShouldBe((int)ExitCode.Interrupted);
        result.Error.ShouldMention("before", "measured");
    }

    [Fact]
    public async Task Broker_ThatIsNotThere_IsNamedAtOnce()
    {
        using NoBroker gone = new();
        CliResult result = await CliHarness.RunOnceAsync("bench", "produce", "--addr", gone.Address);
        result.Code.ShouldBe((int)ExitCode.NoConnection);
        result.Error.ShouldMention("cannot connect", gone.Address);
    }

    [Fact]
    public async Task Node_WhoseMetricsCannotBeRead_IsNamedInTheReport()
    {
        await using FakeBroker broker = Broker(out _);
        using NoBroker gone = new();

        // At a rate: what was due is sent also when the machine stands still for all of the measured time.
        CliResult result = await RunAsync(broker, "produce --connections 1 --rate 200", "--http", gone.Address);
        result.Code.ShouldBe(0, result.Error);
        result.Out.ShouldContain($"node {gone.Address}: ");
        result.Out.ShouldContain("refused");
    }

    private static bool IsPut(string request) => request.StartsWith("PUT", StringComparison.Ordinal);

    private static bool IsGet(string request) => request.StartsWith("GET", StringComparison.Ordinal);

    private static async Task<CliResult> RunAsync(FakeBroker broker, string words, params string[] more)
    {
        using CliHarness harness = new() { Time = new ClockWithoutStalls() };
        return await harness.RunAsync(Arguments(broker, words, more));
    }

    /// <summary>
    /// A millisecond passes with each request that <paramref name="counts"/>, and no other time: what is measured does not depend on how
    /// fast the machine is, or whether it stands still for a while.
    /// </summary>
    private static async Task<CliResult> RunByCountAsync(FakeBroker broker, Func<string, bool> counts, string words, params string[] more)
    {
        RecordingClock clock = new() { StandsStill = true };
        Func<string, int, Fate> script = broker.Script;
        broker.Script = (request, number) =>
        {
            clock.MoveOn(TimeSpan.FromMilliseconds(counts(request) ? 1 : 0));
            return script(request, number);
        };
        using CliHarness harness = new() { Time = clock };
        return await harness.RunAsync(Arguments(broker, words, more));
    }

    private static string[] Arguments(FakeBroker broker, string words, string[] more)
    {
        string[] given = ["--addr", broker.Address, "--name", "load", "--warm-up", "10ms", "--quiet"];
        string[] duration = more.Contains("--duration") ? [] : ["--duration", "400ms"];
        return ["bench", .. words.Split(' '), .. given, .. duration, .. more];
    }

    /// <summary>
    /// A broker that also knows what a benchmark asks beyond Walrus: settings, deletion, and groups that take in the order of the topic.
    /// </summary>
    private static FakeBroker Broker(out List<string> asked)
    {
        List<string> requests = [];
        Dictionary<string, int> taken = [];
        FakeBroker broker = new();
        broker.Answers = request =>
        {
            string[] words = request.Split(' ');
            switch (words[0])
            {
                case "CONFIGURE" or "DELETE":
                    requests.Add(request);
                    return "OK";
                case "TAKE":
                    int next = taken.GetValueOrDefault(words[1]);
                    List<byte[]> log = broker.Topics[words[1]].Partitions[0];
                    string[] entries = [.. log.Skip(next).Select(entry => Encoding.UTF8.GetString(entry))];
                    taken[words[1]] = log.Count;
                    return entries.Length == 0
                        ? "EMPTY"
                        : $"OK {entries.Length}\n"
                            + string.Concat(entries.Select((entry, i) => $"0 {next + i} 1 - {entry.Length}\n{entry}\n"));
                default:
                    return null;
            }
        };
        asked = requests;
        return broker;
    }

    /// <summary>Counts at most a second between two readings, so that a stall does not use up <see cref="BenchWindow.DrainMax"/>.</summary>
    private sealed class ClockWithoutStalls : LongConnectTimeout
    {
        private readonly Lock _gate = new();
        private long _lastReading;
        private long _now;

        public override long GetTimestamp()
        {
            lock (_gate)
            {
                long reading = base.GetTimestamp();
                _now += Math.Min(reading - _lastReading, TimestampFrequency);
                _lastReading = reading;
                return _now;
            }
        }
    }
}
