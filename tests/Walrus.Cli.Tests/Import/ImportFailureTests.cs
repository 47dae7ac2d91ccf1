using System.IO.Pipelines;
using Walrus.Cli.Common;
using Walrus.Cli.Tests.Broker;
using Walrus.Cli.Tests.Commands;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Import;

/// <summary>What an import makes of brokers that refuse, and of clusters that fail over.</summary>
public sealed class ImportFailureTests
{
    [Fact]
    public async Task Import_FailsWhileThePipeIsSilent_EndsAtOnce()
    {
        await using var broker = new FakeBroker { Script = (text, _) => text == "PUT logs b" ? Fate.Refuse : Fate.Answer };
        var pipe = new Pipe();
        using var harness = new CliHarness { Input = pipe.Reader.AsStream() };
        await pipe.Writer.WriteAsync("a\nb\n"u8.ToArray());

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--addr", broker.Address).WaitAsync(TimeSpan.FromSeconds(60));

        result.Code.ShouldBe((int)ExitCode.Refused);
        result.Error.ShouldContain("disk full");
        result.Error.ShouldEndWith(": 1 line\n");
    }

    [Fact]
    public async Task Import_ToABrokerWithShortFrames_GoesOnWithSingleLines()
    {
        await using var broker = new FakeBroker { FrameBytesMax = 100 };
        broker.Answers = request => request == "PRODUCER" ? "OK 7 0" : null;
        using var harness = new CliHarness { Text = string.Concat(Enumerable.Range(10, 90).Select(line => $"{line}\n")) };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--addr", broker.Address);

        result.Code.ShouldBe(0, result.Error);
        broker.Entries("logs").ShouldBe(Enumerable.Range(10, 90).Select(line => $"{line}"));
    }

    [Fact]
    public async Task Import_OfALineThatOnlyTheBrokerFindsTooLong_StoresNothingAfterIt()
    {
        await using var broker = new FakeBroker { FrameBytesMax = 100 };
        broker.Answers = request => request == "PRODUCER" ? "OK 7 0" : null;
        using var harness = new CliHarness { Text = $"one\ntwo\n{new string('x', 200)}\nfour\nfive\n" };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--addr", broker.Address);

        result.Code.ShouldBe((int)ExitCode.Refused, result.Error);
        broker.Entries("logs").ShouldBe(["one", "two"]);
    }

    /// <summary>Lines on their way to a leader that dies are lost, while those behind them wait for the next one and land.</summary>
    [Fact]
    public async Task Import_ALeaderDies_LeavesNoGap()
    {
        await using var broker = new FakeBroker();
        var next = 0;
        var isLost = false;
        broker.Answers = request =>
        {
            // The first batch holds what had been handed in when it left: one line, two or all.
            if (!isLost && (request == "PUT logs b" || request.StartsWith("PRODUCE logs 0 7 0 0 ", StringComparison.Ordinal)))
            {
                isLost = true;
                return "ERR outcome unknown: the leader died";
            }

            return request.Split(' ', 8) switch
            {
                ["PRODUCER"] => "OK 7 0",
                ["PRODUCE", _, _, _, _, var first, var lengths, var lines] => Produce(int.Parse(first), lengths.Split(',').Length, lines),
                _ => null,
            };
        };
        using var harness = new CliHarness { Text = "a\nb\nc\n", Time = new ShortPauses() };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--addr", broker.Address);

        result.Code.ShouldBe(0, result.Error);
        isLost.ShouldBeTrue();
        broker.Entries("logs").ShouldBe(["a", "b", "c"]);

        string Produce(int first, int count, string lines)
        {
            if (first != next)
            {
                return $"ERR out of order: expected {next}";
            }

            next += count;
            broker.Put("logs", [.. lines.Select(line => $"{line}")]);
            return $"OK {first}";
        }
    }

    [Fact]
    public async Task Import_NobodyLeadsWhileItCompares_TriesAgain()
    {
        await using var broker = new FakeBroker();
        var isLost = false;
        var isAway = false;
        broker.Script = (request, _) =>
        {
            var isFirst = !isLost && request == "PUT logs a";
            isLost |= isFirst;
            return isFirst ? Fate.DropAfter : Fate.Answer;
        };
        broker.Answers = request =>
        {
            var isFirst = !isAway && request.StartsWith("READ ", StringComparison.Ordinal);
            isAway |= isFirst;
            return isFirst ? "ERR unavailable: nobody leads" : null;
        };
        using var harness = new CliHarness { Text = "a\nb\n", Time = new ShortPauses() };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--addr", broker.Address);

        result.Code.ShouldBe(0, result.Error);
        isAway.ShouldBeTrue();
        broker.Entries("logs").ShouldBe(["a", "b"]);
    }

