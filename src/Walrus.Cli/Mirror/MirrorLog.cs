using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Mirroring;

namespace Walrus.Cli.Mirror;

/// <summary>Prints a mirror's messages to standard error. A lasting condition is repeated only every few minutes. Thread-safe.</summary>
internal sealed class MirrorLog(CommandSession session)
{
    private const int ListedMax = 10;

    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(5);

    private readonly HashSet<string> _recent = new(StringComparer.Ordinal);
    private long _cleared = session.Time.GetTimestamp();

    /// <summary>Shortens a list of problems, of which there can be one per partition.</summary>
    public static IEnumerable<string> Shorten(IReadOnlyList<string> problems) => problems.Count <= ListedMax
        ? problems
        : problems.Take(ListedMax).Append($"and {Quantity.Count(problems.Count - ListedMax)} more: see `mirror status --output json`");

    public static string Summarize(MirrorProgress progress, MirrorProgress earlier)
    {
        var lag = progress.Lag;
        var total = Math.Max(progress.Total, lag);
        var problems = progress.Problems.Count();
        var state = lag > 0 ? $"{(int)(100.0 * (total - lag) / total)}% copied, lag {Quantity.Count(lag)}"
            : problems > 0 || progress.Topics.Count == 0 ? "incomplete"
            : "caught up";
        var left = progress.TimeLeft(earlier) is { } time && problems == 0 ? $", {Quantity.Duration(time)} left" : "";
        return state + left + problems switch { 0 => "", 1 => ", 1 problem", _ => $", {Quantity.Count(problems)} problems" };
    }

    public void Note(string message)
    {
        lock (_recent)
        {
            session.Note(GroupTables.Printable(message));
        }
    }

    public void Warn(string message)
    {
        lock (_recent)
        {
            if (session.Time.GetElapsedTime(_cleared) > RepeatInterval)
            {
                _recent.Clear();
                _cleared = session.Time.GetTimestamp();
            }

            if (_recent.Add(message))
            {
                session.Warn(GroupTables.Printable(message));
            }
        }
    }

    public void Warn(IReadOnlyList<string> problems)
    {
        foreach (var problem in Shorten(problems))
        {
            Warn(problem);
        }
    }
}
