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
    public static QueueSettings None { get; } = new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal), []);

    public bool IsEmpty => Configs.IsEmpty && ShareTopics.IsEmpty;

    public TopicName? DeadLetterTopic => Text(QueueConfig.DeadLetterTopic) is { } name ? new TopicName(name) : null;

    public bool OrdersByKey => string.Equals(Text(QueueConfig.Order), "key", StringComparison.OrdinalIgnoreCase);

    public bool IsPaused => IsOn(QueueConfig.Paused);

    /// <summary>Returns the newest config that is set and that <paramref name="level"/> lacks, or null.</summary>
    public QueueConfig? FindAbove(FormatLevel level) =>
        QueueConfig.All.Where(config => config.Level > level && Configs.ContainsKey(config.Name)).MaxBy(static config => config.Level);

    public string? Text(QueueConfig config) => Configs.GetValueOrDefault(config.Name) ?? config.Default;

    /// <summary>Returns 0 for a config that has no value.</summary>
    public int Number(QueueConfig config) => int.Parse(Text(config) ?? "0", CultureInfo.InvariantCulture);

    public TimeSpan Duration(QueueConfig config) => TimeSpan.FromMilliseconds(Number(config));

    public bool IsOn(QueueConfig config) => bool.Parse(Text(config)!);

    /// <summary>Returns null for a native group without configs. A native group never drops records because of a default.</summary>
    public RetryPolicy? PolicyFor(TopicId topic)
    {
        bool isShared = ShareTopics.Contains(topic);
        bool isLimited = isShared || DeadLetterTopic is not null || Configs.ContainsKey(QueueConfig.DeliveryLimit.Name);
        return !isShared && Configs.IsEmpty ? null : new RetryPolicy(
            isLimited ? Number(QueueConfig.DeliveryLimit) : int.MaxValue,
            Number(QueueConfig.LocksMax),
            Duration(QueueConfig.Backoff),
            Duration(QueueConfig.BackoffMax)) { OrdersByKey = OrdersByKey, IsPaused = IsPaused };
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

        string remaining = string.Join(',', declared.Split(',').Except(changed, StringComparer.Ordinal));
        QueueSettings owned = after.With([new(QueueConfig.Declared.Name, remaining.Length > 0 ? remaining : QueueConfig.NoneDeclared)]);

        // The list alone must not keep a group in the table.
        return owned.Configs.Count == 1 ? after.With([new(QueueConfig.Declared.Name, null)]) : owned;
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
}
