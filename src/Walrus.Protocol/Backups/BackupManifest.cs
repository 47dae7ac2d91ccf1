using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>
/// The metadata of a backup, or of a cluster's tiered storage. Manifests are stored, so fields may be added but never change meaning.
/// </summary>
/// <param name="Version">The format version.</param>
/// <param name="Time">The backup includes all entries and offsets acknowledged before this time.</param>
/// <param name="Cluster">The cluster metadata, as returned by the SAVE command.</param>
/// <param name="Positions">The consumer offsets.</param>
/// <param name="Topics">The topics and their segment files.</param>
internal sealed record BackupManifest(
    int Version, DateTimeOffset Time, SavedClusterDocument Cluster, PositionsDocument Positions, IReadOnlyList<BackupTopic> Topics)
{
    /// <summary>The version that this build writes.</summary>
    public const int CurrentVersion = 1;

    /// <summary>The schema registry. Null in backups of clusters below format level 2.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RegistryCopy? Registry { get; init; }

    /// <summary>What the backup lacks or cannot guarantee. Null in backups of releases up to 0.1.1536.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>The messages that a restore prints. Transactions exist from format level 2.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> AllWarnings => Warnings ?? (Cluster.Level < 2
        ? []
        : ["an older walrus-cli wrote this backup, so it can hold only a part of a transaction: upgrade the backup job's walrus-cli"]);

    /// <summary>True if the cluster had no log compaction, which exists from format level 2.</summary>
    [JsonIgnore]
    public bool PredatesCompaction => Cluster.Level < 2;

    /// <summary>The approximate number of records in all topics of the backup.</summary>
    [JsonIgnore]
    public long Entries => Topics.Sum(topic => topic.Entries);

    /// <summary>All segment files of the backup.</summary>
    [JsonIgnore]
    public IEnumerable<(BackupTopic Topic, BackupPartition Partition, BackupRun Run)> Files =>
        from topic in Topics
        from partition in topic.Partitions
        from run in partition.Runs
        select (topic, partition, run);
}

/// <summary>A topic's metadata and partitions in a backup.</summary>
internal sealed record BackupTopic(SavedTopicDocument Saved, IReadOnlyList<BackupPartition> Partitions)
{
    /// <summary>The number of records, including transaction markers.</summary>
    [JsonIgnore]
    public long Entries => Partitions.Sum(partition => partition.CountRecordsBefore(partition.End));

    /// <summary>The total size of the topic's backup files, in bytes.</summary>
    [JsonIgnore]
    public long Bytes => Partitions.Sum(partition => partition.Runs.Sum(run => run.Bytes));
}

/// <summary>A partition's offset range (end exclusive) and its contiguous segment files, in order.</summary>
internal sealed record BackupPartition(int Partition, long Start, long End, IReadOnlyList<BackupRun> Runs)
{
    /// <summary>
    /// In tiered storage: the end offset of the newest object, or 0 if there is none. Null in backups, and in the manifests of releases
    /// that deleted objects before they saved the new <see cref="Start"/>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? UploadedEnd { get; init; }

    /// <summary>
    /// The first offset from <see cref="Start"/> to <see cref="End"/> that no file covers. Null if the files cover the whole range.
    /// </summary>
    [JsonIgnore]
    public long? FirstMissing =>
        Runs.Aggregate(Start, (next, run) => run.First <= next ? Math.Max(next, run.End) : next) is var covered && covered < End
            ? covered
            : null;

    /// <summary>Counts the records from <see cref="Start"/> on. A file that is only partly in the range gives an upper bound.</summary>
    public long CountRecordsBefore(long end)
    {
        long count = 0;
        foreach (BackupRun run in Runs)
        {
            long offsets = Math.Min(run.End, end) - Math.Max(run.First, Start);
            count += Math.Clamp(offsets, 0, run.Records ?? long.MaxValue);
        }

        return count;
    }
}

/// <summary>
/// One segment file of a backup, with its offset range (end exclusive). <paramref name="Epoch"/> is opaque: among a segment's files with
/// the same value, an offset always identifies the same record.
/// </summary>
internal sealed record BackupRun(int Segment, long Epoch, long First, long End, long Bytes)
{
    /// <summary>The number of records in the file. Null in tiered storage, and in backups of releases up to 0.3.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Records { get; init; }

    public PortableSegment Of(Guid topic, int partition) =>
        new(topic, new PartitionNumber(partition), new SegmentNumber(Segment), new SegmentEpoch(Epoch), new Offset(First));
}

/// <summary>
/// The source-generated JSON serializer for backup manifests. Unknown fields are skipped, because a later version may have written them.
/// </summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackupManifest))]
internal sealed partial class BackupJson : JsonSerializerContext;
