using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Reports the partitions in which a failover may have cut off acknowledged records. Omits internal topics.</summary>
internal static class LossWarnings
{
    /// <summary>Bounds the status document.</summary>
    public const int WarningsMax = 20;

    public static readonly TimeSpan ReportedFor = TimeSpan.FromDays(30);

    public static IEnumerable<string> Of(ClusterMetadata state, DateTimeOffset now)
    {
        EntryTimestamp oldest = EntryTimestamp.From(now - ReportedFor);
        string[] warnings =
        [
            .. from item in state.Partitions()
               where !item.Topic.IsInternal && item.Partition.Loss?.Time > oldest
               select Describe(item.Topic.Name, item.Id.Number, item.Partition.Loss!),
        ];
        return warnings.Length <= WarningsMax
            ? warnings
            : [.. warnings[..WarningsMax], $"possible data loss in {warnings.Length} partitions in all: the log lists them as event 2221"];
    }

    private static string Describe(TopicName topic, PartitionNumber partition, PartitionLoss loss)
    {
        string warning = $"possible data loss in topic {topic}, partition {partition}: after a lost disk or a power failure, "
            + $"any records from offset {loss.From} on were lost";
        return loss.ResumeAt > loss.From ? $"{warning}. New records continue at offset {loss.ResumeAt}" : warning;
    }
}
