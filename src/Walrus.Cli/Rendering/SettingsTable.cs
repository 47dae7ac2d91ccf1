using System.Globalization;
using Spectre.Console;
using Walrus.Cli.Settings;
using Walrus.Protocol;

namespace Walrus.Cli.Rendering;

/// <summary>Formats settings in the syntax that the CLI accepts.</summary>
internal static class SettingsTable
{
    private const string NoBound = "none";

    /// <summary>Formats a topic's settings, and marks those that override the cluster defaults.</summary>
    public static string Of(DescriptionDocument topic, SpectreText render)
    {
        var (settings, own) = (topic.Settings, topic.OwnSettings);
        bool[] isOwn =
        [
            own.ReplicationFactor is not null, own.Acks is not null, own.SegmentEntries is not null, own.SegmentBytes is not null,
            own.RetentionAge is not null, own.RetentionBytes is not null, own.Partitioner is not null,
        ];
        var table = render.Table("setting", "value", "from");
        foreach (var ((name, value), place) in Values(settings).Select((pair, place) => (pair, place)))
        {
            table.AddRow(name, value, isOwn[place] && name != topic.InheritedRetention ? "[cyan]topic[/]" : "[dim]default[/]");
        }

        foreach (var (name, value) in topic.Configs ?? new Dictionary<string, string>(StringComparer.Ordinal))
        {
            table.AddRow(name.EscapeMarkup(), value.EscapeMarkup(), "[cyan]topic[/]");
        }

        if (topic.MirrorOf is { } source)
        {
            table.AddRow("read-only mirror of", source.EscapeMarkup(), "[cyan]topic[/]");
        }

        return render.Render(table);
    }

    /// <summary>Formats the cluster's default topic settings as a table.</summary>
    public static string Of(SettingsDocument defaults, SpectreText render)
    {
        var table = render.Table("setting", "value");
        var ofNewTopics = defaults with { Partitioner = defaults.Partitioner ?? Partitioners.NameOf(Partitioner.Crc32) };
        foreach (var (name, value) in Values(ofNewTopics))
        {
            table.AddRow(name, value);
        }

        return render.Render(table);
    }

    private static (string Name, string Value)[] Values(SettingsDocument settings) =>
    [
        (SettingNames.ReplicationFactor, settings.ReplicationFactor.ToString(CultureInfo.InvariantCulture)),
        (SettingNames.Acks, settings.Acks.EscapeMarkup()),
        (SettingNames.SegmentEntries, settings.SegmentEntries.ToString(CultureInfo.InvariantCulture)),
        (SettingNames.SegmentBytes, UnitText.Size(settings.SegmentBytes)),
        (SettingNames.RetentionAge, settings.RetentionAge == 0 ? NoBound : UnitText.Time(settings.RetentionAge)),
        (SettingNames.RetentionBytes, settings.RetentionBytes == 0 ? NoBound : UnitText.Size(settings.RetentionBytes)),
        (SettingNames.Partitioner, settings.Partitioner?.EscapeMarkup() ?? Partitioners.NameOf(Partitioner.Crc32C)),
    ];
}
