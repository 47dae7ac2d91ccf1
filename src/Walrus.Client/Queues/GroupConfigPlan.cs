using System.Globalization;

namespace Walrus.Client;

/// <summary>
/// Decides which of a group's configs a consumer sets at its start (docs/internals/decisions/0056-typed-client.md). It may change those
/// that an application has set, which the group lists in <see cref="DeclaredConfigs"/>. All others belong to an operator. No I/O.
/// </summary>
internal sealed class GroupConfigPlan
{
    public const string DeclaredConfigs = "walrus.share.declared.configs";
    public const string Order = "walrus.share.order";
    public const string DeadLetterTopic = "errors.deadletterqueue.topic.name";
    public const string CopiesRecords = "errors.deadletterqueue.copy.record.enable";

    private const string DeliveryLimit = "share.delivery.count.limit";
    private const string Backoff = "walrus.share.backoff.ms";
    private const string MaxBackoff = "walrus.share.backoff.max.ms";

    private readonly string _group;
    private readonly QueueOptions _options;
    private readonly IReadOnlyDictionary<string, string> _stored;
    private readonly SortedSet<string> _owned;
    private readonly Dictionary<string, string> _limitedBy = new(StringComparer.Ordinal);

    /// <summary>Compares the options with the stored configs.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="options">The application's options.</param>
    /// <param name="stored">The configs that the group has.</param>
    /// <param name="isNew">True if the group gets the client's defaults for retries.</param>
    public GroupConfigPlan(string group, QueueOptions options, IReadOnlyDictionary<string, string> stored, bool isNew)
    {
        _group = group;
        _options = options;
        _stored = stored;
        _owned = new(FindOwned(), StringComparer.Ordinal);
        Declare(Order, options.OrderByKey ? "key" : null);
        Declare(DeliveryLimit, options.DeliveryLimit?.ToString(CultureInfo.InvariantCulture));
        Declare(Backoff, Milliseconds(options.Backoff));
        Declare(MaxBackoff, Milliseconds(options.MaxBackoff));
        Declare(DeadLetterTopic, options.DeadLetterTopic);
        if (isNew)
        {
            long backoffMax = long.Parse(ValueOf(MaxBackoff) ?? $"{QueueDefaults.BackoffMs}", CultureInfo.InvariantCulture);
            SetIfMissing(Backoff, Math.Min(QueueDefaults.BackoffMs, backoffMax).ToString(CultureInfo.InvariantCulture));
            SetIfMissing(DeliveryLimit, QueueDefaults.DeliveryLimit);
        }

        KeepBackoffWithinMax();
        if (!options.DropFailedRecords)
        {
            SetIfMissing(DeadLetterTopic, QueueDefaults.DeadLetterTopicOf(group));
            SetIfMissing(CopiesRecords, "true");
        }
    }

    /// <summary>The configs that the options specify.</summary>
    public Dictionary<string, string> Declared { get; } = new(StringComparer.Ordinal);

    /// <summary>The configs to set.</summary>
    public Dictionary<string, string?> Changes { get; } = new(StringComparer.Ordinal);

    /// <summary>The value of <see cref="DeclaredConfigs"/> after the changes.</summary>
    public string OwnedAfterChanges => string.Join(',', _owned.Union(Changes.Keys, StringComparer.Ordinal).Order(StringComparer.Ordinal));

    /// <summary>True if the consumer must not start without the changes.</summary>
    public bool HasRequiredChanges =>
        Changes.ContainsKey(Order) || Changes.ContainsKey(CopiesRecords)
        || (Changes.ContainsKey(DeadLetterTopic) && !_stored.ContainsKey(DeadLetterTopic));

    public bool OrdersByKey => IsEqual(ValueOf(Order), "key");

    public static bool IsEqual(string? value, string other) => string.Equals(value, other, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns a config's value after the changes, or null.</summary>
    public string? ValueOf(string name) => Changes.GetValueOrDefault(name) ?? _stored.GetValueOrDefault(name);

    /// <summary>Returns the stored config that overrides a declared one.</summary>
    public string OverriderOf(string name) => _limitedBy.GetValueOrDefault(name, name);

    /// <summary>Returns why the consumer must not start on a topic, or null.</summary>
    public string? FindConflict(string topic)
    {
        if (ValueOf(DeadLetterTopic) == topic)
        {
            return $"Group {_group} cannot consume its own dead-letter topic {topic}. Use another group.";
        }

        if (_options.OrderByKey && !OrdersByKey)
        {
            return $"Group {_group} has {Order}={ValueOf(Order)}, but the application needs OrderByKey. "
                + $"Run `walrus-cli groups config {_group} {Order}=key`.";
        }

        if (!_options.DropFailedRecords && !IsEqual(ValueOf(CopiesRecords), "true"))
        {
            return $"Group {_group} has {CopiesRecords}={ValueOf(CopiesRecords)}, so its dead letters would have no key or value. "
                + $"Run `walrus-cli groups config {_group} {CopiesRecords}=true`.";
        }

        return null;
    }

    private static string? Milliseconds(TimeSpan? time) => time?.TotalMilliseconds.ToString("F0", CultureInfo.InvariantCulture);

    /// <summary>A group that was configured below format level 5 has no list. The client's own defaults can still be recognized.</summary>
    private List<string> FindOwned()
    {
        if (_stored.TryGetValue(DeclaredConfigs, out string? listed))
        {
            return [.. listed.Split(',').Where(_stored.ContainsKey)];
        }

        List<string> owned = [];
        string letters = _options.DeadLetterTopic ?? QueueDefaults.DeadLetterTopicOf(_group);
        bool isSetUpByClient = _stored.GetValueOrDefault(DeadLetterTopic) == letters && _stored.GetValueOrDefault(CopiesRecords) == "true";
        if (isSetUpByClient && _stored.GetValueOrDefault(Backoff) == $"{QueueDefaults.BackoffMs}")
        {
            owned.Add(Backoff);
        }

        if (isSetUpByClient && _stored.GetValueOrDefault(DeliveryLimit) == QueueDefaults.DeliveryLimit)
        {
            owned.Add(DeliveryLimit);
        }

        return owned;
    }

    private void Declare(string name, string? value)
    {
        if (value is null)
        {
            return;
        }

        Declared[name] = value;
        if (!_stored.TryGetValue(name, out string? stored) || (stored != value && _owned.Contains(name)))
        {
            Changes[name] = value;
        }
    }

    /// <summary>The broker rejects a backoff above its maximum, so a declared value yields to the stored other one.</summary>
    private void KeepBackoffWithinMax()
    {
        if (!long.TryParse(ValueOf(Backoff), CultureInfo.InvariantCulture, out long backoff)
            || !long.TryParse(ValueOf(MaxBackoff), CultureInfo.InvariantCulture, out long max) || backoff <= max)
        {
            return;
        }

        (string declared, string stored) = Changes.ContainsKey(Backoff) ? (Backoff, MaxBackoff) : (MaxBackoff, Backoff);
        _limitedBy[declared] = stored;
        Changes[declared] = ValueOf(stored);
        if (Changes[declared] == _stored.GetValueOrDefault(declared))
        {
            Changes.Remove(declared);
        }
    }

    private void SetIfMissing(string name, string value)
    {
        if (ValueOf(name) is null)
        {
            Changes[name] = value;
        }
    }
}
