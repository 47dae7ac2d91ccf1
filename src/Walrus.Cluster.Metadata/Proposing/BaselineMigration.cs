namespace Walrus.Cluster.Metadata;

/// <summary>Plans the commands that raise an older cluster to <see cref="FormatLevel.Baseline"/> without deleting a record.</summary>
public static class BaselineMigration
{
    /// <summary>True if the state is below the baseline, so that only the metadata's replay may act on it.</summary>
    public static bool IsDue(ClusterMetadata state) => state.Level < FormatLevel.Baseline;

    /// <summary>True if the raise creates the cluster secret, which every member then receives.</summary>
    public static bool SharesSecret(ClusterMetadata state) => state.Level < FormatLevel.Two;

    /// <summary>Returns the next command, or null if none is due. Any node may propose it, any number of times.</summary>
    public static MetadataCommand? Next(ClusterMetadata state, Guid seed)
    {
        if (!IsDue(state))
        {
            return null;
        }

        if (FindUncompacted(state).FirstOrDefault() is not { } topic)
        {
            return new RaiseLevel(FormatLevel.Baseline, seed);
        }

        // An empty policy keeps every record, as release 0.1.1267 did even for compact,delete. The retention settings stay for later.
        ExtraTopicSettings keepsAll = topic.Configuration.Extra.With(ExtraTopicSettings.CleanupPolicy, "")!;
        return new ConfigureTopic(topic.Id, topic.ConfigurationVersion, topic.Configuration with { Extra = keepsAll });
    }

    /// <summary>Returns the topics that ask for compaction, but have kept their history because their level had none.</summary>
    public static IEnumerable<TopicMetadata> FindUncompacted(ClusterMetadata state) =>
        state.Topics.Values.Where(topic => topic.Configuration.Extra.IsCompacted && !state.Compacts(topic));
}
