using System.Collections.Immutable;
using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>How one group retries the records of one topic.</summary>
internal sealed record RetryPolicy(int DeliveryLimit, int LocksMax, TimeSpan Backoff, TimeSpan BackoffMax)
{
    /// <summary>True if a record waits until every earlier record with its key is finished.</summary>
    public bool OrdersByKey { get; init; }

    /// <summary>True if the queue delivers nothing. Its consumers can still finish the records that they hold.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Returns the delay after a record's <paramref name="count"/>th failed delivery.</summary>
    public TimeSpan DelayAfter(int count) => TimeSpan.FromTicks((long)Math.Min(Math.ScaleB(Backoff.Ticks, count - 1), BackoffMax.Ticks));
}

/// <summary>The queue configs of a group name, and the topics that Kafka share consumers read under that name.</summary>
internal sealed record QueueSettings(ImmutableSortedDictionary<string, string> Configs, ImmutableSortedSet<TopicId> ShareTopics)
{
    /// <summary>Ten doubling delays last 17 minutes, so a record outlasts an outage of ten.</summary>
    public const int NativeDeliveryLimit = 11;

    public const int NativeBackoffMs = 1_000;

    public static QueueSettings None { get; } = new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal), []);

    public bool IsEmpty => Configs.IsEmpty && ShareTopics.IsEmpty;

    /// <summary>Null until the broker sets it at the group's first dead letter.</summary>
    public TopicName? DeadLetterTopic => Text(QueueConfig.DeadLetterTopic) is { } name ? new TopicName(name) : null;

    public bool OrdersByKey => string.Equals(Text(QueueConfig.Order), "key", StringComparison.OrdinalIgnoreCase);

    public bool IsPaused => IsOn(QueueConfig.Paused);

    public bool DropsFailed => string.Equals(Text(QueueConfig.FailedRecords), QueueConfig.Drop, StringComparison.OrdinalIgnoreCase);

    /// <summary>The configs that an application has set, and may change. All others belong to an operator.</summary>
    public IEnumerable<string> Declared => Text(QueueConfig.Declared)?.Split(',').Where(Configs.ContainsKey) ?? [];

    /// <summary>Returns the newest config that is set and that <paramref name="level"/> lacks, or null.</summary>
    public QueueConfig? FindAbove(FormatLevel level) =>
        QueueConfig.All.Where(config => config.Level > level && Configs.ContainsKey(config.Name)).MaxBy(static config => config.Level);

    public string? Text(QueueConfig config) => Configs.GetValueOrDefault(config.Name) ?? config.Default;

    /// <summary>Returns 0 for a config that has no value.</summary>
    public int Number(QueueConfig config) => int.Parse(Text(config) ?? "0", CultureInfo.InvariantCulture);

    public TimeSpan Duration(QueueConfig config) => TimeSpan.FromMilliseconds(Number(config));

    public bool IsOn(QueueConfig config) => bool.Parse(Text(config)!);

    /// <summary>A topic that Kafka's share consumers read has Kafka's defaults: five attempts without a delay.</summary>
    public RetryPolicy PolicyFor(TopicId topic)
    {
        bool isShared = ShareTopics.Contains(topic);
        int limit = NumberOr(QueueConfig.DeliveryLimit, NativeDeliveryLimit);
        int backoffMs = Math.Min(NumberOr(QueueConfig.Backoff, NativeBackoffMs), Number(QueueConfig.BackoffMax));
        return new(limit, Number(QueueConfig.LocksMax), TimeSpan.FromMilliseconds(backoffMs), Duration(QueueConfig.BackoffMax))
        {
            OrdersByKey = OrdersByKey,
            IsPaused = IsPaused,
        };

        int NumberOr(QueueConfig config, int native) => isShared || Configs.ContainsKey(config.Name) ? Number(config) : native;
    }

    /// <summary>Sets the configs that are missing, and lists them as the application's, so that its options can change them.</summary>
    public QueueSettings WithDefaults(params IEnumerable<(QueueConfig Config, string Value)> defaults)
    {
        Dictionary<string, string?> missing = new(StringComparer.Ordinal);
        foreach ((QueueConfig config, string value) in defaults.Where(one => !Configs.ContainsKey(one.Config.Name)))
        {
            missing[config.Name] = value;
        }

        return Declare(missing);
    }

    /// <summary>Applies an application's changes like <see cref="With"/>, and lists the configs as its own.</summary>
    public QueueSettings Declare(IReadOnlyDictionary<string, string?> changes)
    {
        if (changes.Count == 0)
        {
            return this;
        }

        QueueSettings after = With(changes);
        string[] owned = [.. Declared.Union(changes.Keys, StringComparer.Ordinal).Where(after.Configs.ContainsKey)];
        return after.WithList(owned.Order(StringComparer.Ordinal));
    }

    /// <summary>Applies changes without validating their values. An empty value restores the default.</summary>
    public QueueSettings With(IEnumerable<KeyValuePair<string, string?>> changes) => this with
    {
        Configs = changes.Aggregate(Configs, static (all, change) =>
            change.Value?.Trim() is [_, ..] value ? all.SetItem(change.Key, value)
            : QueueConfig.Find(change.Key) is null ? all.SetItem(change.Key, "")
            : all.Remove(change.Key)),
    };

    /// <summary>
    /// Applies changes like <see cref="With"/>. Unless they set <see cref="QueueConfig.Declared"/>, an operator has made them, so the
    /// application no longer owns the changed configs.
    /// </summary>
    public QueueSettings Change(IEnumerable<KeyValuePair<string, string?>> changes)
    {
        QueueSettings after = With(changes);
        string[] changed = [.. changes.Select(static change => change.Key)];
        if (changed.Contains(QueueConfig.Declared.Name) || after.Text(QueueConfig.Declared) is not { } declared)
        {
            return after;
        }

        return after.WithList(declared.Split(',').Except(changed, StringComparer.Ordinal));
    }

    /// <summary>Returns why the configs are invalid, or null.</summary>
    public string? FindProblem()
    {
        foreach ((string name, string value) in Configs)
        {
            if (QueueConfig.Find(name) is not { } config)
            {
                return $"unknown queue config {name}: use one of {string.Join(", ", QueueConfig.All.Select(static one => one.Name))}";
            }

            if (!config.IsValid(value))
            {
                return $"invalid value for {name}: set {config.Expected}";
            }
        }

        return Number(QueueConfig.HeartbeatInterval) >= Number(QueueConfig.SessionTimeout)
            ? $"{QueueConfig.SessionTimeout.Name} must be greater than {QueueConfig.HeartbeatInterval.Name}"
            : Number(QueueConfig.Backoff) > Number(QueueConfig.BackoffMax)
                ? $"{QueueConfig.BackoffMax.Name} must be at least {QueueConfig.Backoff.Name}"
            : null;
    }

    public bool Equals(QueueSettings? other) =>
        other is not null && Configs.SequenceEqual(other.Configs) && ShareTopics.SequenceEqual(other.ShareTopics);

    public override int GetHashCode() => HashCode.Combine(Configs.Count, ShareTopics.Count);

    private QueueSettings WithList(IEnumerable<string> declared)
    {
        string list = string.Join(',', declared);
        QueueSettings listed = With([new(QueueConfig.Declared.Name, list.Length > 0 ? list : QueueConfig.NoneDeclared)]);

        // The list alone must not keep a group in the table.
        return listed.Configs.Count == 1 ? With([new(QueueConfig.Declared.Name, null)]) : listed;
    }
}
