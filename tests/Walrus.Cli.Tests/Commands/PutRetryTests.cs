using Walrus.Cli.Common;
using Walrus.Cli.Tests.Broker;

namespace Walrus.Cli.Tests.Commands;

/// <summary><c>put --retry-for</c>, and what <c>import</c> does in the same way.</summary>
public sealed class PutRetryTests
{
    [Fact]
    public async Task Put_AtABrokerThatDoesNotKnowHow_SaysSoAndStoresNothing()
    {
        await using var broker = new FakeBroker { Unsupported = ["PRODUCER"] };
        broker.Register("logs");

        var (code, _, error) = await OneShotTests.Run(broker, "put", "logs", "x", "--retry-for", "30s");

        code.ShouldBe((int)ExitCode.Refused);
        error.ShouldContain("unknown command");
        broker.Entries("logs").ShouldBeEmpty();
    }

    [Theory]
    [InlineData("ERR the disk is full", 3, "retries failed", "may still")]
    [InlineData("ERR outcome unknown: too few replicas answered", 3, "may or may not")]
    [InlineData("ERR unavailable: nobody leads", 1, "retries failed\n")]
    public async Task Put_InVain_SaysWhatTheBrokerSaidAndWhetherItMayBeDone(string answer, int exitCode, params string[] terms)
    {
        RecordingClock clock = new() { StandsStill = true };
        await using var broker = new FakeBroker { Answers = request => request == "PRODUCER" ? "OK 7 0" : Refuse(request) };
        broker.Register("logs");
        using var harness = new CliHarness { Time = clock };

        var result = await harness.RunAsync("put", "logs", "x", "--retry-for", "30s", "--addr", broker.Address);

        result.Code.ShouldBe(exitCode);
        result.Error.ShouldMention([answer, .. terms]);

        string? Refuse(string request)
        {
            if (!request.StartsWith("PRODUCE ", StringComparison.Ordinal))
            {
                return null;
            }

            clock.MoveOn(TimeSpan.FromSeconds(8));
            return answer;
        }
    }

    /// <summary>Without a word about the timeout one request had all of the time, and the next attempt none.</summary>
    [Theory]
    [InlineData("put", "logs", "x", "--retry-for", "30s", "--timeout", "2s")]
    [InlineData("put", "logs", "x", "--retry-for", "2s")]
    [InlineData("import", "-", "--topic", "logs", "--retry-for", "2s")]
    public async Task Retry_AtASilentBroker_ComesInTime(params string[] command)
    {
        RecordingClock clock = new() { StandsStill = true };
        var attempts = 0;
        await using var broker = new FakeBroker
        {
            Answers = request => request == "PRODUCER" ? "OK 7 0"
                : request.StartsWith("PRODUCE ", StringComparison.Ordinal) ? "OK 0"
                : null,
        };
        broker.Register("logs");
        broker.Script = (request, _) =>
        {
            if (!request.StartsWith("PRODUCE ", StringComparison.Ordinal))
            {
                return Fate.Answer;
            }

            clock.MoveOn(
                ++attempts > 1 ? TimeSpan.Zero : command.Contains("--timeout") ? TimeSpan.FromSeconds(3) : TimeSpan.FromSeconds(1));
            return attempts switch
            {
                1 => Fate.Ignore,
                2 => Fate.DropBefore, // The first one's answer would have to come before its own.
                _ => Fate.Answer,
            };
        };
        using var harness = new CliHarness { Text = "x", Time = clock };

        var result = await harness.RunAsync([.. command, "--addr", broker.Address]).WaitAsync(TimeSpan.FromSeconds(60));

        result.Code.ShouldBe(0, result.Error);
        attempts.ShouldBe(3);
    }
}
