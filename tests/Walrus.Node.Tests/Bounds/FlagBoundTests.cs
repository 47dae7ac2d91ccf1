using System.Globalization;
using Walrus.Broker.Configuration;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Node.Options;
using Walrus.Storage;

namespace Walrus.Node.Tests.Bounds;

/// <summary>
/// Every flag and variable with a range: the bound itself is taken, one beyond is refused, and nothing given means the default.
/// </summary>
public sealed class FlagBoundTests
{
    public static TheoryData<string, long> NumbersAtTheBound => new()
    {
        { "--max-frame-bytes", FrameLimits.BytesMin },
        { "--max-frame-bytes", FrameLimits.BytesMax },
        { "--max-connections", 1 },
        { "--max-connections", ClientFlags.ConnectionCountMax },
        { "--journal-files", LogOptions.JournalFileCountMin },
        { "--journal-files", LogOptions.JournalFileCountMax },
        { "--journal-file-bytes", LogOptions.JournalFileBytesMin },
        { "--journal-file-bytes", LogOptions.JournalFileBytesMax },
        { "--node-id", 1 },
        { "--node-id", NodeId.NodeIdMax },
        { "--repair-rate", 1 << 20 },
        { "--repair-rate", 1L << 40 },
        { "--balance-rate", 0 },
        { "--balance-rate", SegmentPeers.RepairBytesPerSecond },
        { "--compaction-rate", 1 << 20 },
        { "--compaction-memory-bytes", NodeOptions.CompactionMemoryBytesMax },
        { "--scrub-rate", 0 },
        { "--scrub-rate", BackgroundFlags.ScrubBytesPerSecondMax },
    };

    public static TheoryData<string, string> OneBeyond => new()
    {
        { "--max-frame-bytes", Text(FrameLimits.BytesMin - 1) },
        { "--max-frame-bytes", Text(FrameLimits.BytesMax + 1L) },
        { "--max-connections", "0" },
        { "--max-connections", Text(ClientFlags.ConnectionCountMax + 1L) },
        { "--journal-files", Text(LogOptions.JournalFileCountMin - 1) },
        { "--journal-files", Text(LogOptions.JournalFileCountMax + 1L) },
        { "--journal-file-bytes", Text(LogOptions.JournalFileBytesMin - 4096) },
        { "--journal-file-bytes", Text(LogOptions.JournalFileBytesMax + 4096) },
        { "--node-id", Text(NodeId.NodeIdMax + 1) },
        { "--repair-rate", "0" },
        { "--balance-rate", Text(SegmentPeers.RepairBytesPerSecond + 1) },
        { "--compaction-rate", "0" },
        { "--compaction-memory-bytes", Text(NodeOptions.CompactionMemoryBytesMax + 1) },
        { "--scrub-rate", Text(BackgroundFlags.ScrubBytesPerSecondMax + 1) },
        { "--scrub-every", Milliseconds(BackgroundFlags.ScrubEveryMin, -1) },
        { "--failure-timeout", "999ms" },
        { "--failure-timeout", "61s" },
        { "--scrub-every", "367d" },
        { "--scrub-every", "2147483647d" },
        { "--idle-frame-timeout", Milliseconds(ClientFlags.FrameIdleMin, -1) },
        { "--idle-frame-timeout", Milliseconds(ClientFlags.FrameIdleMax, +1) },
        { "--fsync", Milliseconds(FsyncSchedule.IntervalMin, -1) },
        { "--fsync", Milliseconds(FsyncSchedule.IntervalMax, +1) },
    };

    [Theory]
    [MemberData(nameof(NumbersAtTheBound))]
    public void Flag_NumberAtTheBound_IsTaken(string flag, long value)
    {
        NodeOptions options = Run([flag, Text(value)]);

        long taken = flag switch
        {
            "--max-frame-bytes" => options.FrameBytesMax,
            "--max-connections" => options.ConnectionsMax,
            "--journal-files" => options.JournalFiles,
            "--node-id" => options.NodeId.Value,
            "--repair-rate" => options.RepairBytesPerSecond,
            "--balance-rate" => options.BalanceBytesPerSecond,
            "--compaction-rate" => options.CompactionBytesPerSecond,
            "--compaction-memory-bytes" => options.CompactionMemoryBytes ?? 0,
            "--scrub-rate" => options.Scrub.BytesPerSecond,
            _ => options.JournalFileBytes,
        };
        taken.ShouldBe(value);
    }

