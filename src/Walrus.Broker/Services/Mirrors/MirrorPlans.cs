using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Decides how a mirror's requests change the metadata, without side effects.</summary>
internal static class MirrorPlans
{
    public static BrokerError NotAMirror(string topic) => BrokerError.Invalid(
        $"invalid request: topic {topic} has been promoted or deleted, or does not mirror this source; see `walrus-cli mirror status`");

    public static Result<TopicDefinition> Define(ClusterMetadata state, MirrorSyncRequest request) =>
        KafkaNames.IsReserved(request.Topic) ? BrokerError.Invalid($"invalid request: {KafkaNames.ReservedReason(request.Topic)}")
        : request.Starts.Count is < 1 or > PartitionNumber.PartitionsMax || request.Starts.Any(static start => start < 0)
            ? BrokerError.Invalid($"invalid request: topic {request.Topic} needs 1 to {PartitionNumber.PartitionsMax} partitions")
        : Configure(state, TopicConfiguration.Default, request).Map(configuration =>
            new TopicDefinition(new TopicName(request.Topic), request.Starts.Count)
            {
                Starts = [.. request.Starts.Select(static start => new Offset(start))],
                Configuration = configuration,
            });

    public static Result<MetadataCommand?> Update(
        ClusterMetadata state, MirrorSyncRequest request, Func<TopicConfiguration, TopicConfiguration, string?> findProblem)
    {
        if (state.FindTopic(new TopicName(request.Topic)) is not { IsMirror: true, Configuration: var before } topic
            || before.Extra.Mirror!.Source != request.Source)
        {
            return NotAMirror(request.Topic);
        }

        return Configure(state, before, request).Then(after =>
            findProblem(before, after) is { } problem ? BrokerError.Invalid(ErrorTexts.InvalidSettings(problem)) : Change(topic, after));
    }

    /// <summary>A source does not tell when a topic has gained partitions, so a promotion counts as that.</summary>
    public static Result<MetadataCommand?> Promote(ClusterMetadata state, MirrorPromotionRequest request, DateTimeOffset now)
    {
        if (state.FindTopic(new TopicName(request.Topic)) is not { Configuration.Extra.Mirror: { } mirror } topic
            || topic.Id.Value != request.Id)
        {
            return NotAMirror(request.Topic);
        }

        TopicConfiguration configuration = topic.Configuration;
        TopicGrowth growth = new(now.ToUnixTimeMilliseconds(), []);
        if (topic is { IsMirror: true, Partitions.Length: > 1 }
            && configuration.Extra.With(ExtraTopicSettings.PartitionsAdded, growth.ToString()) is { } extra)
        {
            configuration = configuration with { Extra = extra };
        }

        MirrorState promoted = new(mirror.Source, mirror.CaughtUpMs, mirror.PromotedEnd ?? request.End);
        return With(configuration, promoted).Then(after => Change(topic, after));
    }

    /// <summary>Keeps a running mirror from writing offsets. A seal is renewed after half of its time.</summary>
    public static Result<MetadataCommand?> Seal(ClusterMetadata state, MirrorOffsetsRequest request, DateTimeOffset now)
    {
        if (state.FindTopic(new TopicId(request.Id)) is not { IsMirror: true, Configuration.Extra.Mirror: { } mirror } topic)
        {
            return NotAMirror(request.Topic);
        }

        if (!topic.FollowsSourceAt(now + (MirrorState.SealTime / 2)))
        {
            return default(MetadataCommand);
        }

        MirrorState sealedState = mirror with { SealedUntilMs = (now + MirrorState.SealTime).ToUnixTimeMilliseconds() };
        return With(topic.Configuration, sealedState).Then(after => Change(topic, after));
    }

    public static string[] FindIgnored(MirrorSyncRequest request) =>
        [.. request.Configs.Where(static one => Normalize(one) is null && PartitionerOf(one) is null).Select(static one => one.Key)];

    private static Result<MetadataCommand?> Change(TopicMetadata topic, TopicConfiguration after) =>
        after == topic.Configuration ? (MetadataCommand?)null : new ConfigureTopic(topic.Id, topic.ConfigurationVersion, after);

    /// <summary>Copies the configs. A value that equals a fixed default does not become an override.</summary>
    private static Result<TopicConfiguration> Configure(ClusterMetadata state, TopicConfiguration before, MirrorSyncRequest request)
    {
        TopicSettings defaults = state.Configuration.TopicDefaults;
        SettingsPatch patch = (request.Resets ?? []).Where(static name => name is not null && TopicConfig.All.ContainsKey(name))
            .Aggregate(new SettingsPatch(), static (all, name) => all.WithConfig(name, null));
        foreach (KeyValuePair<string, string> config in request.Configs)
        {
            if (Normalize(config) is { } value)
            {
                patch = patch.WithConfig(config.Key, value == TopicConfig.All[config.Key].Default ? null : value);
            }
        }

        // A schedule topic uses its target's.
        if (!request.Configs.ContainsKey(ScheduleNames.Target) && ChoosePartitioner(state, before, request) is { } partitioner)
        {
            patch = patch with { Partitioner = new(partitioner) };
        }

        MirrorState mirror = new(request.Source, Math.Max(before.Extra.Mirror?.CaughtUpMs ?? 0, request.CaughtUpMs))
        {
            FollowsStart = request.Trims is not null,
            SealedUntilMs = before.Extra.Mirror?.SealedUntilMs,
        };
        return SettingsMapper.Apply(patch, before, defaults).Then(after => With(after, mirror));
    }

    /// <summary>Returns the partitioner to store, or null for no change.</summary>
    private static Partitioner? ChoosePartitioner(ClusterMetadata state, TopicConfiguration before, MirrorSyncRequest request)
    {
        if (request.Configs.Select(PartitionerOf).FirstOrDefault(static one => one is not null) is not { } source)
        {
            // A Kafka source has none, so its copy gets that of a new topic.
            return before.Extra.Mirror is null ? state.WithPartitioner(before)?.Extra.Partitioner : null;
        }

        // In an older topic without a partitioner, each producer has its own hash. Its copy must not have one either.
        bool isUnset = source == Partitioner.Crc32C && !request.Configs.ContainsKey(SettingNames.OwnPartitioner);
        Partitioner present = before.Extra.Partitioner ?? state.Configuration.TopicDefaults.Partitioner;
        return isUnset && present == source ? null : source;
    }

    private static Partitioner? PartitionerOf(KeyValuePair<string, string> config) =>
        config.Key is ExtraTopicSettings.PartitionerName or SettingNames.OwnPartitioner ? Partitioners.Find(config.Value) : null;

    private static string? Normalize(KeyValuePair<string, string> config) =>
        config.Value is { } value ? TopicConfig.All.GetValueOrDefault(config.Key)?.Normalize(value) : null;

    private static Result<TopicConfiguration> With(TopicConfiguration configuration, MirrorState mirror) =>
        configuration.Extra.With(MirrorState.SettingName, mirror.ToString()) is { } extra
            ? configuration with { Extra = extra }
            : BrokerError.Invalid(ErrorTexts.InvalidSettings(
                $"the mirror's source must be ASCII, and all settings must fit in {ExtraTopicSettings.KeptSettingsCharsMax} characters"));
}
