using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker;

/// <summary>Explains why a consumer group has not caught up with a topic.</summary>
internal static class GroupWatch
{
    /// <summary>Returns null if no partition has lag. A partition without a committed offset counts from its start.</summary>
    public static async Task<string?> FindLagAsync(BrokerServices services, string name, TopicMetadata topic)
    {
        Result<GroupDetailsDocument> found = await services.Blockers.AddAsync(
            await services.ConsumerGroups.DescribeAsync(name, topic.Name, static _ => true), static _ => true);
        if (found.Error is { } error)
        {
            return error.Message;
        }

        GroupOffsetDocument[] known = [.. found.Value.Groups.SelectMany(static group => group.Offsets)];
        GroupOffsetDocument[] unread = await Task.WhenAll(Enumerable.Range(0, topic.Partitions.Length)
            .Except(known.Select(static row => row.Partition))
            .Select(partition => services.ConsumerGroups.AddLagAsync(new(topic.Name.Value, partition, null, null, null, null))));
        string[] behind = [.. known.Concat(unread).Where(static row => row.Lag != 0).Select(Describe)];
        if (behind.Length == 0)
        {
            return null;
        }

        string state = found.Value.Groups switch
        {
            [] => "The group does not exist. The topic's groups are: " + await ListAsync(services, topic),
            [{ Kind: GroupKind.Kafka } group, ..] => $"The group is {group.State}, and its member count is {group.Members.Count}.",
            _ => "The native group has not acknowledged all records.",
        };
        return string.Join('\n', [state, .. behind.Take(20)]);
    }

    private static async Task<string> ListAsync(BrokerServices services, TopicMetadata topic)
    {
        Result<GroupSummaryDocument[]> groups = await services.ConsumerGroups.ListAsync(topic.Name, static _ => true);
        return groups.Error?.Message ?? string.Join(", ", groups.Value.Select(static group => group.Group).DefaultIfEmpty("none"));
    }

    private static string Describe(GroupOffsetDocument row) => $"  partition {row.Partition}: "
        + (row.Offset is null ? "no committed offset" : $"offset {row.Offset}")
        + (row.End is null ? ", no leader" : $", end {row.End}, lag {row.Lag}")
        + (row.BlockedBy is null ? "" : $", blocked by the open transaction of '{row.BlockedBy}'");
}
