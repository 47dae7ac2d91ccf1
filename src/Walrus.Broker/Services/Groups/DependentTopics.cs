using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Broker.Services;

/// <summary>Extends a topic's <c>deletion.protection</c> to its schedule and its dead letters, which hold records of that topic.</summary>
internal sealed class DependentTopics(IClusterView view, TopicLookup topics, QueueRouter groups)
{
    /// <summary>Returns an error if a topic must not be deleted, or if that cannot be found out.</summary>
    public async ValueTask<BrokerError?> CheckDeletionAsync(TopicMetadata topic)
    {
        if (!topic.IsSchedule && topic.Configuration.Extra.Find(QueueConfig.AcceptsDeadLetters) is null)
        {
            return null;
        }

        if (await topics.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        ClusterMetadata state = view.State;
        if (topic.Configuration.Extra.ScheduleTarget is { } target && state.FindTopic(target)?.Configuration.Extra.IsProtected == true)
        {
            return Protected(topic.Name, "schedule", target);
        }

        string[] writers = [.. state.Queues.WithDeadLettersIn(topic.Name)];
        foreach (TopicMetadata source in state.Topics.Values.Where(one => one.Configuration.Extra.IsProtected && one.Id != topic.Id))
        {
            foreach (string group in writers)
            {
                QueueRpcResponse queue = await groups.DescribeAsync(source.Id, new CursorName(group), CancellationToken.None);
                if (queue.Status != CursorStatus.Empty)
                {
                    return GroupAdminService.ErrorOf(queue, source.Name) ?? Protected(topic.Name, "dead letters", source.Name);
                }
            }
        }

        return null;
    }

    private static BrokerError Protected(TopicName topic, string content, TopicName owner) =>
        BrokerError.Rejected(MetadataResult.Reject(MetadataError.TopicProtected)) with
        {
            Message = $"invalid request: topic {topic} holds the {content} of the protected topic {owner}; "
                + $"set deletion.protection=false on {owner} to delete it",
        };
}
