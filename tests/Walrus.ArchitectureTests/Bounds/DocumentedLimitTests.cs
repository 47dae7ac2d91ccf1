using System.Globalization;

namespace Walrus.ArchitectureTests.Bounds;

/// <summary>The limits in the manual match the code.</summary>
public sealed class DocumentedLimitTests
{
    private static readonly string Operations = Repository.Read("docs/operations.md");

    public static TheoryData<string, string, string[]> Rows => new()
    {
        { "`--max-frame-bytes BYTES`", $"{Limits.FrameBytesDefault}", [$"{Limits.FrameBytesMin} to {Limits.FrameBytesMax}"] },
        { "`--max-connections N`", $"{Limits.ConnectionsDefault}", [] },
        {
            "`--idle-frame-timeout TIME`",
            $"{Limits.FrameIdleDefault.TotalSeconds}s",
            [$"`{Limits.FrameIdleMin.TotalMilliseconds}ms` to `{Limits.FrameIdleMax.TotalMinutes}m`"]
        },
        {
            "`--journal-file-bytes BYTES`",
            $"{Limits.JournalFileBytesDefault}",
            [$"{Limits.JournalFileBytesMin} to {Limits.JournalFileBytesMax}"]
        },
        { "`--journal-files N`", $"{Limits.JournalFilesDefault}", [$"{Limits.JournalFilesMin} to {Limits.JournalFilesMax}"] },
        {
            @"`--fsync each\|none\|INTERVAL`",
            "each",
            [$"`{Limits.FsyncIntervalMin.TotalMilliseconds}ms` to `{Limits.FsyncIntervalMax.TotalSeconds}s`"]
        },
        { "`WALRUS_MAX_SEGMENT_ENTRIES`", $"{Limits.SegmentEntriesDefault}", [] },
        {
            "`WALRUS_MONITOR_CHECK_MS`",
            $"{Limits.MonitorIntervalDefault.TotalMilliseconds}",
            [$"at least {Limits.MonitorIntervalMin.TotalMilliseconds}"]
        },
    };

    [Theory]
    [MemberData(nameof(Rows))]
    public void Configuration_FlagOrVariable_StatesTheDefaultAndTheRangeOfTheLimits(string name, string fallback, string[] ranges)
    {
        string row = Repository.Read("docs/configuration.md").Split('\n')
            .Where(line => line.StartsWith($"| {name} |", StringComparison.Ordinal)).ShouldHaveSingleItem();

        row.ShouldStartWith($"| {name} | {fallback} |");
        foreach (string range in ranges)
        {
            row.ShouldContain(range);
        }
    }

    [Fact]
    public void LimitsPage_NativeConnection_HasTheLimitsOfTheWindow()
    {
        string page = Repository.Read("docs/limits.md");
        string requests = Text(Limits.RequestsInFlightMax);
        int reads = Limits.CursorReadsInFlightMax;

        page.ShouldContain($"| {requests} and {Mebibytes(Limits.RequestBytesInFlightMax)}, including {reads} reads");
        page.ShouldContain($"| {Mebibytes(Limits.ReplyBytesInFlightMax)}, and the responses to those {reads} reads");
    }

    [Fact]
    public void Operations_Stopping_StatesBothWaits()
    {
        string section = Section("## Stopping");

        section.ShouldContain($"({Limits.ShutdownDrainMax.TotalSeconds} s at most");
        section.ShouldContain($"({Limits.ShutdownCloseMax.TotalSeconds} s at most)");
    }

    [Theory]
    [InlineData("Records in a batch", Limits.BatchEntriesMax)]
    [InlineData("Headers of a record", Limits.EntryHeadersMax)]
    [InlineData("Partitions of a topic", Limits.TopicPartitionsMax)]
    [InlineData("Replicas of a partition", Limits.ReplicationFactorMax)]
    [InlineData("Nodes of a cluster", Limits.ClusterNodesMax)]
    [InlineData("HTTP connections", Limits.HttpConnectionsMax)]
    [InlineData("Members of a Kafka group", Kafka.KafkaLimits.GroupMembersMax)]
    [InlineData("Locked records of a queue", Limits.GroupInFlightMax)]
    [InlineData("One transaction", Kafka.KafkaLimits.TransactionPartitionsMax)]
    [InlineData("Subject name", Limits.SubjectBytesMax)]
    public void LimitsPage_Row_BeginsWithTheEnforcedLimit(string name, int limit) =>
        Repository.Read("docs/limits.md").ShouldContain($"| {name} | {Text(limit)}");

    private static string Section(string heading)
    {
        int start = Operations.IndexOf(heading + "\n", StringComparison.Ordinal);
        start.ShouldBeGreaterThanOrEqualTo(0, heading);
        int end = Operations.IndexOf("\n## ", start + heading.Length, StringComparison.Ordinal);
        return Operations[start..(end < 0 ? Operations.Length : end)].ReplaceLineEndings(" ");
    }

    private static string Text(int number) => number.ToString("N0", CultureInfo.InvariantCulture);

    private static string Mebibytes(int bytes) => $"{bytes / (1024 * 1024)} MiB";
}
