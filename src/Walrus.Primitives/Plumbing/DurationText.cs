using System.Globalization;
using System.Text.RegularExpressions;

namespace Walrus;

/// <summary>Parses the duration of a flag or a setting: <c>1.5s</c>, <c>1h30m</c> or in ISO 8601 <c>PT5M</c>.</summary>
internal static partial class DurationText
{
    /// <summary>Nineteen digits keep the sum of all parts within a decimal.</summary>
    private const string N = @"([0-9]{1,19}(\.[0-9]{1,9})?|\.[0-9]{1,9})";
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    private static readonly (string Group, long Milliseconds)[] Units =
        [("w", 604_800_000), ("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];

    /// <summary>Returns milliseconds, rounded up, or null if the text is malformed or too large. Months have no fixed length.</summary>
    public static long? Parse(string text)
    {
        var match = text is ['P' or 'p', ..] ? Iso.Match(text) : Parts.Match(text);
        if (!match.Success)
        {
            return null;
        }

        var total = 0m;
        foreach (var (group, milliseconds) in Units.Where(unit => match.Groups[unit.Group].Success))
        {
            total += decimal.Parse(match.Groups[group].Value, CultureInfo.InvariantCulture) * milliseconds;
        }

        return total <= long.MaxValue ? (long)Math.Ceiling(total) : null;
    }

    /// <summary>Parses a timeout or interval of up to one day. A number without a unit means seconds.</summary>
    public static TimeSpan? ParseTimeout(string text)
    {
        var milliseconds = Parse(text.Any(char.IsAsciiLetter) ? text : $"{text}s");
        return milliseconds <= TimeSpan.MillisecondsPerDay ? TimeSpan.FromMilliseconds(milliseconds.Value) : null;
    }

    /// <summary>A capital M is not accepted, because other tools read it as months.</summary>
    [GeneratedRegex(
        $@"^(?=.)((?<d>{N})d)?((?<h>{N})h)?((?<m>{N})(?-i:m))?((?<s>{N})s)?((?<ms>{N})ms)?\z", Options, Timeout.Infinite)]
    private static partial Regex Parts { get; }

    [GeneratedRegex(
        $@"^P(?=.)((?<w>{N})W)?((?<d>{N})D)?(T(?=.)((?<h>{N})H)?((?<m>{N})M)?((?<s>{N})S)?)?\z", Options, Timeout.Infinite)]
    private static partial Regex Iso { get; }
}