    /// <summary>
    /// What a leader has in its log and no quorum takes is not to be seen in the topic, and is committed once the followers have room
    /// again.
    /// </summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Import_NoQuorumTakesLinesForLong_NeverSendsThemAsAnotherProducer(int taken)
    {
        var clock = new RecordingClock { StandsStill = true };
        await using var broker = new FakeBroker();
        string[] lines = [new('a', 200_000), new('b', 200_000)]; // A batch each.
        var producers = 0;
        var isInTheLog = false;
        broker.Answers = request =>
        {
            switch (request.Split(' ', 8))
            {
                case ["PRODUCER"]:
                    return $"OK {++producers} 0";
                case ["PRODUCE", _, _, "1", _, var first, _, var line]:
                    if (int.Parse(first) < taken)
                    {
                        broker.Put("logs", line);
                        return $"OK {first}";
                    }

                    clock.MoveOn(TimeSpan.FromSeconds(8));
                    var answer = isInTheLog
                        ? "ERR unavailable: too few followers have room"
                        : "ERR outcome unknown: too few replicas answered";
                    isInTheLog = true;
                    return answer;
                case ["PRODUCE", _, _, _, _, _, _, var line]:
                    broker.Put("logs", [.. lines.Skip(taken), line]);
                    return $"OK {lines.Length}";
                default:
                    return null;
            }
        };
        using var directory = new TempDirectory();
        await File.WriteAllTextAsync(directory.File("lines"), string.Join('\n', lines));
        using var harness = new CliHarness { Time = clock };

        var result = await harness.RunAsync("import", directory.File("lines"), "--topic", "logs", "--addr", broker.Address);

        result.Code.ShouldBe((int)ExitCode.NoConnection, result.Error);
        result.Error.ShouldNotContain(
            "continue with --resume", Case.Sensitive, "it would find nothing to compare, and send them as another producer");
        result.Error.ShouldNotContain("`tail`", Case.Sensitive, "it does not show them");
        result.Error.ShouldMention("--resume", "only once", "replicas");
        broker.Entries("logs").ShouldBe(lines.Take(taken));

        broker.Put("logs", [.. lines.Skip(taken)]); // There is room.
        using var later = new CliHarness { Time = clock };
        result = await later.RunAsync("import", directory.File("lines"), "--topic", "logs", "--resume", "--addr", broker.Address);

        result.Code.ShouldBe(0, result.Error);
        broker.Entries("logs").ShouldBe(lines);
    }

    [Fact]
    public async Task Import_LinesMayHaveLandedAndNobodyCanTellAnyMore_ExitsWith3()
    {
        var clock = new RecordingClock { StandsStill = true };
        await using var broker = new FakeBroker { Script = (request, _) => request == "PUT logs a" ? Fate.DropAfter : Fate.Answer };
        broker.Answers = request =>
        {
            if (!request.StartsWith("READ ", StringComparison.Ordinal))
            {
                return null;
            }

            clock.MoveOn(TimeSpan.FromSeconds(20));
            return "ERR unavailable: nobody leads";
        };
        using var harness = new CliHarness { Text = "a\n", Time = clock };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--addr", broker.Address);

        result.Code.ShouldBe((int)ExitCode.NoConnection);
        result.Error.ShouldMention("ERR unavailable: nobody leads");
    }

    [Fact]
    public async Task Import_BeginsWhileNobodyCanTellTheTopicsEnd_TriesAgain()
    {
        await using var broker = new FakeBroker();
        var looks = 0;
        broker.Answers = request =>
        {
            if (!request.StartsWith("STATE ", StringComparison.Ordinal) || ++looks > 2)
            {
                return null;
            }

            return """{"current_segment":1,"leader_node":1,"last_sealed_entry_offset":0,"sealed_segments":{},"segment_leaders":{"1":1},"partitions":[{"partition":0,"current_segment":1,"leader_node":1,"last_sealed_entry_offset":0,"sealed_segments":{},"start_offset":0}]}""";
        };
        using var harness = new CliHarness { Text = "a\n", Time = new ShortPauses() };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--addr", broker.Address);

        result.Code.ShouldBe(0, result.Error);
        broker.Entries("logs").ShouldBe(["a"]);
    }

    [Theory]
    [InlineData(-1, 0)]
    [InlineData(0, 1)]
    public async Task Import_NobodyLeads_IsLeftToTheClusterForAsLongAsAsked(int milliseconds, int code)
    {
        var clock = new RecordingClock { StandsStill = true };
        await using var broker = new FakeBroker();
        var attempts = 0;
        broker.Answers = request =>
        {
            if (request == "PRODUCER")
            {
                return "OK 7 0";
            }

            if (!request.StartsWith("PRODUCE ", StringComparison.Ordinal))
            {
                return null;
            }

            if (++attempts == 1)
            {
                clock.MoveOn(TimeSpan.FromSeconds(20) + TimeSpan.FromMilliseconds(milliseconds));
                return "ERR unavailable: nobody leads";
            }

            broker.Put("logs", "a");
            return "OK 0";
        };
        using var harness = new CliHarness { Text = "a\n", Time = clock };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--retry-for", "20s", "--addr", broker.Address);

        result.Code.ShouldBe(code, result.Error);
        result.Error.Contains("ERR unavailable: nobody leads, and retries failed", StringComparison.Ordinal).ShouldBe(code != 0);
        attempts.ShouldBe(code == 0 ? 2 : 1);
    }

    /// <summary>The topic was read, did not show the line yet, and got it again from another producer.</summary>
    [Fact]
    public async Task Import_LinesMayBeStoredAndAreThenRefused_SendsThemByNoOtherProducer()
    {
        await using var broker = new FakeBroker();
        var attempts = 0;
        broker.Answers = request => request == "PRODUCER" ? "OK 7 0"
            : !request.StartsWith("PRODUCE ", StringComparison.Ordinal) ? null
            : ++attempts == 1 ? "ERR outcome unknown: too few replicas answered"
            : "ERR fenced by epoch 1";
        using var harness = new CliHarness { Text = "a\n", Time = new ShortPauses() };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--addr", broker.Address);

        result.Code.ShouldBe(3, result.Error);
        result.Error.ShouldMention("may still");
        attempts.ShouldBe(2);
    }
}
