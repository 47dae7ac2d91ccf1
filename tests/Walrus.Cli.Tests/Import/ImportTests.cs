using System.Text;
using FsCheck.Fluent;
using Walrus.Cli.Import;
using Walrus.Cli.Tests.Broker;
using Walrus.Cli.Tests.Commands;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Import;

public sealed class ImportTests
{
    [Fact]
    public async Task Import_ThenExport_GivesTheFileBackByteForByte()
    {
        using var directory = new TempDirectory();
        await using var broker = new FakeBroker { SegmentEntries = 700 };
        var content = Sample(5_000);
        var file = Write(directory, "in", content);
        var copy = directory.File("out");

        var (code, _, error) = await OneShotTests.Run(broker, "import", file, "--topic", "logs");
        code.ShouldBe(0, error);
        error.ShouldStartWith("imported 5,000 lines (");
        (await OneShotTests.Run(broker, "export", "logs", copy)).Error.ShouldMention("5,000 records", "'logs'", copy);

        (await File.ReadAllBytesAsync(copy)).ShouldBe(content);
        Directory.GetFiles(directory.Path).Length.ShouldBe(2);
    }

    [Theory]
    [InlineData("", new string[0])]
    [InlineData("\n", new[] { "" })]
    [InlineData("a\r\n\n b", new[] { "a", "", " b" })]
    [InlineData("a\nb\r\n", new[] { "a", "b\r" })]
    [InlineData("größe\n日本", new[] { "größe", "日本" })]
    public async Task Import_StandardInput_MakesEachLineAnEntry(string text, string[] expected)
    {
        await using var broker = new FakeBroker();
        using var harness = new CliHarness { Text = text };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--quiet", "--addr", broker.Address);

        result.Code.ShouldBe(0, result.Error);
        result.Error.ShouldBeEmpty();
        broker.Entries("logs").ShouldBe(expected);
    }

    [Theory]
    [InlineData("a\r\nb\r\n")]
    [InlineData("a\rb\r")]
    [InlineData("\uFEFFa\n")]
    [InlineData("a\0b\0\n\0")]
    [InlineData("[\n1\n]\n")]
    public async Task Import_AsRawLines_StoresTheBytes(string text)
    {
        using var directory = new TempDirectory();
        await using var broker = new FakeBroker();
        var file = Write(directory, "in", Encoding.UTF8.GetBytes(text));

        var (code, _, error) = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--format", "raw");

        code.ShouldBe(0, error);
        string.Join('\n', broker.Entries("logs")).ShouldBe(text.TrimEnd('\n'));
    }

    [Fact]
    public async Task Import_OfUtf16WithoutAMark_NamesTheConversionThatWorks()
    {
        using var directory = new TempDirectory();
        await using var broker = new FakeBroker();

        var (code, _, error) =
            await OneShotTests.Run(broker, "import", Write(directory, "in", Encoding.Unicode.GetBytes("a\r\n")), "--topic", "logs");

        code.ShouldBe(1);
        error.ShouldContain("--encoding utf-16");
    }

