using System.Globalization;
using System.Text.Json;
using Spectre.Console;
using Walrus.Protocol;

namespace Walrus.Cli.Rendering;

/// <summary>Formats consumer groups as tables and JSON fields.</summary>
internal static class GroupTables
{
    /// <summary>Formats a consumer group as a summary line and a table with one row per partition.</summary>
    public static string Of(GroupDocument group, SpectreText render)
    {
        var table = render.Table("partition", "position", "end", "lag", "in flight", "consumed ahead");
        foreach (var partition in group.Partitions)
        {
            table.AddRow(
                partition.Partition.ToString(CultureInfo.InvariantCulture),
                Quantity.Count(partition.Position),
                Quantity.Count(partition.End),
                partition.Lag == 0 ? "[green]0[/]" : Quantity.Count(partition.Lag),
                Quantity.Count(partition.InFlight),
                Quantity.Count(partition.DoneAbove));
        }

        var title = $"[bold]group[/] [cyan]{group.Group.EscapeMarkup()}[/] of topic [cyan]{group.Topic.EscapeMarkup()}[/], "
            + $"{Quantity.Count(group.Partitions.Sum(partition => partition.Lag))} behind"
            + DescribeRetries(group.Partitions.Sum(static at => at.Retrying), group.Partitions.Sum(static at => at.Archiving));
        return $"{render.Markup(title)}\n{render.Render(table)}"
            + DescribeWaiting([.. group.Partitions.Select(static at => at.Waiting).OfType<WaitingRecordsDocument>()], render);
    }

    public static string Of(IEnumerable<(GroupSummaryDocument Group, long? Lag)> groups, SpectreText render)
    {
        var table = render.Table("group", "kind", "state", "members", "topics", "lag");
        foreach (var (group, lag) in groups)
        {
            table.AddRow(
                $"[cyan]{Text(group.Group)}[/]", NameOf(group.Kind), Text(group.State), Cell(group.Members),
                Text(string.Join(", ", group.Topics)), Cell(lag));
        }

        return render.Render(table);
    }

    /// <summary>Formats a summary line, a table of the members, and a table with one row per partition.</summary>
    public static string Of(GroupDetailDocument group, SpectreText render)
    {
        var members = render.Table("member", "client", "instance", "host", "partitions");
        var assigned = group.Offsets.ToLookup(static row => row.MemberId, StringComparer.Ordinal);
        foreach (var member in group.Members)
        {
            members.AddRow(
                Text(member.MemberId), Text(member.ClientId), Text(member.InstanceId), Text(member.Host),
                Cell(assigned[member.MemberId].Count()));
        }

        var offsets = render.Table("topic", "partition", "offset", "end", "lag", "member");
        foreach (var row in group.Offsets)
        {
            offsets.AddRow(Text(row.Topic), Cell(row.Partition), Cell(row.Offset), Cell(row.End), Cell(row.Lag), Text(row.MemberId));
        }

        string?[] facts =
        [
            NameOf(group.Kind), group.State, group.Assignor is null ? null : $"assignor {group.Assignor}",
            group.Queue is { OrdersByKey: true } ? "ordered by key" : null,
            DescribeLag(group),
            group.Queue is { } queue
                ? $"{Quantity.Count(queue.InFlight)} in flight{DescribeRetries(queue.Retrying, queue.Archiving)}"
                : null,
        ];
        var title = $"[bold]group[/] [cyan]{Text(group.Group)}[/]: {Text(string.Join(", ", facts.OfType<string>()))}";
        return $"{render.Markup(title)}\n{(group.Members.Count > 0 ? render.Render(members) + "\n" : "")}{render.Render(offsets)}"
            + DescribeWaiting(group.Queue?.Waiting ?? [], render);
    }

    /// <summary>Formats the result of a reset.</summary>
    public static string Of(IEnumerable<(string Topic, PartitionOffsetDocument Offsets)> rows, SpectreText render)
    {
        var table = render.Table("topic", "partition", "previous", "offset", "lag");
        foreach (var (topic, row) in rows)
        {
            table.AddRow(Text(topic), Cell(row.Partition), Cell(row.Previous), Cell(row.Offset), Cell(row.End - row.Offset));
        }

        return render.Render(table);
    }

