namespace Walrus.Cluster.Metadata;

/// <summary>Applies cluster bootstrap and configuration commands.</summary>
internal static class ClusterTransitions
{
    public static MetadataTransition Found(ClusterMetadata state, BootstrapCluster command)
    {
        if (command.Cluster == ClusterId.None)
        {
            return MetadataTransition.Rejected(state, MetadataError.InvalidValue);
        }

        if (state.Cluster != ClusterId.None)
        {
            return state.Cluster == command.Cluster
                ? MetadataTransition.Unchanged(state, Answer(MetadataOutcome.AlreadyApplied, state))
                : MetadataTransition.Rejected(state, MetadataError.WrongCluster);
        }

        if (!command.Configuration.TopicDefaults.IsValid)
        {
            return MetadataTransition.Rejected(state, MetadataError.InvalidConfiguration);
        }

        ClusterMetadata after = state with { Cluster = command.Cluster, Configuration = command.Configuration };
        after = command.Level > FormatLevel.First ? LevelTransition.Raise(after, command.Level, command.Seed) : after;
        return MetadataTransition.Done(after, Answer(MetadataOutcome.Done, after), new ClusterFounded(after.Cluster));
    }

    public static MetadataTransition Configure(ClusterMetadata state, SetClusterConfiguration command)
    {
        MetadataResult? unchanged = !command.Configuration.TopicDefaults.IsValid ? MetadataResult.Reject(MetadataError.InvalidConfiguration)
            : state.Configuration == command.Configuration ? Answer(MetadataOutcome.AlreadyApplied, state)
            : state.ConfigurationVersion != command.Expected
                ? MetadataResult.Reject(MetadataError.ConfigurationChanged) with { Version = state.ConfigurationVersion }
            : null;
        if (unchanged is not null)
        {
            return MetadataTransition.Unchanged(state, unchanged);
        }

        ClusterMetadata after =
            state with { Configuration = command.Configuration, ConfigurationVersion = state.ConfigurationVersion.Next };
        return MetadataTransition.Done(
            after, Answer(MetadataOutcome.Done, after), new ClusterConfigured(after.ConfigurationVersion, after.Configuration));
    }

    private static MetadataResult Answer(MetadataOutcome outcome, ClusterMetadata state) =>
        new(outcome) { Version = state.ConfigurationVersion };
}
