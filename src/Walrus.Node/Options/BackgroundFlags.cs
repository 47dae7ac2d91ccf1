using System.CommandLine;
using Walrus.Broker.Configuration;
using Walrus.Cluster;

namespace Walrus.Node.Options;

/// <summary>The flags of repair, disk balancing, compaction and checksum verification.</summary>
internal sealed class BackgroundFlags
{
    /// <summary>Maximum configurable scrub rate.</summary>
    public const long ScrubBytesPerSecondMax = 1L << 40;

    /// <summary>Minimum interval between scrub passes.</summary>
    public static readonly TimeSpan ScrubEveryMin = TimeSpan.FromMilliseconds(100);

    /// <summary>Maximum interval between scrub passes.</summary>
    public static readonly TimeSpan ScrubEveryMax = TimeSpan.FromDays(366);

    private readonly Option<long> _repairRate = FlagFactory.Number(
        "--repair-rate", "BYTES",
        "Maximum rate at which this node copies sealed replicas from other nodes, in bytes per second. At least 1048576.",
        SegmentPeers.RepairBytesPerSecond, 1 << 20, 1L << 40);

    private readonly Option<long> _balanceRate = FlagFactory.Number(
        "--balance-rate", "BYTES", "Rate at which sealed replicas move from fuller to emptier disks, in bytes per second. 0 disables it.",
        NodeOptions.BalanceBytesPerSecondDefault, 0, SegmentPeers.RepairBytesPerSecond);

    private readonly Option<long> _compactionRate = FlagFactory.Number(
        "--compaction-rate", "BYTES", "Maximum rate at which log compaction reads records, in bytes per second.",
        NodeOptions.CompactionBytesPerSecondDefault, 1 << 20, 1L << 40);

    private readonly Option<long> _compactionMemoryBytes = FlagFactory.Number(
        "--compaction-memory-bytes",
        "BYTES",
        "Memory limit of a compaction pass, at 32 bytes per key. Values below 1 MiB count as 1 MiB. 0 derives it from the heap limit.",
        0,
        0,
        NodeOptions.CompactionMemoryBytesMax);

    private readonly Option<long> _scrubRate = FlagFactory.Number(
        "--scrub-rate", "BYTES", "Rate of background checksum verification of replicas, in bytes per second. 0 disables it.",
        ScrubOptions.BytesPerSecondDefault, 0, ScrubBytesPerSecondMax);

    private readonly Option<TimeSpan> _scrubEvery = FlagFactory.Flag(
        "--scrub-every",
        "TIME",
        "Interval between background checksum verification passes.",
        ScrubOptions.EveryDefault,
        "a time from 100ms to 366d such as 12h",
        TryScrubEvery);

    public Option[] All => [_repairRate, _balanceRate, _compactionRate, _compactionMemoryBytes, _scrubRate, _scrubEvery];

    public NodeOptions Apply(ParseResult parsed, NodeOptions options) => options with
    {
        RepairBytesPerSecond = parsed.GetValue(_repairRate),
        BalanceBytesPerSecond = parsed.GetValue(_balanceRate),
        CompactionBytesPerSecond = parsed.GetValue(_compactionRate),
        CompactionMemoryBytes = parsed.GetValue(_compactionMemoryBytes) is > 0 and var keyMap ? keyMap : null,
        Scrub = new ScrubOptions(parsed.GetValue(_scrubRate), parsed.GetValue(_scrubEvery)),
    };

    private static bool TryScrubEvery(string text, out TimeSpan every) =>
        FlagParsers.TryDuration(text, ScrubEveryMin, ScrubEveryMax, out every);
}
