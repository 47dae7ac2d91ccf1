using System.Globalization;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Native.Connections;
using Walrus.Broker.Hosting;
using Walrus.Cluster.Metadata;
using Walrus.Node.Options;
using Walrus.Storage;

namespace Walrus.ArchitectureTests.Bounds;

/// <summary>The limits in the manual match the code.</summary>
public sealed class DocumentedLimitTests
{
    private static readonly string Operations = Repository.Read("docs/operations.md");

    public static TheoryData<string, string, string[]> Rows => new()
    {
        { "`--max-frame-bytes BYTES`", $"{FrameLimits.BytesDefault}", [$"{FrameLimits.BytesMin} to {FrameLimits.BytesMax}"] },
        { "`--max-connections N`", $"{NodeOptions.ConnectionsDefault}", [] },
        {
            "`--idle-frame-timeout TIME`",
            $"{NodeOptions.FrameIdleDefault.TotalSeconds}s",
            [$"`{ClientFlags.FrameIdleMin.TotalMilliseconds}ms` to `{ClientFlags.FrameIdleMax.TotalMinutes}m`"]
        },
        {
            "`--journal-file-bytes BYTES`",
            $"{LogOptions.JournalFileBytesDefault}",
            [$"{LogOptions.JournalFileBytesMin} to {LogOptions.JournalFileBytesMax}"]
        },
        {
            "`--journal-files N`",
            $"{LogOptions.JournalFileCountDefault}",
            [$"{LogOptions.JournalFileCountMin} to {LogOptions.JournalFileCountMax}"]
        },
        {
            @"`--fsync each\|none\|INTERVAL`",
            "each",
            [$"`{FsyncSchedule.IntervalMin.TotalMilliseconds}ms` to `{FsyncSchedule.IntervalMax.TotalSeconds}s`"]
        },
        { "`WALRUS_MAX_SEGMENT_ENTRIES`", $"{TopicConfiguration.SegmentEntriesDefault}", [] },
        {
            "`WALRUS_MONITOR_CHECK_MS`",
            $"{NodeOptions.MonitorIntervalDefault.TotalMilliseconds}",
            [$"at least {EnvironmentSettings.MonitorIntervalMin.TotalMilliseconds}"]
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
        string requests = Text(WindowLimits.RequestsInFlightMax);
        int reads = WindowLimits.CursorReadsInFlightMax;

        page.ShouldContain($"| {requests} and {Mebibytes(WindowLimits.RequestBytesInFlightMax)}, including {reads} reads");
        page.ShouldContain($"| {Mebibytes(WindowLimits.ReplyBytesInFlightMax)}, and the responses to those {reads} reads");
    }

    [Fact]
    public void Operations_Stopping_StatesBothWaits()
    {
        string section = Section("## Stopping");

        section.ShouldContain($"({NodeHost.ShutdownDrainMax.TotalSeconds} s at most");
        section.ShouldContain($"({NodeHost.ShutdownCloseMax.TotalSeconds} s at most)");
    }

    [Theory]
    [InlineData("Records in a batch", BatchLimits.EntriesMax)]
    [InlineData("Headers of a record", BatchLimits.EntryHeadersMax)]
    [InlineData("Partitions of a topic", PartitionNumber.PartitionsMax)]
    [InlineData("Replicas of a partition", NodeId.ReplicationFactorMax)]
    [InlineData("Nodes of a cluster", NodeId.ClusterNodesMax)]
    [InlineData("HTTP connections", Listeners.HttpConnectionsMax)]
    [InlineData("Members of a Kafka group", Kafka.KafkaLimits.GroupMembersMax)]
    [InlineData("Locked records of a queue", QueueLimits.InFlightMax)]
    [InlineData("One transaction", Kafka.KafkaLimits.TransactionPartitionsMax)]
    [InlineData("Subject name", SchemaLimits.SubjectBytesMax)]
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
