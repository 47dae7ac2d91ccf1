using System.Collections.Frozen;

namespace Walrus.Cluster;

/// <summary>
/// Settings of a topic by the names that clients of other protocols have for them. The cluster keeps and shows them; it goes by <see cref="CleanupPolicy"/>
/// alone. Equal when they say the same.
/// </summary>
public sealed record KeptSettings
{
    /// <summary>What happens to old entries, as Kafka has it: with <c>compact</c> among the words everything stays.</summary>
    public const string CleanupPolicy = "cleanup.policy";

    private const string Compact = "compact";
    private const char EndOfName = '=';
    private const char EndOfSetting = '\n';

    private readonly FrozenDictionary<string, string> _values;

    private KeptSettings(string text, FrozenDictionary<string, string> values)
    {
        Text = text;
        _values = values;
        KeepsEverything = Find(CleanupPolicy) is { } policy && policy.Split(',').Any(static word => word.Trim() == Compact);
    }

    /// <summary>Nothing is set.</summary>
    public static KeptSettings None { get; } = new("", FrozenDictionary<string, string>.Empty);

    /// <summary>A line for each: name, <c>=</c>, value; in the order of names. It is what is stored.</summary>
    public string Text { get; }

    /// <summary>True when the newest entry of each key is to stay for ever: without compaction all of them do.</summary>
    public bool KeepsEverything { get; }

    /// <summary>The names.</summary>
    public IEnumerable<string> Names => _values.Keys;

    /// <summary>These settings; null when a name or value cannot be kept, or they are longer than <see cref="Limits.KeptSettingsCharsMax"/> together.</summary>
    public static KeptSettings? TryCreate(IEnumerable<KeyValuePair<string, string>> values)
    {
        SortedDictionary<string, string> sorted = new(StringComparer.Ordinal);
        foreach ((string name, string value) in values)
        {
            if (name.Length == 0 || name.Contains(EndOfName, StringComparison.Ordinal) || !name.All(IsPlain) || !value.All(IsPlain) || !sorted.TryAdd(name, value))
            {
                return null;
            }
        }

        string text = string.Concat(sorted.Select(static item => $"{item.Key}{EndOfName}{item.Value}{EndOfSetting}"));
        return text.Length == 0 ? None : text.Length <= Limits.KeptSettingsCharsMax ? new KeptSettings(text, sorted.ToFrozenDictionary(StringComparer.Ordinal)) : null;
    }

    /// <summary>Parses <see cref="Text"/>; null when the text is not of that form.</summary>
    public static KeptSettings? TryParse(string text)
    {
        string[][] lines = [.. text.Split(EndOfSetting, StringSplitOptions.RemoveEmptyEntries).Select(static line => line.Split(EndOfName, 2))];
        return lines.All(static line => line.Length == 2) && TryCreate(lines.Select(static line => KeyValuePair.Create(line[0], line[1]))) is { } settings && settings.Text == text ? settings : null;
    }

    /// <summary>A value; null when it is not set.</summary>
    public string? Find(string name) => _values.GetValueOrDefault(name);

    /// <inheritdoc/>
    public bool Equals(KeptSettings? other) => other is not null && other.Text == Text;

    /// <inheritdoc/>
    public override int GetHashCode() => Text.GetHashCode(StringComparison.Ordinal);

    /// <inheritdoc/>
    public override string ToString() => Text.TrimEnd(EndOfSetting).Replace(EndOfSetting, ' ');

    private static bool IsPlain(char letter) => letter is >= ' ' and <= '~';
}
