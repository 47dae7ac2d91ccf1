using System.Text.Json.Serialization;
using Walrus.Protocol;

namespace Walrus.Cli.Backup;

/// <summary>
/// What one backup is: everything but the entries, which lie in files beside it that several backups share. Backups are read for ever: a field may be added,
/// and none changes its meaning.
/// </summary>
/// <param name="Version">1.</param>
/// <param name="Time">The moment: every entry and every position that was acknowledged before is in it.</param>
/// <param name="Cluster">What SAVE said, without topics that went meanwhile.</param>
/// <param name="Positions">Where consumers had come to.</param>
/// <param name="Topics">The topics with their entries.</param>
internal sealed record BackupManifest(int Version, DateTimeOffset Time, SavedClusterDocument Cluster, PositionsDocument Positions, IReadOnlyList<BackupTopic> Topics)
{
    /// <summary>The version that this build writes.</summary>
    public const int CurrentVersion = 1;

    /// <summary>Entries in all topics.</summary>
    [JsonIgnore]
    public long Entries => Topics.Sum(topic => topic.Entries);

    /// <summary>Every file that it needs.</summary>
    [JsonIgnore]
    public IEnumerable<(BackupTopic Topic, BackupPartition Partition, BackupRun Run)> Files =>
        from topic in Topics
        from partition in topic.Partitions
        from run in partition.Runs
        select (topic, partition, run);
}

/// <summary>A topic in a backup.</summary>
/// <param name="Saved">What SAVE said of it.</param>
/// <param name="Partitions">Its partitions, in order.</param>
internal sealed record BackupTopic(SavedTopicDocument Saved, IReadOnlyList<BackupPartition> Partitions)
{
    /// <summary>How many entries there are, about: offsets without one are counted.</summary>
    [JsonIgnore]
    public long Entries => Partitions.Sum(partition => partition.End - partition.Start);

    /// <summary>Bytes of its files.</summary>
    [JsonIgnore]
    public long Bytes => Partitions.Sum(partition => partition.Runs.Sum(run => run.Bytes));
}

/// <summary>A partition in a backup.</summary>
/// <param name="Partition">From 0.</param>
/// <param name="Start">Its first offset.</param>
/// <param name="End">The offset behind its last entry.</param>
/// <param name="Runs">The files with its entries, in their order; each begins where the one before ends.</param>
internal sealed record BackupPartition(int Partition, long Start, long End, IReadOnlyList<BackupRun> Runs)
{
    /// <summary>The first offset from <see cref="Start"/> to <see cref="End"/> that no file covers; null when the partition is whole.</summary>
    [JsonIgnore]
    public long? FirstMissing => Runs.Aggregate(Start, (next, run) => run.First <= next ? Math.Max(next, run.End) : next) is var covered && covered < End ? covered : null;
}

/// <summary>A file with entries: a portable segment.</summary>
/// <param name="Segment">The segment's number.</param>
/// <param name="Epoch">How often the right to write it had changed hands.</param>
/// <param name="First">The first offset.</param>
/// <param name="End">The offset behind the last one.</param>
/// <param name="Bytes">The file's length.</param>
internal sealed record BackupRun(int Segment, long Epoch, long First, long End, long Bytes)
{
    /// <summary>What the file's header says.</summary>
    public PortableSegment Of(Guid topic, int partition) => new(topic, new PartitionNumber(partition), new SegmentNumber(Segment), new SegmentEpoch(Epoch), new Offset(First));
}

/// <summary>Generated so that the program needs no reflection. Unknown fields are skipped: a later build may have written them.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackupManifest))]
internal sealed partial class BackupJson : JsonSerializerContext;
