using Walrus.Protocol;

namespace Walrus.Cli.Topics;

/// <summary>Detects changes after which a stored key maps to another partition. Each method returns a warning or null.</summary>
internal static class KeyMovement
{
    private const string Consequence =
        "existing keys can now map to other partitions, where a tombstone or a new value does not replace their old records";

    public static string? OfPartitioner(DescriptionDocument topic, string? previous) =>
        topic.Settings.Partitioner != previous && topic.Partitions.Count > 1 && MayHaveRecords(topic)
            ? $"the partitioner of '{topic.Name}' changed: {Consequence}"
            : null;

    public static string? OfAddedPartitions(DescriptionDocument topic)
    {
        var policy = topic.Configs?.GetValueOrDefault("cleanup.policy") ?? "";
        return policy.Contains("compact", StringComparison.Ordinal) && MayHaveRecords(topic)
            ? $"'{topic.Name}' is compacted: {Consequence}"
            : null;
    }

    private static bool MayHaveRecords(DescriptionDocument topic) =>
        topic.Partitions.Any(static partition => partition.End is null || partition.End != partition.Start);
}
