using System.Globalization;
using System.Text;
using Spectre.Console;
using Walrus.Protocol;
using static Walrus.Cli.Rendering.GroupTables;

namespace Walrus.Cli.Rendering;

/// <summary>Formats a queue's dead letters and failed records.</summary>
internal static class QueueTables
{
    private const int PreviewCharsMax = 60;

    public static string Letters(long count) => $"{Quantity.Count(count)} dead {(count == 1 ? "letter" : "letters")}";

    public static string Of(DeadLetterListDocument list, SpectreText render)
    {
        var reasons = render.Table("letters", "first (UTC)", "last (UTC)", "reason");
        foreach (DeadLetterReason reason in list.Reasons)
        {
            reasons.AddRow(Quantity.Count(reason.Count), Time(reason.FirstTime), Time(reason.LastTime), Text(reason.Pattern ?? "(others)"));
        }

        var letters = render.Table("letter", "written (UTC)", "attempts", "key", "value", "reason");
        foreach (DeadLetterDocument letter in list.Letters)
        {
            letters.AddRow(
                $"{letter.Id.Partition}:{letter.Id.Offset}", Time(letter.Time), Cell(letter.DeliveryCount), Preview(letter.Key),
                letter.HasCopy ? Preview(letter.Value) : "(no copy)", Line(letter.Reason));
        }

        long more = list.Total - list.Letters.Count;
        return $"{Letters(list.Total)} open in '{Printable(list.Topic)}'\n{render.Render(reasons)}"
            + (list.Letters.Count == 0 ? "" : $"\n{render.Render(letters)}")
            + (more == 0 || list.Letters.Count == 0 ? "" : $"and {Quantity.Count(more)} more: add a filter to see them\n")
            + (list.Letters is [{ StackTrace: { } stack } one] ? StackOf(one.ErrorType, stack) : "");
    }

    /// <summary>Formats the lines that <c>groups describe</c> adds for a queue. Empty if there is nothing to report.</summary>
    public static string Of(QueueStatusDocument status, (string Topic, string Group) queue, DateTimeOffset now, SpectreText render)
    {
        StringBuilder text = new();
        string names = Printable($"{queue.Topic} {queue.Group}");
        if (status.IsPaused)
        {
            text.Append($"\npaused: `groups resume {Printable(queue.Group)}` continues the deliveries\n");
        }

        if (status.DeadLetters is { } letters)
        {
            string oldest = letters.OldestTime is { } time
                ? $", the oldest for {Quantity.Duration(Since(time, now))}: see `groups letters {names}`"
                : "";
            string bound = letters.IsComplete ? "" : "at least ";
            text.Append($"\n{bound}{Letters(letters.Count)} open in '{Printable(letters.Topic)}'{oldest}\n");
        }

        if (status.Retries.Count > 0)
        {
            var table = render.Table("record", "attempts", "next attempt (UTC)", "waiting", "last error");
            foreach (RetryingRecordDocument record in status.Retries)
            {
                string next = record.NextAttemptTime is { } due ? Time(due) : "due";
                table.AddRow(
                    $"{record.Partition}:{record.Offset}", Cell(record.DeliveryCount), next, Cell(record.Waiting), Line(record.LastError));
            }

            text.Append($"\nawaiting a retry, which `groups unblock {names} RECORD` ends:\n{render.Render(table)}");
        }

        return text.ToString();
    }

    private static string StackOf(string? type, string stack) =>
        $"\n{string.Join('\n', $"{type}\n{stack}".ReplaceLineEndings("\n").TrimEnd().Split('\n').Select(Printable))}\n";

    private static string Line(string? text) => Text(text?.ReplaceLineEndings(" ").Replace('\t', ' '));

    private static TimeSpan Since(long unixMilliseconds, DateTimeOffset now) =>
        TimeSpan.FromMilliseconds(Math.Clamp(now.ToUnixTimeMilliseconds() - unixMilliseconds, 0, now.ToUnixTimeMilliseconds()));

    /// <summary>Anyone who may write to a dead-letter topic chooses its timestamps.</summary>
    private static string Time(long unixMilliseconds) => unixMilliseconds is >= 0 and < 253_402_300_800_000
        ? DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds).ToString("yyyy-MM-dd'T'HH:mm:ss", CultureInfo.InvariantCulture)
        : "-";

    private static string Preview(ReadOnlyMemory<byte>? bytes)
    {
        string text = Encoding.UTF8.GetString(bytes.GetValueOrDefault().Span);
        return Line(text.Length > PreviewCharsMax ? $"{text[..PreviewCharsMax]}…" : text);
    }
}
