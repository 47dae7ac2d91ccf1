using System.CommandLine;
using System.Globalization;
using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Settings;
using Walrus.Protocol;

namespace Walrus.Cli.Infrastructure;

/// <summary><c>--at</c> and <c>--after</c>.</summary>
internal sealed class DeliveryTimeOptions
{
    private const string Syntax = "2026-01-31T12:00Z or Unix milliseconds";

    public Option<string?> At { get; } =
        new("--at") { Description = $"Deliver at this time: {Syntax}. Needs `topics schedule` (default: at once)", HelpName = "TIME" };

    public Option<TimeSpan?> After { get; } = Delay("--after", "Deliver after this delay. Needs `topics schedule` (default: at once)");

    public static Option<TimeSpan?> Delay(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "DURATION",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (text is [.., > '9'] && UnitText.TryTime(text, out var milliseconds) && milliseconds <= 366 * TimeSpan.MillisecondsPerDay)
            {
                return TimeSpan.FromMilliseconds(milliseconds);
            }

            result.AddError($"{name}: '{text}' is not a duration with a unit and up to 366d, such as 30s, 1h30m, 3d or PT5M");
            return null;
        },
    };

    /// <summary>Returns a function that adds the delivery time to a record, or null if neither option is given.</summary>
    public Func<BatchRecord, BatchRecord>? Read(ParseResult result, CommandSession session)
    {
        var (text, after, now) = (result.GetValue(At), result.GetValue(After), session.Time.GetUtcNow());
        if (text is null)
        {
            return after is { } delay ? record => With(record, (session.Time.GetUtcNow() + delay).ToUnixTimeMilliseconds() + 1) : null;
        }

        if (after is not null || PositionOption.Parse($"@{text.TrimStart('@')}", now, roundsUp: true) is not { } time)
        {
            throw new CliException(
                ExitCode.Usage, after is null ? $"--at: '{text}' is not a time such as {Syntax}" : "--at cannot be used with --after");
        }

        if (PositionTime.FindAmbiguity(time) is { } ambiguity)
        {
            throw new CliException(ExitCode.Usage, $"--at: {ambiguity}");
        }

        var past = time.Value < now.ToUnixTimeMilliseconds() ? ", which has passed, so the records are delivered at once" : "";
        session.Note($"--at: {PositionTime.Format(time.Value)}{past}");
        return record => With(record, time.Value);
    }

    private static BatchRecord With(BatchRecord record, long time)
    {
        var text = Encoding.ASCII.GetBytes(time.ToString(CultureInfo.InvariantCulture));
        return record with { Headers = [.. record.Headers ?? [], new(ScheduleNames.DeliverAtHeader, text)] };
    }
}
