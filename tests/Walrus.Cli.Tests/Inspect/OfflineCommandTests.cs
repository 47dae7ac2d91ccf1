using System.Text;
using System.Text.Json;
using Walrus.Cli.Tests.Commands;
using Walrus.Storage;
using Walrus.Storage.Journal;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Inspect;

/// <summary><c>inspect</c> and <c>repair</c> on real folders: what they print, how they end, and that they need no broker.</summary>
public sealed class OfflineCommandTests : IDisposable
{
    private readonly TempDirectory _temp = new();

    private string Root => Path.Combine(_temp.Path, "data");

    private string To => Path.Combine(_temp.Path, "new");

    [Fact]
    public async Task Inspect_WholeStore_PrintsTablesAndEndsWith0()
    {
        await MakeAsync();
        var result = await CliHarness.RunOnceAsync("inspect", Root, "--verify", "--topic", "logs");
        result.Code.ShouldBe(0, result.Error);
        result.Out.ShouldContain("opening would succeed: closed properly");
        result.Out.ShouldContain("intact: every batch was read");
        result.Out.ShouldContain("pack-0000000000000001.pack");
        result.Out.ShouldContain("SEALED END");
        result.Out.ShouldContain("value state: 3 B");
        result.Error.ShouldBeEmpty();
    }

    [Fact]
    public async Task Inspect_Json_HasTheDocumentedFields()
    {
        await MakeAsync();
        var result = await CliHarness.RunOnceAsync("inspect", Root, "--json", "--batches");
        result.Code.ShouldBe(0, result.Error);
        var lines = result.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        using var found = JsonDocument.Parse(lines[0]);
        var root = found.RootElement;
        root.EnumerateObject().Select(field => field.Name).ShouldBe(
            [
                "directory", "store_id", "is_in_use", "holder_process_id", "is_verified", "opening", "journal", "packs", "topics",
                "values", "damages", "foreign_files", "is_intact",
            ]);
        root.GetProperty("opening").GetProperty("report").GetProperty("bytes_cut").GetInt64().ShouldBe(0);
        root.GetProperty("journal")[0].GetProperty("state").GetString().ShouldBe("in_use");
        root.GetProperty("journal")[0].GetProperty("records").GetProperty("checkpoint_part").GetInt64().ShouldBePositive();
        var partition = root.GetProperty("topics")[0].GetProperty("partitions")[0];
        partition.GetProperty("end").GetInt64().ShouldBe(20);
        root.GetProperty("values")[0].GetProperty("name").GetString().ShouldBe("state");
        root.GetProperty("values")[0].GetProperty("value").GetBytesFromBase64().ShouldBe([1, 2, 3]);
        root.GetProperty("packs")[0].GetProperty("runs")[0].GetProperty("offsets").GetProperty("to").GetInt64().ShouldBe(20);

        using var batch = JsonDocument.Parse(lines[1]);
        batch.RootElement.GetProperty("topic").GetString().ShouldBe("logs");
        batch.RootElement.GetProperty("base").GetInt64().ShouldBe(0);
        lines.Length.ShouldBeGreaterThan(20);
    }

    [Fact]
    public async Task Inspect_Batches_AreLinesOfColumns()
    {
        await MakeAsync();
        var result = await CliHarness.RunOnceAsync("inspect", Root, "--batches");
        result.Out.ShouldContain("COMPRESSION");
        result.Out.Split('\n').Count(line => line.EndsWith("logs/0", StringComparison.Ordinal)).ShouldBeGreaterThanOrEqualTo(20);
    }

    [Fact]
    public async Task Inspect_Damage_IsOneLineEachAndEndsWith1()
    {
        await MakeAsync();
        Harm();
        var result = await CliHarness.RunOnceAsync("inspect", Root, "--verify");
        result.Code.ShouldBe(1);
        result.Out.ShouldContain("damage: ");
        result.Out.ShouldContain("(topic logs, partition 0, offset 7)");
        result.Out.ShouldContain("walrus-cli repair");
    }

    [Theory]
    [InlineData("inspect")]
    [InlineData("inspect", "nowhere")]
    [InlineData("repair", "nowhere", "--to", "new")]
    [InlineData("repair", "nowhere")]
    [InlineData("export", "logs", "--data-dir", "nowhere")]
    [InlineData("inspect", ".", "--topic", "a b")]
    [InlineData("repair", ".", "--to", "x", "--keep", "both")]
    public async Task Offline_Usage_IsOneLineAndEndsWith2(params string[] args)
    {
        string[] placed = [.. args.Select(arg => arg is "nowhere" or "new" ? Path.Combine(_temp.Path, arg) : arg)];
        var result = await CliHarness.RunOnceAsync(placed);
        result.Code.ShouldBe(2, result.Out);
        result.Error.TrimEnd().Split('\n').Length.ShouldBe(1);
        result.Error.ShouldStartWith("walrus-cli: ");
        Directory.Exists(Path.Combine(_temp.Path, "new")).ShouldBeFalse();
    }

