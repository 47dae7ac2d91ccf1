using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Walrus.Protocol;

namespace Walrus.Cli.Settings;

/// <summary>Parses settings such as <c>retention_age=7d acks=leader segment_bytes=default</c>.</summary>
internal static class SettingsParser
{
    /// <summary>The syntax summary for help and error messages.</summary>
    public const string Usage = "replication_factor=N, acks=none|leader|quorum, segment_entries=N, segment_bytes=SIZE, "
        + "retention_age=TIME|none, retention_bytes=SIZE|none, partitioner=crc32c|murmur2|crc32, "
        + "or a Kafka setting such as retention.ms=7d or cleanup.policy=compact; SETTING=default restores a default";

    private const string DefaultWord = "default";
    private const string NoneWord = "none";

    /// <summary>Parses one or more <c>NAME=VALUE</c> arguments.</summary>
    public static bool TryParse(
        IReadOnlyCollection<string> words, [NotNullWhen(true)] out SettingsPatch? patch, [NotNullWhen(false)] out string? error)
    {
        patch = new SettingsPatch();
        error = words.Count == 0 ? "specify at least one setting: " + Usage : null;
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var word in words)
        {
            var (name, value) = Split(word);
            error ??= seen.Add(name) ? Add(word, name, value, ref patch) : $"{name} is specified twice";
        }

        error ??= patch.Problem ?? FindSynonyms(patch);
        patch = error is null ? patch : null;
        return error is null;
    }

    /// <summary>Returns an error for a setting that the patch has under both its Walrus name and its Kafka name.</summary>
    private static string? FindSynonyms(SettingsPatch patch)
    {
        (bool IsGiven, string Name, string KafkaName)[] synonyms =
        [
            (patch.RetentionAge.IsGiven, SettingNames.RetentionAge, "retention.ms"),
            (patch.RetentionBytes.IsGiven, SettingNames.RetentionBytes, "retention.bytes"),
            (patch.SegmentBytes.IsGiven, SettingNames.SegmentBytes, "segment.bytes"),
        ];
        return synonyms.Where(setting => setting.IsGiven && patch.Configs?.ContainsKey(setting.KafkaName) == true)
            .Select(static setting => $"{setting.Name} and {setting.KafkaName} are the same setting: specify only one")
            .FirstOrDefault();
    }

    private static (string Name, string Value) Split(string word)
    {
        var at = word.IndexOf('=', StringComparison.Ordinal);
        return at < 0 ? (word, string.Empty) : (word[..at].Replace('-', '_'), word[(at + 1)..]);
    }

    /// <summary>Adds one setting to <paramref name="patch"/>. Returns an error message, or null on success.</summary>
    private static string? Add(string word, string name, string value, ref SettingsPatch patch)
    {
        var isTime = name == SettingNames.RetentionAge || name.EndsWith(".ms", StringComparison.Ordinal);
        if (isTime && UnitText.FindAmbiguity(value) is { } ambiguity)
        {
            return $"{name}: {ambiguity}";
        }

        if (word.Contains('=', StringComparison.Ordinal) && SettingNames.IsKafkaName(name))
        {
            patch = patch.WithConfig(name, value == DefaultWord ? null : WithoutUnit(name, value));
            return null;
        }

        if (!word.Contains('=', StringComparison.Ordinal) || !SettingNames.All.Contains(name, StringComparer.Ordinal))
        {
            return $"'{(word.Length > 60 ? word[..60] + "..." : word)}' is not a valid setting: {Usage}";
        }

        if (name == SettingNames.Acks)
        {
            AckMode mode = default;
            if (value != DefaultWord && !SettingNames.TryParse(value, out mode))
            {
                return $"acks: '{value}' must be 'none', 'leader', 'quorum' or 'default'";
            }

            patch = patch with { Acks = new SettingChange<AckMode>(value == DefaultWord ? null : mode) };
            return null;
        }

        if (name == SettingNames.Partitioner)
        {
            patch = patch with { Partitioner = new SettingChange<Partitioner>(Partitioners.Find(value)) };
            return patch.Partitioner.Value is null && value != DefaultWord
                ? $"partitioner: '{value}' must be 'crc32c', 'murmur2', 'crc32' or 'default'"
                : null;
        }

        if (!TryNumber(name, value, out var number))
        {
            return Expected(name, value);
        }

        var change = new SettingChange<long>(number);
        patch = name switch
        {
            SettingNames.ReplicationFactor => patch with { ReplicationFactor = new SettingChange<int>((int?)number) },
            SettingNames.SegmentEntries => patch with { SegmentEntries = change },
            SettingNames.SegmentBytes => patch with { SegmentBytes = change },
            SettingNames.RetentionAge =>
                patch with { RetentionAge = new SettingChange<TimeSpan>(number is { } age ? TimeSpan.FromMilliseconds(age) : null) },
            _ => patch with { RetentionBytes = change },
        };
        return null;
    }

    /// <summary>Converts a value with a unit to the plain number that Kafka's setting takes. The broker validates the result.</summary>
    private static string WithoutUnit(string name, string value) =>
        (name.EndsWith(".ms", StringComparison.Ordinal) && UnitText.TryTime(value, out var number))
        || (name.EndsWith(".bytes", StringComparison.Ordinal) && UnitText.TrySize(value, out number))
            ? number.ToString(CultureInfo.InvariantCulture)
            : value;

    /// <summary>Parses a numeric setting. <c>default</c> yields null, and <c>none</c> yields 0 (unlimited).</summary>
    private static bool TryNumber(string name, string value, out long? number)
    {
        number = null;
        if (value == DefaultWord)
        {
            return true;
        }

        long read = 0;
        var isRead = name switch
        {
            SettingNames.RetentionAge =>
                value == NoneWord || (UnitText.TryTime(value, out read) && read <= EntryTimestamp.RetentionAgeMax.TotalMilliseconds),
            SettingNames.RetentionBytes => value == NoneWord || UnitText.TrySize(value, out read),
            SettingNames.SegmentBytes => UnitText.TrySize(value, out read),
            SettingNames.ReplicationFactor =>
                int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var factor) && (read = factor) >= 0,
            _ => long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out read),
        };
        number = read;
        return isRead;
    }

    private static string Expected(string name, string value) => name switch
    {
        SettingNames.RetentionAge => $"{name}: '{value}' is not a time: use a duration such as 90s, 12h or 7d, or 'none' or 'default'",
        SettingNames.RetentionBytes => $"{name}: '{value}' is not a size: use a value such as 512MiB or 10GiB, or 'none' or 'default'",
        SettingNames.SegmentBytes => $"{name}: '{value}' is not a size: use a value such as 512MiB or 1GiB, or 'default'",
        _ => $"{name}: '{value}' is not a whole number: use an integer or 'default'",
    };
}
