using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Settings;
using Walrus.Protocol;

namespace Walrus.Cli.Infrastructure;

/// <summary>Options that name a position in a partition.</summary>
internal static class PositionOption
{
    public const string Syntax =
        "start, end, an offset, -N for the last N records, or a time: @2026-01-31T12:00Z, @-15m or @ and Unix milliseconds";

    public static Option<string?> Create(string name, string description, params string[] aliases) =>
        new(name, aliases) { Description = $"{description}: {Syntax}", HelpName = "POSITION" };

    /// <summary>Returns the option's position, or null if it is not given. Prints a time as it was understood.</summary>
    /// <exception cref="CliException">The position is invalid or ambiguous.</exception>
    public static LogPosition? Read(ParseResult result, Option<string?> option, CommandSession session)
    {
        if (result.GetValue(option) is not { } text)
        {
            return null;
        }

        var now = session.Time.GetUtcNow();
        if (FindAmbiguity(text) is { } ambiguity)
        {
            throw new CliException(ExitCode.Usage, $"{option.Name}: {ambiguity}");
        }

        var position = Parse(text, now)
            ?? throw new CliException(ExitCode.Usage, $"{option.Name}: '{text}' is not a position: use {Syntax}");
        if (position.Kind == LogPositionKind.Time)
        {
            var future = position.Value > now.ToUnixTimeMilliseconds() ? ", which is in the future" : "";
            session.Note($"{option.Name}: {PositionTime.Format(position.Value)}{future}");
        }

        return position;
    }

    /// <summary>Warns if the broker has replaced a requested offset with the nearest one in the partition.</summary>
    public static void WarnIfClamped(CommandSession session, string topic, LogPosition requested, PartitionOffsetDocument resolved)
    {
        var offset = requested.Value + (requested.Kind == LogPositionKind.Current ? resolved.Previous : 0);
        if (requested.Kind is LogPositionKind.Offset or LogPositionKind.Current && offset != resolved.Offset)
        {
            session.Warn(
                $"offset {offset} is outside the readable range of partition {resolved.Partition} of '{topic}': "
                    + $"using offset {resolved.Offset}");
        }
    }

    /// <summary>Parses a position. A time without a zone is UTC. Returns null if the text is invalid.</summary>
    public static LogPosition? Parse(string text, DateTimeOffset now, bool roundsUp = false) => text switch
    {
        "earliest" or "beginning" => new LogPosition(LogPositionKind.Start),
        "latest" => new LogPosition(LogPositionKind.End),
        ['@', '-', .. var age] => UnitText.TryTime(age, out var milliseconds) ? At(now.ToUnixTimeMilliseconds() - milliseconds) : null,
        ['@', .. var date] when TimeText.Parse(date) is { } at => At(at.ToUnixMilliseconds(roundsUp)),
        _ => LogPosition.Parse(text),
    };

    private static LogPosition At(long unixMilliseconds) => new(LogPositionKind.Time, Math.Max(0, unixMilliseconds));

    /// <summary>Detects a time that is plausible only in another unit than the one that it would be read in.</summary>
    private static string? FindAmbiguity(string text)
    {
        if (text is ['@', '-', .. var age])
        {
            return UnitText.FindAmbiguity(age);
        }

        return LogPosition.Parse(text) is { } position ? PositionTime.FindAmbiguity(position) : null;
    }
}