    [Fact]
    public async Task Repair_DamagedStore_SavesTheRestAndSaysWhatIsLost()
    {
        await MakeAsync();
        Harm();
        var result = await CliHarness.RunOnceAsync("repair", Root, "--to", To);
        result.Code.ShouldBe(0, result.Error);
        result.Out.ShouldNotContain("salvaged");
        result.Out.ShouldContain("7 to 8 (exclusive)");
        result.Out.ShouldMention("1 record", "lost");

        var after = await CliHarness.RunOnceAsync("inspect", To, "--verify");
        after.Code.ShouldBe(0, after.Out);

        var again = await CliHarness.RunOnceAsync("repair", Root, "--to", To);
        again.Code.ShouldBe(2);
        again.Error.ShouldContain("not empty");
    }

    [Fact]
    public async Task Repair_Json_HasTheDocumentedFields()
    {
        await MakeAsync();
        Harm();
        var result = await CliHarness.RunOnceAsync("repair", Root, "--to", To, "--keep", "newest", "--output", "json");
        result.Code.ShouldBe(0, result.Error);
        using var report = JsonDocument.Parse(result.Out);
        var root = report.RootElement;
        root.EnumerateObject().Select(field => field.Name)
            .ShouldBe(["directory", "to", "keep", "topics", "damages", "entries", "bytes", "may_have_lost_more", "entries_lost"]);
        root.GetProperty("keep").GetString().ShouldBe("newest");
        var partition = root.GetProperty("topics")[0].GetProperty("partitions")[0];
        partition.GetProperty("kept").GetProperty("from").GetInt64().ShouldBe(8);
        partition.GetProperty("lost")[0].GetProperty("count").GetInt64().ShouldBe(1);
        partition.GetProperty("saved")[0].GetProperty("topic").GetString().ShouldBe("logs.salvaged-0");
    }

    [Fact]
    public async Task Export_DamagedStore_WritesTheRestAndSaysWhatIsMissing()
    {
        await MakeAsync();
        var whole = await CliHarness.RunOnceAsync("export", "logs", "--data-dir", Root, "--output", "json");
        whole.Code.ShouldBe(0, whole.Error);
        whole.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonElement.Parse(line).GetProperty("offset").GetInt64())
            .ShouldBe(Enumerable.Range(0, 20).Select(at => (long)at));