    [Fact]
    public async Task Resume_OfAGrowingWindowsFile_StoresEachLineOnceWithoutItsReturn()
    {
        using var directory = new TempDirectory();
        await using var broker = new FakeBroker();
        var file = Write(directory, "in", "\uFEFFa\r\n"u8.ToArray());

        foreach (var more in new[] { "", "b\r\n", "c\r\n" })
        {
            await File.AppendAllTextAsync(file, more);
            (await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume")).Code.ShouldBe(0);
        }

        broker.Entries("logs").ShouldBe(["a", "b", "c"]);
    }

    [Fact]
    public async Task Import_Json_TellsWhatWasDone()
    {
        await using var broker = new FakeBroker();
        using var harness = new CliHarness { Text = "a\nb\n" };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--output", "json", "--addr", broker.Address);

        result.Out.ShouldStartWith("{\"ok\":true,\"topic\":\"logs\",\"lines\":2,\"bytes\":4,\"sent\":2,\"seconds\":");
    }

    [Fact]
    public async Task Import_ConnectionDropsAgainAndAgain_EachLineOnceAndInOrder()
    {
        using var directory = new TempDirectory();
        var content = Sample(400);
        var file = Write(directory, "in", content);
        var expected = Encoding.UTF8.GetString(content).TrimEnd('\n').Split('\n');
        foreach (var seed in Enumerable.Range(0, 20))
        {
            var random = new Random(seed);
            var drops = 0;
            await using var broker = new FakeBroker
            {
                SegmentEntries = 97,
                Script = (text, _) => text.StartsWith("PUT", StringComparison.Ordinal) && drops < 4 && random.Next(60) == 0
                    ? ++drops % 2 == 0 ? Fate.DropBefore : Fate.DropAfter
                    : Fate.Answer,
            };
            broker.Put("logs", "there before");

            var (code, _, error) = await OneShotTests.Run(broker, "import", file, "--topic", "logs");

            code.ShouldBe(0, $"seed {seed}: {error}");
            drops.ShouldBePositive();
            broker.Entries("logs").ShouldBe(["there before", .. expected], $"seed {seed}, {drops} drops");
        }
    }

    /// <summary>
    /// Every point at which a run can end, against every point to which its state file can have come: never a gap, never a copy.
    /// </summary>
    [Fact]
    public async Task Resume_AfterACrashAtAnyPoint_EachLineOnceAndInOrder()
    {
        using var directory = new TempDirectory();
        string[] lines = ["a", "", "c", "größe", "e"];
        var content = Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n");
        var file = Write(directory, "in", content);
        for (var landed = 0; landed <= lines.Length; landed++)
        {
            for (var acknowledged = 0; acknowledged <= landed; acknowledged++)
            {
                await using var broker = new FakeBroker { SegmentEntries = 3 };
                broker.Put("logs", ["old", .. lines[..landed]]);
                WriteState(file, broker, acknowledged, lines, baseOffset: 1);

                var (code, _, error) = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");

                code.ShouldBe(0, error);
                broker.Entries("logs").ShouldBe(["old", .. lines], $"{landed} landed, {acknowledged} acknowledged");
            }
        }
    }

    [Fact]
    public async Task Resume_AfterAFailure_GoesOnAndThenIsComplete()
    {
        using var directory = new TempDirectory();
        var file = Write(directory, "in", Sample(50));
        await using var broker = new FakeBroker();
        var clock = new RecordingClock { StandsStill = true };
        broker.Script = (text, _) => text.StartsWith("PUT logs 40 ", StringComparison.Ordinal) ? Fate.DropAfter : Fate.Answer;
        broker.Answers = request =>
        {
            if (!request.StartsWith("READ ", StringComparison.Ordinal))
            {
                return null;
            }

            clock.MoveOn(TimeSpan.FromMinutes(1));
            return "ERR unavailable: nobody leads";
        };
        using var harness = new CliHarness { Time = clock };

        var failed = await harness.RunAsync("import", file, "--topic", "logs", "--resume", "--addr", broker.Address);
        failed.Code.ShouldBe(3, failed.Error);
        failed.Error.ShouldMention("40 lines", "continue with --resume");
        broker.Script = (_, _) => Fate.Answer;
        broker.Answers = _ => null;
        var resumed = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");
        var again = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");

        resumed.Code.ShouldBe(0, resumed.Error);
        resumed.Error.ShouldMention("41", "already");
        again.Code.ShouldBe(0);
        again.Error.ShouldMention("'logs'", "already", "50 lines");
        broker.Entries("logs").Length.ShouldBe(50);
    }

    [Fact]
    public async Task Resume_AfterTheLineThatIsNotUtf8WasMended_HasEachLineOnce()
    {
        using var directory = new TempDirectory();
        var file = Write(
            directory, "in", "a\nb\n"u8.ToArray().Concat(new byte[] { (byte)'M', 0xFC, (byte)'\n', (byte)'d', (byte)'\n' }).ToArray());
        await using var broker = new FakeBroker();

        var stopped = await OneShotTests.Run(broker, "import", file, "--topic", "logs");
        stopped.Code.ShouldBe(1);
        stopped.Error.ShouldMention("line 3", "UTF-8");
        await File.WriteAllTextAsync(file, "a\nb\nMü\nd\n");
        var resumed = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");

        resumed.Code.ShouldBe(0, resumed.Error);
        broker.Entries("logs").ShouldBe(["a", "b", "Mü", "d"]);
    }

    [Fact]
    public async Task Resume_FileThatGrows_GoesOnWhereItEndedAndLeavesHalfALine()
    {
        using var directory = new TempDirectory();
        var file = Write(directory, "in", "a\nb\nhal"u8.ToArray());
        await using var broker = new FakeBroker();

        var first = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");
        first.Code.ShouldBe(0, first.Error);
        first.Error.ShouldMention("no newline");
        broker.Entries("logs").ShouldBe(["a", "b"]);
        await File.AppendAllTextAsync(file, "f a line\nc\n");
        var second = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");
        await File.AppendAllTextAsync(file, "d\n");
        var third = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");

        second.Code.ShouldBe(0, second.Error);
        third.Code.ShouldBe(0, third.Error);
        broker.Entries("logs").ShouldBe(["a", "b", "half a line", "c", "d"]);
    }

    [Fact]
    public async Task Resume_SomeoneElseWrote_IsRefused()
    {
        using var directory = new TempDirectory();
        string[] lines = ["a", "b", "c"];
        var file = Write(directory, "in", Encoding.UTF8.GetBytes("a\nb\nc\n"));
        await using var broker = new FakeBroker();
        broker.Put("logs", "a", "stranger");
        WriteState(file, broker, 1, lines, baseOffset: 0);

        var result = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");

        result.Code.ShouldBe(1);
        result.Error.ShouldMention("another record", "line 2", "offset 1");
        broker.Entries("logs").ShouldBe(["a", "stranger"]);
    }

    [Fact]
    public async Task Resume_TopicLostAcknowledgedLines_IsRefused()
    {
        using var directory = new TempDirectory();
        string[] lines = ["a", "b", "c"];
        var file = Write(directory, "in", Encoding.UTF8.GetBytes("a\nb\nc\n"));
        await using var broker = new FakeBroker();
        broker.Put("logs", "a");
        WriteState(file, broker, 2, lines, baseOffset: 0);

        var result = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");

        result.Code.ShouldBe(1);
        result.Error.ShouldMention("'logs'", "ends before", "line 2");
        broker.Entries("logs").ShouldBe(["a"]);
    }

    [Fact]
    public async Task Resume_DamagedStateFile_IsRefused()
    {
        using var directory = new TempDirectory();
        var file = Write(directory, "in", "a\n"u8.ToArray());
        await File.WriteAllTextAsync(ImportStateFile.PathBeside(file), "{\"version\":1");
        await using var broker = new FakeBroker();

        var result = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");

        result.Code.ShouldBe(1);
        result.Error.ShouldMention(file, "JSON");
    }

    [Fact]
    public async Task Import_LineTooLong_SaysWhichAndImportsWhatIsBefore()
    {
        await using var broker = new FakeBroker { FrameBytesMax = 300 };
        var max = 300 - "PUT logs ".Length;
        using var harness = new CliHarness { Text = "a\n" + new string('x', max) + "\n" + new string('y', max + 1) + "\nnot reached\n" };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--max-frame-bytes", "300", "--addr", broker.Address);

        result.Code.ShouldBe(1);
        result.Error.ShouldMention("line 3", $"{max} bytes", "--max-frame-bytes", "2 lines");
        broker.Entries("logs").ShouldBe(["a", new string('x', max)]);
    }

    [Fact]
    public async Task Import_LineIsNotUtf8_SaysWhichAndImportsWhatIsBefore()
    {
        await using var broker = new FakeBroker();
        using var harness = new CliHarness { Input = new MemoryStream([.. "a\nb\n"u8, 0xFF, (byte)'\n', .. "c\n"u8]) };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--addr", broker.Address);

        result.Code.ShouldBe(1);
        result.Error.ShouldMention("line 3", "UTF-8");
        broker.Entries("logs").ShouldBe(["a", "b"]);
    }

    [Fact]
    public async Task Import_BrokerRefusesALine_ExitsWith1AndSaysHowMuchIsImported()
    {
        await using var broker = new FakeBroker { Script = (text, _) => text == "PUT logs c" ? Fate.Refuse : Fate.Answer };
        using var harness = new CliHarness { Text = "a\nb\nc" };

        var result = await harness.RunAsync("import", "-", "--topic", "logs", "--addr", broker.Address);

        result.Code.ShouldBe(1);
        result.Error.ShouldMatch(@"\Awalrus-cli: ERR disk full;[^;\n]* 2 lines\n\z");
    }

    [Fact]
    public async Task Import_SeveralPartitions_RefusesResumeAndStopsWhenTheOutcomeIsUnknown()
    {
        using var directory = new TempDirectory();
        var file = Write(directory, "in", "a\nb\n"u8.ToArray());
        await using var broker = new FakeBroker();
        broker.Register("logs", 2);

        var resume = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");
        broker.Script = (text, _) => text.StartsWith("PUT", StringComparison.Ordinal) ? Fate.DropAfter : Fate.Answer;
        var broken = await OneShotTests.Run(broker, "import", file, "--topic", "logs");

        resume.Code.ShouldBe(2);
        resume.Error.ShouldMention("--resume", "one partition");
        broken.Code.ShouldBe(3);
        broken.Error.ShouldMention("several partitions");
    }

    [Theory]
    [InlineData(0, "no line")]
    [InlineData(5_000, "3,000 lines")] // A line that is longer than all before it ends a round of requests.
    [InlineData(15_000, "8,192 lines")]
    public async Task Import_Interrupted_ExitsWith130AndKeepsTheState(int line, string said)
    {
        using var directory = new TempDirectory();
        var file = Write(directory, "in", Sample(20_000));
        await using var broker = new FakeBroker();
        using var harness = new CliHarness();
        broker.Script = (text, _) =>
        {
            if (text.StartsWith($"PUT logs {line} ", StringComparison.Ordinal))
            {
                harness.Interrupts.Raise();
                return Fate.DropAfter; // Or what stands behind it could land while the next run sends it again.
            }

            return Fate.Answer;
        };

        var stopped = await harness.RunAsync("import", file, "--topic", "logs", "--addr", broker.Address);
        broker.Script = (_, _) => Fate.Answer;
        var resumed = await OneShotTests.Run(broker, "import", file, "--topic", "logs", "--resume");

        stopped.Code.ShouldBe(130);
        stopped.Error.ShouldMention("interrupted", said, "continue with --resume");
        resumed.Code.ShouldBe(0, resumed.Error);
        broker.Entries("logs").ShouldBe(Encoding.UTF8.GetString(Sample(20_000)).TrimEnd('\n').Split('\n'));
    }

    [Fact]
    public async Task Export_SeveralPartitionsAndJson_WritesOneAfterTheOther()
    {
        await using var broker = new FakeBroker();
        broker.Register("logs", 2);
        broker.Put("logs", "a", "b\nB", "c");

        (await OneShotTests.Run(broker, "export", "logs", "--values-only")).Out.ShouldBe("a\nc\nb\nB\n");
        (await OneShotTests.Run(broker, "export", "logs", "-", "--output", "json")).Out.ShouldBe(
            """
            {"partition":0,"segment":1,"index":0,"offset":0,"value":"a","key":null,"headers":[],"timestamp":0,"time":"1970-01-01T00:00:00+00:00"}
            {"partition":0,"segment":1,"index":1,"offset":1,"value":"c","key":null,"headers":[],"timestamp":0,"time":"1970-01-01T00:00:00+00:00"}
            {"partition":1,"segment":1,"index":0,"offset":0,"value":"b\nB","key":null,"headers":[],"timestamp":0,"time":"1970-01-01T00:00:00+00:00"}

            """.ReplaceLineEndings("\n"));
    }

    [Theory]
    [InlineData("mknod out c 1 3", "test -c out")]
    [InlineData("mkfifo out; timeout 2m cat out >copy 2>&1 &", "test -p out")]
    [InlineData("touch target; ln -s target out", "test -L out && grep -qx a target")]
    public async Task Export_ToADevicePipeOrLink_DoesNotReplaceIt(string create, string check)
    {
        using var directory = new TempDirectory();
        await using var broker = new FakeBroker();
        broker.Register("logs", 1);
        broker.Put("logs", "a");
        Assert.SkipUnless(OperatingSystem.IsLinux() && await RunAsync(create) == 0, "Needs Linux, and root for a device.");

        var result = await OneShotTests.Run(broker, "export", "logs", directory.File("out"));

        result.Code.ShouldBe(0, result.Error);
        (await RunAsync(check)).ShouldBe(0);

        async Task<int> RunAsync(string script)
        {
            await using var shell = Testing.Processes.ChildProcess.Start("sh", ["-c", script], directory.Path);
            return await shell.WaitForExitAsync();
        }
    }

    [Fact]
    public async Task Export_Fails_LeavesNoFile()
    {
        using var directory = new TempDirectory();
        await using var broker = new FakeBroker();

        var result = await OneShotTests.Run(broker, "export", "nope", directory.File("out"));

        result.Code.ShouldBe(1);
        Directory.GetFiles(directory.Path).ShouldBeEmpty();
    }

    [Fact]
    public void Reconciliation_AnyPrefixLanded_FindsExactlyThatPrefix()
    {
        var gen =
            from lines in Gen.Choose(0, 3).Select(number => $"{number}").ListOf()
            from landed in Gen.Choose(0, lines.Count)
            from acknowledged in Gen.Choose(0, lines.Count)
            select (Lines: lines.ToArray(), Landed: landed, Acknowledged: acknowledged);

        Prop.ForAll(gen.ToArbitrary(), sample =>
        {
            var batch = new LineBatch();
            foreach (var line in sample.Lines)
            {
                batch.Add(Encoding.UTF8.GetBytes(line), sourceEnd: 0);
            }

            var reconciliation = new Reconciliation(batch, first: 0, sample.Acknowledged);
            foreach (var line in sample.Lines[..sample.Landed])
            {
                reconciliation.Observe(Encoding.UTF8.GetBytes(line));
            }

            var expected = sample.Landed == sample.Lines.Length ? ReconcileOutcome.AllPresent
                : sample.Landed < sample.Acknowledged ? ReconcileOutcome.AcknowledgedMissing
                : ReconcileOutcome.TopicEnded;
            return reconciliation.Present == sample.Landed && reconciliation.Outcome == expected;
        }).ShouldHold();
    }

    /// <summary>Real-looking lines: their number, then empty ones, long ones, carriage returns and several scripts.</summary>
    private static byte[] Sample(int lines)
    {
        var text = new StringBuilder();
        for (var line = 0; line < lines; line++)
        {
            text.Append((line % 7) switch
            {
                0 => $"{line} größe 日本語 🦭",
                3 => $"{line} " + new string('x', line % 1_000),
                5 when line % 35 != 5 => string.Empty,
                6 => $"{line} dos\r",
                _ => $"{line} plain",
            }).Append('\n');
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }

    private static string Write(TempDirectory directory, string name, byte[] content)
    {
        var path = directory.File(name);
        File.WriteAllBytes(path, content);
        return path;
    }

    private static void WriteState(string file, FakeBroker broker, int acknowledged, string[] lines, long baseOffset)
    {
        var content = File.ReadAllBytes(file);
        long BytesOf(int count) => lines[..count].Sum(line => Encoding.UTF8.GetByteCount(line) + 1L);
        var source = new SourceIdentity(
            content.Length,
            new DateTimeOffset(File.GetLastWriteTimeUtc(file), TimeSpan.Zero),
            content.Length,
            Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(content)));
        var state = new ImportState(
            ImportState.CurrentVersion,
            source,
            broker.Address,
            "logs",
            baseOffset,
            acknowledged,
            acknowledged == 0 ? 0 : BytesOf(acknowledged - 1),
            BytesOf(acknowledged),
            Complete: false);
        new ImportStateFile(ImportStateFile.PathBeside(file)).Save(state);
    }
}
