using Walrus.Cluster.Metadata;

namespace Walrus.Benchmarks.Cluster;

/// <summary>Commands with all that a cluster of today keeps of them.</summary>
internal static class NewestLevel
{
    public static BootstrapCluster Of(BootstrapCluster command) =>
        command with { Level = FormatLevel.Newest, Seed = command.Cluster.Value };

    public static CreateTopic Of(CreateTopic command) => command with { Uuid = TopicUuid.Of(Guid.NewGuid()) };

    /// <summary>A segment of <paramref name="entries"/> of 1 KB, written from the one time to the other.</summary>
    public static CompleteSeal Of(CompleteSeal command, long entries, DateTimeOffset from, DateTimeOffset until) =>
        entries == 0
            ? command
            : command with
            {
                Facts = new SealedSegmentStats(entries * 1_024, new SegmentTimes(EntryTimestamp.From(from), EntryTimestamp.From(until))),
            };
}
