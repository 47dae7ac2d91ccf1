using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Walrus.Cluster.Metadata;

/// <summary>The definition of one group config of work queues (docs/queues.md). The default is that of a Kafka share group.</summary>
internal sealed partial record QueueConfig(string Name, string? Default, string Expected, Func<string, bool> IsValid)
{
    /// <summary>The topic config with which a topic accepts dead letters.</summary>
    public const string AcceptsDeadLetters = "errors.deadletterqueue.group.enable";

    /// <summary>The value of <see cref="Declared"/> for an empty list. An empty value would remove the config.</summary>
    public const string NoneDeclared = "none";

    /// <summary>The value of <see cref="FailedRecords"/> with which a queue writes no dead letters.</summary>
    public const string Drop = "drop";

    private const int DurationMsMax = 43_200_000;
    private const int SessionMsMax = 1_800_000;

    public static QueueConfig OffsetReset { get; } = new(
        "share.auto.offset.reset", "latest", "latest, earliest or a duration such as by_duration:PT1H",
        static text => text is "latest" or "earliest" || ParseAge(text) is not null);

    public static QueueConfig LockDuration { get; } = Number("share.record.lock.duration.ms", "30000", 10, DurationMsMax);

    public static QueueConfig DeliveryLimit { get; } = Number("share.delivery.count.limit", "5", 2, 1_000);

    public static QueueConfig LocksMax { get; } = Number("share.partition.max.record.locks", "2000", 1, QueueLimits.InFlightMax);

    public static QueueConfig AllowsRenewal { get; } = Choice("share.renew.acknowledge.enable", "true", "false");

    public static QueueConfig SessionTimeout { get; } = Number("share.session.timeout.ms", "45000", 2_000, SessionMsMax);

    public static QueueConfig HeartbeatInterval { get; } = Number("share.heartbeat.interval.ms", null, 100, SessionMsMax);

    public static QueueConfig DeadLetterTopic { get; } = new(
        "errors.deadletterqueue.topic.name", null, "a topic name",
        static text => TopicName.TryParse(text, out TopicName name) && !name.IsReserved);

    public static QueueConfig CopiesRecords { get; } = Choice("errors.deadletterqueue.copy.record.enable", "true", "false");

    public static QueueConfig FailedRecords { get; } = Choice("walrus.share.failed.records", "keep", Drop) with { Level = FormatLevel.Six };

    public static QueueConfig Backoff { get; } = Number("walrus.share.backoff.ms", "0", 0, DurationMsMax);

    public static QueueConfig BackoffMax { get; } = Number("walrus.share.backoff.max.ms", "900000", 0, DurationMsMax);

    public static QueueConfig Order { get; } = Choice("walrus.share.order", "none", "key") with { Level = FormatLevel.Four };

    public static QueueConfig Paused { get; } = Choice("walrus.share.paused", "false", "true") with { Level = FormatLevel.Five };

    /// <summary>The configs that an application has set from its options, and may therefore change in a later deployment.</summary>
    public static QueueConfig Declared { get; } = new(
        "walrus.share.declared.configs", null, $"{NoneDeclared}, or the names of queue configs, separated by commas", IsListOfConfigs)
    {
        Level = FormatLevel.Five,
    };

    public static ImmutableArray<QueueConfig> All { get; } =
    [
        CopiesRecords, DeadLetterTopic, OffsetReset, DeliveryLimit, HeartbeatInterval,
        Choice("share.isolation.level", "read_committed", "read_uncommitted"),
        LocksMax, LockDuration, AllowsRenewal, SessionTimeout, BackoffMax, Backoff, Declared, FailedRecords, Order, Paused,
    ];

    public bool IsNumber { get; private init; }

    /// <summary>The lowest format level at which every node applies the config.</summary>
    public FormatLevel Level { get; private init; } = FormatLevel.Three;

    public static QueueConfig? Find(string name) => All.FirstOrDefault(config => config.Name == name);

    /// <summary>Parses <c>by_duration:</c> with an ISO 8601 duration. Returns null for any other text.</summary>
    public static TimeSpan? ParseAge(string text)
    {
        Match match = Age().Match(text);
        return match.Success ? TimeSpan.FromSeconds((Part("d") * 86_400) + (Part("h") * 3_600) + (Part("m") * 60) + Part("s")) : null;

        double Part(string unit) => double.Parse($"0{match.Groups[unit].Value}", CultureInfo.InvariantCulture);
    }

    private static bool IsListOfConfigs(string text)
    {
        if (text.Length > NameRules.CharsMax)
        {
            return false;
        }

        return text == NoneDeclared || text.Split(',').All(static name => Find(name) is not null);
    }

    private static QueueConfig Choice(string name, string byDefault, string other) => new(
        name, byDefault, $"{byDefault} or {other}",
        text => ((string[])[byDefault, other]).Contains(text, StringComparer.OrdinalIgnoreCase));

    private static QueueConfig Number(string name, string? byDefault, int min, int max)
    {
        return new(name, byDefault, $"a whole number from {min} to {max}", IsInRange) { IsNumber = true };

        bool IsInRange(string text) => text is [.., >= '0' and <= '9'] and { Length: <= 10 }
            && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int value) && value >= min && value <= max;
    }

    [GeneratedRegex(
        @"^by_duration:P(?=.)((?<d>[0-9]{1,5})D)?(T(?=.)((?<h>[0-9]{1,6})H)?((?<m>[0-9]{1,9})M)?((?<s>[0-9]{1,9}(\.[0-9]{1,9})?)S)?)?\z",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: -1)]
    private static partial Regex Age();
}
