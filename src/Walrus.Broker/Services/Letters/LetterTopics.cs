using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Names and creates dead-letter topics.</summary>
internal sealed class LetterTopics(IClusterView view, TopicService topics, QueueConfigService configs)
{
    private static readonly SettingsPatch Settings =
        new SettingsPatch { RetentionAge = new(TimeSpan.Zero), RetentionBytes = new(0) }.WithConfig(QueueConfig.AcceptsDeadLetters, "true");

    /// <summary>Returns the configured topic, or <c>GROUP.dead</c>.</summary>
    public static TopicName NameOf(QueueSettings settings, string group) => settings.DeadLetterTopic ?? DefaultOf(group);

    /// <summary>Returns null if no topic can have letters of the group yet.</summary>
    public static TopicName? Find(ClusterMetadata state, string group)
    {
        QueueSettings settings = state.Queues.Of(group);
        TopicName name = NameOf(settings, group);
        return settings.DeadLetterTopic is not null || QueueConfigService.FindDeadLetterProblem(state, name) is null ? name : null;
    }

    /// <summary>A group's name may be too long for a topic's, or reserved.</summary>
    public static TopicName DefaultOf(string group) =>
        TopicName.TryParse($"{group}.dead", out TopicName name) && !name.IsReserved && !KafkaNames.IsReserved(name.Value)
            ? name
            : new TopicName($"{LetterGroups.HashOf(default, group)}.dead");

    /// <summary>
    /// Returns why a topic that exists cannot take dead letters, or null. A reader of the letters may have created it first, as an ordinary
    /// one. It is adopted only while it is empty, so that a wrong name puts no letters among other records.
    /// </summary>
    public async ValueTask<BrokerError?> CheckAsync(TopicMetadata topic)
    {
        if (QueueConfigService.FindDeadLetterProblem(view.State, topic.Name) is not { } problem)
        {
            return null;
        }

        BrokerError unfit = BrokerError.Invalid($"invalid request: {problem}");
        if (topic.IsMirror || topic.IsSchedule || topic.Configuration.Extra.Find(QueueConfig.AcceptsDeadLetters) is not null)
        {
            return unfit;
        }

        Result<(TopicMetadata Topic, PartitionEnd?[] Ends)> described = await topics.DescribeAsync(topic.Name);
        if (described.Error is not null || Array.Exists(described.Value.Ends, static end => end is null))
        {
            return described.Error ?? BrokerError.EndUnavailable;
        }

        return Array.TrueForAll(described.Value.Ends, static end => end?.HighWatermark == Offset.Zero) ? null : unfit;
    }

    /// <summary>Returns why the group's letters cannot be written until an operator acts, or null.</summary>
    public async ValueTask<Result<string?>> FindProblemAsync(string group)
    {
        QueueSettings settings = view.State.Queues.Of(group);
        TopicName name = NameOf(settings, group);
        string? problem = settings.DropsFailed ? null : QueueConfigService.FindDeadLetterProblem(view.State, name);
        if (problem is null || name != DefaultOf(group))
        {
            return problem;
        }

        if (view.State.FindTopic(name) is not { } topic || await CheckAsync(topic) is not { } error)
        {
            return default(string);
        }

        return error.Code == BrokerErrorCode.Unavailable ? error : problem;
    }

    /// <summary>Creates or adopts a topic, unless it takes dead letters already.</summary>
    public async ValueTask<BrokerError?> EnsureAsync(TopicName name)
    {
        BrokerError? uncreated = null;
        if (view.State.FindTopic(name) is null)
        {
            uncreated = await topics.CreateAsync(name, partitions: 1, Settings);
        }

        if (view.State.FindTopic(name) is not { } topic)
        {
            return uncreated ?? BrokerError.TopicGone(name);
        }

        if (QueueConfigService.FindDeadLetterProblem(view.State, name) is null)
        {
            return null;
        }

        return await CheckAsync(topic) ?? await topics.ConfigureAsync(name, Settings);
    }

    /// <summary>Prepares the default topic, and stores it in the group's configs, where backups and mirrors find it.</summary>
    public async ValueTask<BrokerError?> UseDefaultAsync(string group)
    {
        TopicName name = DefaultOf(group);
        return await EnsureAsync(name)
            ?? await configs.SetDefaultsAsync(group, (QueueConfig.DeadLetterTopic, name.Value), (QueueConfig.CopiesRecords, "true"));
    }
}
