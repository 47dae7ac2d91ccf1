using System.Globalization;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Rejects a <c>min.insync.replicas</c> that acknowledgements would not meet. As in Kafka, the replica count caps it.</summary>
internal static class MinInSyncRule
{
    /// <summary>Returns why a change is invalid, or null. A value that an older release accepted does not block other changes.</summary>
    public static string? FindProblem(TopicConfiguration before, TopicConfiguration after, ClusterMetadata state)
    {
        string? problem = FindProblem(after, state);
        return problem == FindProblem(before, state) ? null : problem;
    }

    private static string? FindProblem(TopicConfiguration topic, ClusterMetadata state)
    {
        if (!int.TryParse(topic.Extra.Find(TopicConfig.MinInSync), CultureInfo.InvariantCulture, out int asked) || asked == 1)
        {
            return null;
        }

        TopicSettings settings = topic.OverDefaults(state.Configuration.TopicDefaults);
        if (settings.Acks != AckPolicy.Quorum && settings.ReplicationFactor > 1)
        {
            return $"{TopicConfig.MinInSync}={asked} needs the topic setting acks=quorum: set that, or remove {TopicConfig.MinInSync}";
        }

        // The topic has fewer replicas while the cluster has fewer nodes.
        int present = Math.Min(settings.ReplicationFactor, PartitionReplicas.MembersOf(state));
        foreach (int replicas in (int[])[settings.ReplicationFactor, present])
        {
            int majority = (replicas / 2) + 1;
            if (Math.Min(asked, replicas) > majority)
            {
                return $"{TopicConfig.MinInSync}={asked} cannot be met, because a write is acknowledged by a majority, which is "
                    + $"{majority} of {replicas} replicas: set {TopicConfig.MinInSync}={majority}, or use more replicas";
            }
        }

        return null;
    }
}
