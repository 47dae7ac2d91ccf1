namespace Walrus.Protocol;

/// <summary>
/// <c>BACKUP-CUT</c>: returns the end offsets of all partitions at a moment when no transaction is partly committed.
/// </summary>
internal sealed record BackupCutRequest : AdminRequest;

/// <summary><c>BACKUP-OFFSETS</c>: returns the offsets and configs of Kafka groups as they were at a cut.</summary>
/// <param name="Partition">An index into <see cref="BackupCutDocument.GroupLogEnds"/>.</param>
/// <param name="End">The value at that index.</param>
internal sealed record BackupOffsetsRequest(int Partition, long End) : AdminRequest;

/// <summary><c>PAUSE-COMPACTION</c>: keeps all nodes from starting compaction passes.</summary>
/// <param name="DurationMs">The duration, at most one minute. It replaces any earlier one, so 0 ends the pause.</param>
internal sealed record PauseCompactionRequest(int DurationMs) : AdminRequest;

/// <summary>A consistent cut through all logs: a transaction has either all or none of its commit markers below these offsets.</summary>
/// <param name="GroupLogEnds">The high watermark of each partition of the log that stores Kafka groups.</param>
/// <param name="Topics">All non-internal topics.</param>
internal sealed record BackupCutDocument(IReadOnlyList<long> GroupLogEnds, IReadOnlyList<TopicCutDocument> Topics);

/// <summary>One topic of a cut.</summary>
/// <param name="Id">The topic ID.</param>
/// <param name="Partitions">The partitions, by number.</param>
internal sealed record TopicCutDocument(long Id, IReadOnlyList<PartitionCutDocument> Partitions);

/// <summary>One partition of a cut.</summary>
/// <param name="Start">The log start offset.</param>
/// <param name="Stable">The last stable offset. Every transaction that starts below it has a marker below <paramref name="End"/>.</param>
/// <param name="End">The high watermark.</param>
internal sealed record PartitionCutDocument(long Start, long Stable, long End);