        Harm();
        var copy = Path.Combine(_temp.Path, "copy");
        var result = await CliHarness.RunOnceAsync("export", "logs", copy, "--values-only", "--data-dir", Root);
        result.Code.ShouldBe(1);
        result.Error.ShouldMention("missing", "7 to 8", "partition 0", "19 records", "'logs'", copy);
        File.ReadAllBytes(copy)
            .ShouldBe(Enumerable.Range(0, 20).Where(at => at != 7).SelectMany(at => (byte[])[.. Value(at), (byte)'\n']).ToArray());
    }

    /// <summary>
    /// The second segment begins before the end of the first one's copy, which was away when it was sealed; which is there twice; of the
    /// eleventh, a repair has put a part aside.
    /// </summary>
    [Theory]
    [InlineData(
        "__seg.1",
        1,
        "a0 a1 b2 b3 k5 k7 other",
        "missing: 4 to 5 (exclusive) of partition 0\nmissing: 6 to 7 (exclusive) of partition 0\n")]
    [InlineData("__seg.1.1", 0, "other", "")]
    [InlineData("__seg.1.0.2", 0, "b2 b3", "")]
    public async Task Export_OfABrokersTopic_WritesItsSegmentsInOrder(string name, int code, string entries, string error)
    {
        await using (var engine =
            await LogEngine.OpenAsync(new LogOptions { Directory = Root, JournalFileBytes = LogOptions.JournalFileBytesMin }))
        {
            (string Name, int Start, string[] Values)[] segments =
            [
                ("__seg.1.0.11", 5, ["k5"]),
                ("__seg.1.0.11.salvaged-7", 7, ["k7"]),
                ("__seg.1.0.2", 2, ["b2", "b3"]),
                ("__seg.1.0.2.1", 2, ["b2", "b3"]),
                ("__seg.1.0.1", 0, ["a0", "a1", "never-committed"]),
                ("__seg.1.1.1", 0, ["other"]), ("__seg.11.0.1", 0, ["of another topic"]), ("__seg.promises", 0, ["none"]),
            ];
            foreach (var segment in segments)
            {
                var log = (await engine.CreateTopicAsync(new TopicName(segment.Name), new Offset(segment.Start))).Partitions[0];
                foreach (var value in segment.Values)
                {
                    _ = await log.AppendAsync(Encoding.UTF8.GetBytes(value));
                }
            }
        }

        var result = await CliHarness.RunOnceAsync("export", name, "--data-dir", Root);

        result.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).ShouldBe(entries.Split(' '));
        result.Error.ShouldBe(error);
        result.Code.ShouldBe(code);
    }

    [Fact]
    public async Task Export_OfABrokersTopicWhoseFirstSegmentIsLost_SaysSo()
    {
        await using (var engine =
            await LogEngine.OpenAsync(new LogOptions { Directory = Root, JournalFileBytes = LogOptions.JournalFileBytesMin }))
        {
            _ = await (await engine.CreateTopicAsync(new TopicName("__seg.1.0.1"))).Partitions[0].AppendAsync(Value(7));
            _ = await (await engine.CreateTopicAsync(
                new TopicName("__seg.1.0.2"), new Offset(1))).Partitions[0].AppendAsync("left"u8.ToArray());
        }

        Harm();
        var result = await CliHarness.RunOnceAsync("export", "__seg.1", "--data-dir", Root);

        (result.Code, result.Out, result.Error).ShouldBe((1, "left\n", "missing: 0 to 1 (exclusive) of partition 0\n"));
    }

    /// <summary>After a power cut a broker would cut what lies behind the tear; here it can still be had.</summary>
    [Fact]
    public async Task Export_OfWhatLiesBehindATornEnd_WritesItAndSaysWhatIsMissing()
    {
        const int Length = 2 * JournalStage.StagedRecordBytesMax; // Not in the stage, which would have what the file lacks.
        await using (var engine =
            await LogEngine.OpenAsync(new LogOptions { Directory = Root, Fsync = FsyncSchedule.NoFsync, JournalFileBytes = 1024 * 1024 }))
        {
            var log = (await engine.CreateTopicAsync(new TopicName("logs"))).Partitions[0];
            for (var i = 5; i < 10; i++)
            {
                _ = await log.AppendAsync([.. Value(i), .. new byte[Length]]);
            }

            // Without a journal file that is being made for later, and gets its name meanwhile.
            foreach (var path in Directory.GetFiles(Root, "*", SearchOption.AllDirectories)
                .Where(path => Path.GetFileName(path) != "lock" && !path.EndsWith(".new", StringComparison.Ordinal)))
            {
                var copy = Path.Combine(To, Path.GetRelativePath(Root, path));
                Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
                File.Copy(path, copy);
            }
        }

        Harm(To);
        var result = await CliHarness.RunOnceAsync("export", "logs", "--data-dir", To, "--output", "json");

        result.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonElement.Parse(line).GetProperty("offset").GetInt64()).ShouldBe([0, 1, 3, 4]);
        (result.Code, result.Error).ShouldBe((1, "missing: 2 to 3 (exclusive) of partition 0\n"));
    }

    [Fact]
    public async Task Export_StoreWithoutTheTopicOrInUse_IsOneLineAndEndsWith1()
    {
        await MakeAsync();
        var unknown = await CliHarness.RunOnceAsync("export", "others", "--data-dir", Root);
        (unknown.Code, unknown.Out).ShouldBe((1, ""));
        unknown.Error.ShouldMention("no topic 'others'", $"`walrus-cli inspect {Root}`");

        await using var engine =
            await LogEngine.OpenAsync(new LogOptions { Directory = Root, JournalFileBytes = LogOptions.JournalFileBytesMin });
        var inUse = await CliHarness.RunOnceAsync("export", "logs", "--data-dir", Root);
        (inUse.Code, inUse.Out).ShouldBe((1, ""));
        inUse.Error.ShouldMention("in use", $"{Environment.ProcessId}");
    }

    [Fact]
    public async Task Inspect_RunningEngine_SaysSoAndRepairRefuses()
    {
        await using var engine =
            await LogEngine.OpenAsync(new LogOptions { Directory = Root, JournalFileBytes = LogOptions.JournalFileBytesMin });
        var result = await CliHarness.RunOnceAsync("inspect", Root);
        result.Code.ShouldBe(0, result.Out);
        result.Out.ShouldMention("in use", $"{Environment.ProcessId}");
        var repair = await CliHarness.RunOnceAsync("repair", Root, "--to", To);
        repair.Code.ShouldBe(1);
        repair.Error.ShouldMention("in use", $"{Environment.ProcessId}");
    }

    public void Dispose() => _temp.Dispose();

    private async Task MakeAsync()
    {
        await using var engine =
            await LogEngine.OpenAsync(new LogOptions { Directory = Root, JournalFileBytes = LogOptions.JournalFileBytesMin });
        var log = (await engine.CreateTopicAsync(new TopicName("logs"))).Partitions[0];
        for (var i = 0; i < 20; i++)
        {
            _ = await log.AppendAsync(Value(i));
        }

        await engine.SetValueAsync(new ValueName("state"), new byte[] { 1, 2, 3 });
    }

    /// <summary>A bit of entry 7, wherever it is.</summary>
    private void Harm(string? root = null)
    {
        foreach (var path in Directory.GetFiles(root ?? Root, "*", SearchOption.AllDirectories))
        {
            var bytes = File.ReadAllBytes(path);
            var at = bytes.AsSpan().IndexOf(Value(7));
            if (at >= 0)
            {
                bytes[at] ^= 1;
                File.WriteAllBytes(path, bytes);
            }
        }
    }

    private static byte[] Value(int i) => [.. Enumerable.Range(0, 40).Select(at => (byte)((at * i) + 3))];
}
