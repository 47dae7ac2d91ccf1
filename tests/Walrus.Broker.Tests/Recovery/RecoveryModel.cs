using System.Collections.Immutable;
using Confluent.Kafka;

namespace Walrus.Broker.Tests.Recovery;

internal sealed record ModelTopic(string Name, string CleanupPolicy, bool IsTiered, bool HasRetention, int SegmentRecords)
{
    public const int PartitionCount = 2;

    public bool IsCompacted => CleanupPolicy.Contains("compact", StringComparison.Ordinal);

    public bool AllowsDeletion => CleanupPolicy.Contains("delete", StringComparison.Ordinal);

    public IEnumerable<TopicPartition> Partitions => Enumerable.Range(0, PartitionCount).Select(number => new TopicPartition(Name, number));
}

/// <summary>A committed record. <paramref name="Value"/> is null for a tombstone.</summary>
internal sealed record ModelRecord(TopicPartition Partition, long Offset, string Key, string? Value);

/// <summary>What clients have committed, or what a recovered cluster returns.</summary>
internal sealed record RecoveryModel
{
    /// <summary>The records of each transaction. A record outside a transaction is a commit of its own.</summary>
    public ImmutableList<ModelRecord[]> Commits { get; init; } = [];

    /// <summary>The log start offsets. A missing one is 0.</summary>
    public ImmutableDictionary<TopicPartition, long> Starts { get; init; } = [];

    /// <summary>The groups' offsets, each in the first partition of the first topic.</summary>
    public ImmutableDictionary<string, long> Offsets { get; init; } = [];

    public ImmutableDictionary<string, string> SessionTimeouts { get; init; } = [];

    /// <summary>The subject of each schema ID.</summary>
    public ImmutableDictionary<int, string> Schemas { get; init; } = [];

    /// <summary>A restore must return exactly this state, apart from what compaction and retention may remove.</summary>
    public IEnumerable<string> CheckRestore(RecoveryModel actual, IEnumerable<ModelTopic> topics) =>
    [
        .. topics.SelectMany(topic => topic.Partitions.SelectMany(partition => Check(actual, topic, partition, long.MaxValue))),
        .. Compare(Offsets, actual.Offsets),
        .. Compare(SessionTimeouts, actual.SessionTimeouts),
        .. Compare(Schemas, actual.Schemas),
    ];

    /// <summary>A rebuild must return every commit below <paramref name="safeEnds"/>, and each other one whole or not at all.</summary>
    public IEnumerable<string> CheckRebuild(
        RecoveryModel actual, IEnumerable<ModelTopic> topics, IReadOnlyDictionary<TopicPartition, long> safeEnds) =>
    [
        .. from topic in topics
           from partition in topic.Partitions
           from violation in topic.IsTiered
               ? Check(actual, topic, partition, safeEnds[partition])
               : actual.RecordsOf(partition).Select(static record => $"{record} was never uploaded")
           select violation,
        .. Compare(SessionTimeouts, actual.SessionTimeouts),
        .. actual.Schemas.Except(Schemas).Select(static schema => $"schema {schema} was never registered"),
    ];

    public ModelRecord[] RecordsOf(TopicPartition partition) =>
        [.. Commits.SelectMany(static commit => commit).Where(record => record.Partition == partition)];

    private static IEnumerable<string> Compare<T>(IReadOnlyCollection<T> expected, IReadOnlyCollection<T> actual) =>
        [.. expected.Except(actual).Select(item => $"{item} is lost"), .. actual.Except(expected).Select(item => $"{item} is wrong")];

    private IEnumerable<string> Check(RecoveryModel actual, ModelTopic topic, TopicPartition partition, long safeEnd)
    {
        (long deleted, long start) = (Starts.GetValueOrDefault(partition), actual.Starts[partition]);
        if (start < deleted || (start > deleted && !topic.HasRetention))
        {
            yield return $"{partition} starts at {start} instead of {deleted}";
        }

        ModelRecord[] present = actual.RecordsOf(partition);
        foreach (ModelRecord record in present.Except(RecordsOf(partition)))
        {
            yield return $"{record} was not committed";
        }

        foreach (ModelRecord[] commit in Commits)
        {
            ModelRecord[] own = [.. commit.Where(record => record.Partition == partition && record.Offset >= start)];
            bool isRequired = own.Any(record => record.Offset < safeEnd || present.Contains(record));
            foreach (ModelRecord record in own.Where(record => isRequired && !present.Contains(record) && !IsSuperseded(record)))
            {
                yield return $"{record} is missing from a commit of {own.Length} records";
            }
        }

        bool IsSuperseded(ModelRecord old) => topic.IsCompacted && present.Any(other => other.Key == old.Key && other.Offset > old.Offset);
    }
}