    public static void Write(Utf8JsonWriter json, GroupSummaryDocument group, long? lag, string? topic)
    {
        if (topic is not null)
        {
            json.WriteString("topic"u8, topic);
        }

        json.WriteString("group"u8, group.Group);
        json.WriteString("kind"u8, NameOf(group.Kind));
        json.WriteString("state"u8, group.State);
        JsonResults.WriteNumber(json, "members", group.Members);
        json.WriteStartArray("topics"u8);
        foreach (var name in group.Topics)
        {
            json.WriteStringValue(name);
        }

        json.WriteEndArray();
        JsonResults.WriteNumber(json, "lag", lag);
    }

    public static void Write(Utf8JsonWriter json, string topic, PartitionOffsetDocument reset, bool isDryRun)
    {
        json.WriteString("topic"u8, topic);
        json.WriteNumber("partition"u8, reset.Partition);
        JsonResults.WriteNumber(json, "previous", reset.Previous);
        json.WriteNumber("offset"u8, reset.Offset);
        json.WriteNumber("end"u8, reset.End);
        json.WriteBoolean("dry_run"u8, isDryRun);
    }

    private static string NameOf(GroupKind kind) => kind == GroupKind.Kafka ? "kafka" : "native";

    public static string Cell(long? number) => number?.ToString(CultureInfo.InvariantCulture) ?? "-";

    /// <summary>Kafka clients choose group and client IDs freely, so control characters must not reach the terminal.</summary>
    public static string Text(string? text) => string.IsNullOrEmpty(text) ? "-" : Printable(text).EscapeMarkup();

    /// <summary>Also replaces the characters that reverse the direction of the following text.</summary>
    public static string Printable(string text) =>
        string.Concat(text.Select(static letter => char.IsControl(letter) || letter is '\u202D' or '\u202E' ? '\uFFFD' : letter));

    private static string DescribeRetries(int retrying, int archiving) =>
        (retrying > 0 ? $", {Quantity.Count(retrying)} awaiting a retry" : "")
        + (archiving > 0 ? $", {Quantity.Count(archiving)} awaiting their dead letter" : "");

    private static string DescribeWaiting(IReadOnlyList<WaitingRecordsDocument> partitions, SpectreText render)
    {
        const int RowsMax = 20;
        if (partitions.Count == 0)
        {
            return "";
        }

        var table = render.Table("partition", "behind offset", "its delivery count", "waiting");
        var keys = partitions.SelectMany(static at => at.Keys, static (at, key) => (at.Partition, Key: key));
        foreach (var (partition, key) in keys.OrderByDescending(static row => row.Key.Waiting).Take(RowsMax))
        {
            table.AddRow(Cell(partition), Cell(key.Offset), Cell(key.DeliveryCount), Cell(key.Waiting));
        }

        var full = string.Join(", ", partitions.Where(static at => at.IsAtLimit).Select(static at => at.Partition));
        var warning = $"[yellow]Partition {full} is at the lock limit, so the later records of all keys wait too. Finish the records "
            + "above, or raise share.partition.max.record.locks.[/]";
        return $"\n{Quantity.Count(partitions.Sum(static at => at.Records))} waiting for an earlier record with the same key:\n"
            + $"{render.Render(table)}{(full.Length > 0 ? "\n" + render.Markup(warning) + "\n" : "")}";
    }

    private static string DescribeLag(GroupDetailDocument group)
    {
        var lag = group.Offsets.Sum(static row => row.Lag ?? 0);
        if (group.Offsets.Count == 0 || group.Offsets.Any(static row => row.Lag is null))
        {
            return lag == 0 ? "lag unknown" : $"lag at least {Quantity.Count(lag)}";
        }

        return $"lag {Quantity.Count(lag)}";
    }
}
