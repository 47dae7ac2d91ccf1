using System.Globalization;

namespace Walrus.Cli.Settings;

/// <summary>
/// Parses and formats integers with a unit, such as <c>7d</c> or <c>512MiB</c>. Every formatted value can be parsed again.
/// </summary>
internal static class UnitText
{
    private static readonly (string Unit, long Factor)[] Times =
        [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];

    private static readonly string[] TimeWords = ["day", "hour", "minute", "second", "millisecond"];

    private static readonly (string Unit, long Factor)[] Sizes =
        [("TiB", 1L << 40), ("GiB", 1L << 30), ("MiB", 1L << 20), ("KiB", 1L << 10), ("", 1)];

    /// <summary>Formats a duration in the largest unit that represents it exactly, such as <c>7d</c>.</summary>
    public static string Time(long milliseconds) => Of(milliseconds, Times);

    /// <summary>Formats a size in the largest unit that represents it exactly, such as <c>512MiB</c>. Bytes have no suffix.</summary>
    public static string Size(long bytes) => Of(bytes, Sizes);

    /// <summary>Formats a duration with its unit spelled out, such as <c>3 minutes</c> or <c>about 1.2 days</c>.</summary>
    public static string TimeInWords(long milliseconds)
    {
        var index = Array.FindIndex(Times, each => each.Factor <= Math.Max(1, milliseconds));
        var exact = (decimal)milliseconds / Times[index].Factor;
        var count = Math.Round(exact, 1);
        return string.Create(
            CultureInfo.InvariantCulture, $"{(count == exact ? "" : "about ")}{count:0.#} {TimeWords[index]}{(count == 1 ? "" : "s")}");
    }

    /// <summary>Returns an error message if the duration has the unit <c>M</c>, which other tools read as months. Otherwise null.</summary>
    public static string? FindAmbiguity(string time) => time is [not ('P' or 'p'), .., 'M'] && char.IsAsciiDigit(time[^2])
        ? $"'{time}' can mean minutes or months: write {time[..^1]}m for minutes, or use days, such as 90d"
        : null;

    /// <summary>Parses a <see cref="DurationText"/>. Returns false if it is malformed, ambiguous or too large.</summary>
    public static bool TryTime(string text, out long milliseconds)
    {
        var parsed = DurationText.Parse(text);
        milliseconds = parsed ?? 0;
        return parsed is not null;
    }

    /// <summary>Parses an integer with an optional size unit. Returns false if malformed or on overflow.</summary>
    public static bool TrySize(string text, out long bytes)
    {
        var digits = text.AsSpan().TrimEnd("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ");
        var word = text[digits.Length..];
        var factor = Array.Find(Sizes, each => each.Unit.Equals(word, StringComparison.OrdinalIgnoreCase)).Factor;
        if (factor == 0
            || !long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out bytes)
            || bytes > long.MaxValue / factor)
        {
            bytes = 0;
            return false;
        }

        bytes *= factor;
        return true;
    }

    private static string Of(long number, (string Unit, long Factor)[] units)
    {
        var (unit, factor) = Array.Find(units, each => number != 0 && number % each.Factor == 0);
        return factor == 0 ? "0" + units[^1].Unit : (number / factor).ToString(CultureInfo.InvariantCulture) + unit;
    }
}