    [Theory]
    [MemberData(nameof(OneBeyond))]
    public void Flag_OneBeyondTheBound_IsAUsageErrorOfOneLineThatNamesTheFlag(string flag, string value)
    {
        string line =
            CommandLine.Parse([flag, value], new Dictionary<string, string>(), "0").ShouldBeOfType<OptionsOutcome.UsageError>().Line;

        line.ShouldStartWith(flag);
        line.ShouldContain($"'{value}'");
        line.ShouldNotContain('\n');
    }

    [Fact]
    public void Flag_TimeAtTheBound_IsTaken()
    {
        foreach (TimeSpan idle in new[] { ClientFlags.FrameIdleMin, ClientFlags.FrameIdleMax })
        {
            Run(["--idle-frame-timeout", Milliseconds(idle, 0)]).FrameIdleMax.ShouldBe(idle);
        }

        foreach (TimeSpan interval in new[] { FsyncSchedule.IntervalMin, FsyncSchedule.IntervalMax })
        {
            Run(["--fsync", Milliseconds(interval, 0)]).Fsync.Interval.ShouldBe(interval);
        }
    }

    /// <summary>The rule that a usage error quotes is written by hand for times: it has to say what the limits say.</summary>
    [Fact]
    public void UsageError_OfATime_StatesTheRangeOfTheLimits()
    {
        string text = CommandLine.Parse(["--idle-frame-timeout", "x"], new Dictionary<string, string>(), "0")
            .ShouldBeOfType<OptionsOutcome.UsageError>().Line;

        text.ShouldContain($"from {ClientFlags.FrameIdleMin.TotalMilliseconds}ms to {ClientFlags.FrameIdleMax.TotalMinutes}m");
    }

    [Fact]
    public void Options_NothingGiven_AreTheDefaultsOfTheLimits()
    {
        NodeOptions options = Run([]);

        options.FrameBytesMax.ShouldBe(FrameLimits.BytesDefault);
        options.ConnectionsMax.ShouldBe(NodeOptions.ConnectionsDefault);
        options.FrameIdleMax.ShouldBe(NodeOptions.FrameIdleDefault);
        options.JournalFileBytes.ShouldBe(LogOptions.JournalFileBytesDefault);
        options.JournalFiles.ShouldBe(LogOptions.JournalFileCountDefault);
        options.SegmentEntriesMax.ShouldBe(TopicConfiguration.SegmentEntriesDefault);
        options.MonitorInterval.ShouldBe(NodeOptions.MonitorIntervalDefault);
    }

    [Fact]
    public void MonitorInterval_AtTheBound_IsTaken()
    {
        foreach (TimeSpan interval in new[] { EnvironmentSettings.MonitorIntervalMin, EnvironmentSettings.MonitorIntervalMax })
        {
            NodeOptions options = Run([], Milliseconds(interval));

            options.MonitorInterval.ShouldBe(interval);
            options.Warnings.ShouldBeEmpty();
        }
    }

    [Fact]
    public void MonitorInterval_OneBeyondTheBound_IsRaisedOrFallsBackWithAWarning()
    {
        TimeSpan one = TimeSpan.FromMilliseconds(1);
        foreach ((TimeSpan asked, TimeSpan taken) in new[]
        {
            (EnvironmentSettings.MonitorIntervalMin - one, EnvironmentSettings.MonitorIntervalMin),
            (EnvironmentSettings.MonitorIntervalMax + one, NodeOptions.MonitorIntervalDefault),
        })
        {
            NodeOptions options = Run([], Milliseconds(asked));

            options.MonitorInterval.ShouldBe(taken);
            options.Warnings.ShouldHaveSingleItem().ShouldContain(Milliseconds(asked));
        }
    }

    private static NodeOptions Run(string[] args, string? monitorMilliseconds = null)
    {
        Dictionary<string, string> environment = [];
        if (monitorMilliseconds is not null)
        {
            environment["WALRUS_MONITOR_CHECK_MS"] = monitorMilliseconds;
        }

        return CommandLine.Parse(args, environment, "0").ShouldBeOfType<OptionsOutcome.Run>().Options;
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Milliseconds(TimeSpan time) => Text((long)time.TotalMilliseconds);

    private static string Milliseconds(TimeSpan time, int more) => Text((long)time.TotalMilliseconds + more) + "ms";
}
