using Spectre.Console;
using Walrus.Protocol;
using static Walrus.Cli.Rendering.GroupTables;

namespace Walrus.Cli.Rendering;

/// <summary>Formats Kafka transactions as tables.</summary>
internal static class TransactionTables
{
    public static string Of(IEnumerable<TransactionDocument> transactions, SpectreText render)
    {
        var table = render.Table("transactional id", "state", "age", "timeout", "producer", "epoch", "partitions");
        foreach (var row in transactions)
        {
            table.AddRow(
                $"[cyan]{Text(row.TransactionalId)}[/]", Text(row.State), Duration(row.AgeMs), Duration(row.TimeoutMs),
                Cell(row.ProducerId), Cell(row.Epoch), Cell(row.Topics.Sum(static topic => topic.Partitions.Count)));
        }

        return render.Render(table);
    }

    /// <summary>Formats one transactional ID, followed by the partitions of its transaction.</summary>
    public static string Of(TransactionDocument transaction, SpectreText render)
    {
        var topics = render.Table("topic", "partitions");
        foreach (var topic in transaction.Topics)
        {
            topics.AddRow(Text(topic.Topic), string.Join(", ", topic.Partitions));
        }

        return Of([transaction], render) + (transaction.Topics.Count == 0 ? "" : render.Render(topics));
    }

    private static string Duration(long? milliseconds) =>
        milliseconds is { } known ? Quantity.Duration(TimeSpan.FromMilliseconds(known)) : "-";
}
