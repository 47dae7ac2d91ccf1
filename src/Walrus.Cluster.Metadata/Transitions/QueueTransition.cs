namespace Walrus.Cluster.Metadata;

/// <summary>Changes the queue settings of a group.</summary>
internal static class QueueTransition
{
    public static MetadataTransition Configure(ClusterMetadata state, ConfigureQueue command)
    {
        if (state.Queues.Of(command.Group) == command.Settings)
        {
            return MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied));
        }

        if (command.Version != state.Queues.Version || !command.Settings.ShareTopics.All(state.Topics.ContainsKey))
        {
            return MetadataTransition.Rejected(state, MetadataError.ConfigurationChanged);
        }

        QueueTable queues = state.Queues.With(command.Group, command.Settings);
        return queues.Size > QueueTable.SizeMax
            ? MetadataTransition.Rejected(state, MetadataError.TooManyQueues)
            : MetadataTransition.Done(state with { Queues = queues }, new MetadataResult(MetadataOutcome.Done));
    }
}
