using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Common;
using Walrus.Cli.Settings;
using Walrus.Protocol;

namespace Walrus.Cli.Infrastructure;

/// <summary>Options that name a position in a partition.</summary>
internal static class PositionOption
{
    public const string Syntax =
        "start, end, an offset, -N for the last N records, or a time: @2026-01-31T12:00Z, @-15m or @ and Unix milliseconds";

    private static readonly string[] TimeFormats = ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    public static Option<string?> Create(string name, string description, params string[] aliases) =>
        new(name, aliases) { Description = $"{description}: {Syntax}", HelpName = "POSITION" };

    /// <summary>Returns the option's position, or null if it is not given.</summary>
    /// <exception cref="CliException">The position is invalid.</exception>
    public static LogPosition? Read(ParseResult result, Option<string?> option, TimeProvider time) =>
        result.GetValue(option) is not { } text ? null
        : Parse(text, time.GetUtcNow())
            ?? throw new CliException(ExitCode.Usage, $"{option.Name}: '{text}' is not a position: use {Syntax}");

    /// <summary>Parses a position. A time without a zone is UTC. Returns null if the text is invalid.</summary>
    public static LogPosition? Parse(string text, DateTimeOffset now) => text switch
    {
        "earliest" or "beginning" => new LogPosition(LogPositionKind.Start),
        "latest" => new LogPosition(LogPositionKind.End),
        ['@', '-', .. var age] => UnitText.TryTime(age, out var milliseconds) ? At(now.ToUnixTimeMilliseconds() - milliseconds) : null,
        ['@', .. var date] when DateTimeOffset.TryParseExact(
            date, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at) => At(at.ToUnixTimeMilliseconds()),
        _ => LogPosition.Parse(text),
    };

    private static LogPosition At(long unixMilliseconds) => new(LogPositionKind.Time, Math.Max(0, unixMilliseconds));
}
