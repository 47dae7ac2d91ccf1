using System.Globalization;
using System.Text.RegularExpressions;

namespace Walrus;

/// <summary>A date, or a date and time, as ISO 8601, PostgreSQL, BigQuery and Go print it. A time without a zone is UTC.</summary>
/// <param name="Whole">The time without its fraction of a second.</param>
/// <param name="Nanoseconds">The fraction, or null if the text has none.</param>
internal readonly partial record struct TimeText(DateTimeOffset Whole, int? Nanoseconds)
{
    private const int NanosecondsPerMillisecond = 1_000_000;

    private static readonly string[] Formats = ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ssK"];

    public bool HasTime { get; private init; }

    public bool HasZone { get; private init; }

    /// <summary>True for the form of RFC 3339, with or without a zone. Programs that read the text may know no other.</summary>
    public bool IsStandard { get; private init; }

    [GeneratedRegex(
        """
        ^(?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})
        (   (T|(?<loose>[t ]))
            (?<time>[0-9]{2}:[0-9]{2}(?<seconds>:[0-9]{2})?)
            ((?<=:..:..)(\.|(?<loose>,))(?<fraction>[0-9]{1,9}))?
            (?<zone>Z | (?<hours>[+-][0-9]{2}):(?<minutes>[0-9]{2}) | (?<loose>z | [ ]?(?<hours>[+-][0-9]{1,2})(:?(?<minutes>[0-9]{2}))?))?
        )?
        (?<zone>(?<loose>[ ]?(?i:UTC|GMT)))?\z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Parts { get; }

    /// <summary>Returns null if the text is malformed.</summary>
    public static TimeText? Parse(string text)
    {
        if (Parts.Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        string offset = parts["hours"].Success ? $"{parts["hours"]}:{parts["minutes"].Value.PadLeft(2, '0')}" : "";
        string whole = parts["time"].Success ? $"{parts["date"]}T{parts["time"]}{offset}" : parts["date"].Value;
        if (!DateTimeOffset.TryParseExact(whole, Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at))
        {
            return null;
        }

        Group fraction = parts["fraction"];
        int? nanoseconds = fraction.Success ? int.Parse(fraction.Value.PadRight(9, '0'), CultureInfo.InvariantCulture) : null;
        return new TimeText(at, nanoseconds)
        {
            HasTime = parts["time"].Success,
            HasZone = parts["zone"].Success,
            IsStandard = parts["seconds"].Success && !parts["loose"].Success,
        };
    }

    /// <summary>Drops the digits beyond milliseconds, unless <paramref name="roundsUp"/> is true.</summary>
    public long ToUnixMilliseconds(bool roundsUp)
    {
        int fraction = (Nanoseconds ?? 0) + (roundsUp ? NanosecondsPerMillisecond - 1 : 0);
        return Whole.ToUnixTimeMilliseconds() + (fraction / NanosecondsPerMillisecond);
    }
}
