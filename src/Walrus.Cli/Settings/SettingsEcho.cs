using System.Globalization;
using Walrus.Protocol;

namespace Walrus.Cli.Settings;

/// <summary>Spells out the times and sizes of a settings change, so that a wrong or missing unit is noticed.</summary>
internal static class SettingsEcho
{
    private const string Unlimited = "unlimited";

    public static IEnumerable<string> Of(SettingsPatch patch)
    {
        if (patch.RetentionAge.Value is { } age)
        {
            var time = age == TimeSpan.Zero ? Unlimited : UnitText.TimeInWords((long)age.TotalMilliseconds);
            yield return $"{SettingNames.RetentionAge}: {time}";
        }

        if (patch.RetentionBytes.Value is { } retained)
        {
            yield return $"{SettingNames.RetentionBytes}: {(retained == 0 ? Unlimited : Size(retained))}";
        }

        if (patch.SegmentBytes.Value is { } segment)
        {
            yield return $"{SettingNames.SegmentBytes}: {Size(segment)}";
        }

        foreach (var (name, value) in patch.Configs ?? Enumerable.Empty<KeyValuePair<string, string?>>())
        {
            if (long.TryParse(value, CultureInfo.InvariantCulture, out var number) && OfKafkaSetting(name, number) is { } meaning)
            {
                yield return $"{name}: {meaning}";
            }
        }
    }

    private static string? OfKafkaSetting(string name, long number) => number switch
    {
        < 0 => name is "retention.ms" or "retention.bytes" ? Unlimited : null,
        _ when name.EndsWith(".ms", StringComparison.Ordinal) => UnitText.TimeInWords(number),
        _ when name.EndsWith(".bytes", StringComparison.Ordinal) => Size(number),
        _ => null,
    };

    private static string Size(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes:N0} {(bytes == 1 ? "byte" : "bytes")}");
}
