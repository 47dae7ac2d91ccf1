using System.Collections.Frozen;
using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// The Kafka topic settings that have no field in <see cref="TopicConfiguration"/>, stored as text and compared by value.
/// </summary>
public sealed record ExtraTopicSettings
{
    /// <summary>
    /// Maximum total characters of a topic's extra configs, which the cluster metadata stores as text without interpreting them.
    /// </summary>
    public const int KeptSettingsCharsMax = 4_096;

    /// <summary>The name of Kafka's cleanup policy setting. Its value lists <c>delete</c>, <c>compact</c>, both or neither.</summary>
    public const string CleanupPolicy = "cleanup.policy";

    /// <summary>The name of the setting for the largest record batch that the topic accepts.</summary>
    public const string MaxMessageBytes = "max.message.bytes";

    /// <summary>
    /// The name of the setting for the topic's <see cref="Walrus.Partitioner"/>. Kafka has no such setting, so the Kafka admin API neither
    /// shows nor resets it.
    /// </summary>
    public const string PartitionerName = "partitioner";

    /// <summary>The name of the setting that makes the deletion of a topic fail.</summary>
    public const string DeletionProtection = "deletion.protection";

    /// <summary>The name of Confluent's setting that requires a schema ID in each key.</summary>
    public const string KeyValidation = "confluent.key.schema.validation";

    /// <summary>The name of Confluent's setting that requires a schema ID in each value.</summary>
    public const string ValueValidation = "confluent.value.schema.validation";

    /// <summary>The name under which the broker stores <see cref="Growth"/>. No client sees it.</summary>
    internal const string PartitionsAdded = "partitions.added";

    private const char EndOfName = '=';
    private const char EndOfSetting = '\n';

    private readonly FrozenDictionary<string, string> _values;

    private ExtraTopicSettings(string text, FrozenDictionary<string, string> values)
    {
        Text = text;
        _values = values;
        string[] policy = (Find(CleanupPolicy) ?? "delete").Split(',', StringSplitOptions.TrimEntries);
        KeepsEverything = !policy.Contains("delete", StringComparer.Ordinal);
        IsCompacted = policy.Contains("compact", StringComparer.Ordinal);
        Partitioner = Partitioners.Find(Find(PartitionerName));
        MessageBytesMax = int.TryParse(Find(MaxMessageBytes), CultureInfo.InvariantCulture, out int bytes) ? bytes : null;
        ValidatesSchemaIds = Find(KeyValidation) == "true" || Find(ValueValidation) == "true";
        Mirror = MirrorState.TryParse(Find(MirrorState.SettingName));
        Growth = TopicGrowth.TryParse(Find(PartitionsAdded));
        ScheduleTarget = TopicName.TryParse(Find("walrus.schedule.target"), out TopicName target) ? target : null;
    }

    /// <summary>Nothing is set.</summary>
    public static ExtraTopicSettings None { get; } = new("", FrozenDictionary<string, string>.Empty);

    /// <summary>The stored form: one <c>name=value</c> line per setting, sorted by name.</summary>
    public string Text { get; }

    /// <summary>True if the cleanup policy lacks <c>delete</c>, so that retention does not apply.</summary>
    public bool KeepsEverything { get; }

    /// <summary>True if the cleanup policy includes <c>compact</c>.</summary>
    public bool IsCompacted { get; }

    /// <summary>The value of <see cref="MaxMessageBytes"/>, or null if the topic does not set it.</summary>
    public int? MessageBytesMax { get; }

    /// <summary>The topic's partitioner, or null if the topic does not set it.</summary>
    public Partitioner? Partitioner { get; }

    /// <summary>True if <see cref="KeyValidation"/> or <see cref="ValueValidation"/> is on.</summary>
    public bool ValidatesSchemaIds { get; }

    /// <summary>True if <see cref="DeletionProtection"/> is on.</summary>
    public bool IsProtected => Find(DeletionProtection) == "true";

    internal MirrorState? Mirror { get; }

    /// <summary>When the topic last gained partitions, which moves its keys. Null if that is not known.</summary>
    internal TopicGrowth? Growth { get; }

    /// <summary>The topic that this topic's records are delivered to when they are due. Null unless this is a schedule topic.</summary>
    internal TopicName? ScheduleTarget { get; }

    /// <summary>The names of the stored settings.</summary>
    public IEnumerable<string> Names => _values.Keys;

    /// <summary>
    /// Creates the settings. Returns null if a name or value is invalid, or the total exceeds <see cref="KeptSettingsCharsMax"/>.
    /// </summary>
    public static ExtraTopicSettings? TryCreate(IEnumerable<KeyValuePair<string, string>> values)
    {
        SortedDictionary<string, string> sorted = new(StringComparer.Ordinal);
        foreach ((string name, string value) in values)
        {
            if (name.Length == 0
                || name.Contains(EndOfName, StringComparison.Ordinal)
                || !name.All(IsPlain)
                || !value.All(IsPlain)
                || !sorted.TryAdd(name, value))
            {
                return null;
            }
        }

        string text = string.Concat(sorted.Select(static item => $"{item.Key}{EndOfName}{item.Value}{EndOfSetting}"));
        return text.Length == 0 ? None
            : text.Length <= KeptSettingsCharsMax ? new ExtraTopicSettings(text, sorted.ToFrozenDictionary(StringComparer.Ordinal))
            : null;
    }

    /// <summary>Parses <see cref="Text"/>; null when the text is not of that form.</summary>
    public static ExtraTopicSettings? TryParse(string text)
    {
        string[][] lines =
            [.. text.Split(EndOfSetting, StringSplitOptions.RemoveEmptyEntries).Select(static line => line.Split(EndOfName, 2))];
        return lines.All(static line => line.Length == 2)
            && TryCreate(lines.Select(static line => KeyValuePair.Create(line[0], line[1]))) is { } settings
            && settings.Text == text ? settings : null;
    }

    /// <summary>Sets a value, or removes it for null. Returns null in the same cases as <see cref="TryCreate"/>.</summary>
    public ExtraTopicSettings? With(string name, string? value)
    {
        IEnumerable<KeyValuePair<string, string>> others = _values.Where(setting => setting.Key != name);
        return TryCreate(value is null ? others : others.Append(KeyValuePair.Create(name, value)));
    }

    /// <summary>Sets the partitioner, or removes it for null. Returns null if the settings become too long.</summary>
    public ExtraTopicSettings? With(Partitioner? partitioner) =>
        With(PartitionerName, partitioner is { } known ? Partitioners.NameOf(known) : null);

    /// <summary>Returns a setting's value, or null if it is not set.</summary>
    public string? Find(string name) => _values.GetValueOrDefault(name);

    /// <inheritdoc/>
    public bool Equals(ExtraTopicSettings? other) => other is not null && other.Text == Text;

    /// <inheritdoc/>
    public override int GetHashCode() => Text.GetHashCode(StringComparison.Ordinal);

    /// <inheritdoc/>
    public override string ToString() => Text.TrimEnd(EndOfSetting).Replace(EndOfSetting, ' ');

    private static bool IsPlain(char letter) => letter is >= ' ' and <= '~';
}
