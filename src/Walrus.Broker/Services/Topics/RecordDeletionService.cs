using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Deletes a topic's records before a <see cref="LogPosition"/>.</summary>
internal sealed class RecordDeletionService(OffsetResolver offsets, TopicService topics)
{
    /// <summary>As in Kafka, a topic that is only compacted rejects the deletion of records.</summary>
    public static bool IsAllowedIn(TopicMetadata topic) => topic.Configuration.Extra is not { IsCompacted: true, KeepsEverything: true };

    public async ValueTask<Result<OffsetsDocument>> DeleteAsync(TopicName name, RecordDeletionRequest request)
    {
        Result<(TopicMetadata Topic, PartitionOffsetDocument[] Offsets)> found =
            await offsets.ResolveAsync(name, request.Before, request.Partitions);
        if (found.Error is { } unresolved)
        {
            return unresolved;
        }

        (TopicMetadata topic, PartitionOffsetDocument[] targets) = found.Value;
        if (FindProblem(topic, targets, request) is { } problem)
        {
            return BrokerError.Invalid($"invalid request: {problem}");
        }

        return !request.DryRun && await DeleteAsync(topic, targets.Select(static at => (at.Partition, at.Offset))) is { } error
            ? error
            : new OffsetsDocument([.. targets.Select(at => at with { Previous = topic.Partitions[at.Partition].Start.Value })]);
    }

    /// <summary>Advances the log start offsets to resolved positions, whatever the cleanup policy is.</summary>
    public ValueTask<BrokerError?> DeleteAsync(TopicMetadata topic, IEnumerable<(int Partition, long Offset)> targets)
    {
        ImmutableArray<PartitionStart> starts =
        [
            .. from at in targets
               where at.Offset > topic.Partitions[at.Partition].Start.Value
               select new PartitionStart(topic.PartitionId(at.Partition), new Offset(at.Offset)),
        ];
        return starts.IsEmpty ? default : topics.DeleteRecordsAsync(starts);
    }

    private static string? FindProblem(TopicMetadata topic, PartitionOffsetDocument[] targets, RecordDeletionRequest request) =>
        request.Before switch
        {
            _ when !IsAllowedIn(topic) => $"topic {topic.Name} is only compacted; produce tombstones, or set cleanup.policy=compact,delete",
            { Kind: LogPositionKind.Offset } when request.Partitions is null && targets.Length > 1 =>
                $"topic {topic.Name} has several partitions; name those that the offset applies to",
            { Kind: LogPositionKind.Offset, Value: var offset } when targets.FirstOrDefault(at => offset > at.End) is { } at =>
                $"offset {offset} is beyond the last stable offset {at.End} of partition {at.Partition}; use 'end' to delete all records",
            var position => PositionTime.FindAmbiguity(position),
        };
}
