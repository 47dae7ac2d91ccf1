using System.Globalization;
using System.Text;
using Spectre.Console;
using Walrus.Cli.Rendering;
using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary>Formats a repair report as text.</summary>
internal sealed class RepairText(SpectreText render)
{
    /// <summary>Lists each partition's kept, relocated and lost offsets, then the corruption found.</summary>
    public string Of(RepairReport report)
    {
        var text = new StringBuilder();
        if (report.Topics.Count > 0)
        {
            _ = text.Append(render.Render(Partitions(report))).AppendLine().AppendLine();
        }

        foreach (var topic in report.Topics.Where(topic => topic.IsNameLost))
        {
            _ = text.AppendLine($"'{topic.Name}' holds the salvaged records of a topic whose original name is lost");
        }

        foreach (var topic in report.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                foreach (var cursor in partition.CursorsMoved)
                {
                    _ = text.AppendLine(
                        $"cursor '{cursor.Name}' of '{topic.Name}' partition {partition.Number} moved from {cursor.From} to {cursor.To}");
                }
            }
        }

        new InspectionText(render).AppendDamages(text, report.Damages);
        var lost = report.EntriesLost switch
        {
            0 => report.MayHaveLostMore ? "no loss can be listed" : "nothing is lost",
            1 => "1 record is lost",
            var count => $"{Quantity.Count(count)} records are lost",
        };
        long moved = report.Topics.SelectMany(topic => topic.Partitions).SelectMany(one => one.Saved).Sum(saved => saved.Offsets.Count);
        if (moved > 0)
        {
            lost += $", and {Quantity.Count(moved)} offsets moved to the topics under \"saved in\"";
        }

        if (report.MayHaveLostMore)
        {
            lost += ", but the journal is corrupt, so the newest records or changes of any topic may be missing";
        }

        return text.AppendLine(
            $"{report.To} holds {Quantity.Count(report.Entries)} records ({Quantity.Bytes(report.Bytes)}) and was verified; {lost}")
                .ToString();
    }

    private Table Partitions(RepairReport report)
    {
        var table = render.Table("topic", "partition", "before", "kept", "saved in", "lost");
        foreach (var topic in report.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                var saved = string.Join(", ", partition.Saved.Select(range => $"{range.Topic}: {range.Offsets}"));
                table.AddRow(
                    topic.Name.Value.EscapeMarkup(),
                    partition.Number.ToString(CultureInfo.InvariantCulture),
                    partition.Before.ToString(),
                    partition.Kept.Count == 0 ? $"none, continues at {partition.Kept.To}" : partition.Kept.ToString(),
                    saved.Length == 0 ? "-" : saved.EscapeMarkup(),
                    partition.Lost.Count == 0 ? "-" : $"[red]{string.Join(", ", partition.Lost)}[/]");
            }
        }

        return table;
    }
}
