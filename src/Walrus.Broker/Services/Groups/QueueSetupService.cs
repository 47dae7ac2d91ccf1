using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Creates a queue with its dead letters. It changes nothing that exists, so it can be repeated.</summary>
internal sealed class QueueSetupService(IClusterView view, TopicService topics, QueueConfigService configs, GroupAdminService groups)
{
    /// <summary><paramref name="authorize"/> is called with the dead-letter topic.</summary>
    public async ValueTask<BrokerError?> CreateAsync(TopicName topic, CreateQueueRequest request, Func<TopicName, BrokerError?> authorize)
    {
        Result<QueueSettings> settings = await configs.FindAsync(request.Group);
        if (settings.Error is not null || !GroupAdminService.TryParseName(request.Group, out CursorName group))
        {
            return settings.Error ?? BrokerError.Invalid(GroupErrors.InvalidGroupName(request.Group));
        }

        string name = settings.Value.Text(QueueConfig.DeadLetterTopic) ?? QueueDefaults.DeadLetterTopicOf(request.Group);
        if (!TopicName.TryParse(name, out TopicName letters) || letters == topic)
        {
            return BrokerError.Invalid($"invalid request: {name} cannot be the dead-letter topic of {topic}; choose another group name");
        }

        if (request.Partitions is < 1 or > PartitionNumber.PartitionsMax)
        {
            return BrokerError.Invalid(ErrorTexts.InvalidPartitionCount);
        }

        Func<ValueTask<BrokerError?>>[] steps =
        [
            () => new(authorize(letters)),
            () => topics.EnsureAsync(topic, request.Partitions),
            () => CreateLetterTopicAsync(letters),
            () => ConfigureAsync(request.Group, settings.Value, letters),
            () => CreateOffsetsAsync(topic, group),
        ];
        foreach (Func<ValueTask<BrokerError?>> step in steps)
        {
            if (await step() is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private async ValueTask<BrokerError?> CreateLetterTopicAsync(TopicName letters)
    {
        if (view.State.FindTopic(letters) is not null)
        {
            return QueueConfigService.FindDeadLetterProblem(view.State, letters) is { } problem
                ? BrokerError.Invalid($"invalid request: {problem}")
                : null;
        }

        SettingsPatch keepsEverything = new() { RetentionAge = new(TimeSpan.Zero), RetentionBytes = new(0) };
        return await topics.CreateAsync(letters, partitions: 1, keepsEverything.WithConfig(QueueConfig.AcceptsDeadLetters, "true"));
    }

    /// <summary>The defaults are listed as the application's, so that its options can change them.</summary>
    private async ValueTask<BrokerError?> ConfigureAsync(string group, QueueSettings stored, TopicName letters)
    {
        Dictionary<string, string?> defaults = new(StringComparer.Ordinal)
        {
            [QueueConfig.CopiesRecords.Name] = "true",
            [QueueConfig.DeadLetterTopic.Name] = letters.Value,
            [QueueConfig.DeliveryLimit.Name] = QueueDefaults.DeliveryLimit,
            [QueueConfig.Backoff.Name] = $"{Math.Min(QueueDefaults.BackoffMs, stored.Number(QueueConfig.BackoffMax))}",
        };
        Dictionary<string, string?> missing =
            defaults.Where(one => !stored.Configs.ContainsKey(one.Key)).ToDictionary(StringComparer.Ordinal);
        if (missing.Count > 0)
        {
            IEnumerable<string> declared = stored.Text(QueueConfig.Declared)?.Split(',').Where(stored.Configs.ContainsKey) ?? [];
            missing[QueueConfig.Declared.Name] = string.Join(',', declared.Union(missing.Keys, StringComparer.Ordinal));
        }

        return (await configs.ChangeAsync(group, missing)).Error;
    }

    /// <summary>The queue then has a lag before its first worker starts, and a Kafka consumer begins at the oldest record too.</summary>
    private async ValueTask<BrokerError?> CreateOffsetsAsync(TopicName topic, CursorName group)
    {
        if (view.State.FindTopic(topic) is not { } found)
        {
            return BrokerError.TopicGone(topic);
        }

        return await groups.CreateAtStartAsync(found, group);
    }
}
