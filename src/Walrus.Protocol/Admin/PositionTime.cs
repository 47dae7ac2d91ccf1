using System.Globalization;

namespace Walrus.Protocol;

/// <summary>Checks and formats the time of a <see cref="LogPosition"/>.</summary>
internal static class PositionTime
{
    private const int SecondsDigits = 10;
    private const int MicrosecondsDigits = 16;

    private static readonly string[] DateFormats = ["yyyy", "yyyyMM", "yyyyMMdd", "yyyyMMddHHmm", "yyyyMMddHHmmss"];

    /// <summary>Describes a time that looks like seconds, microseconds or a date. Returns null for any other position.</summary>
    public static string? FindAmbiguity(LogPosition position)
    {
        if (position.Kind != LogPositionKind.Time)
        {
            return null;
        }

        string digits = position.Value.ToString(CultureInfo.InvariantCulture);
        bool isDate = DateTimeOffset.TryParseExact(
            digits, DateFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset date);
        string? advice = digits.Length switch
        {
            SecondsDigits => $"for seconds, write @{digits}000",
            MicrosecondsDigits => $"for microseconds, write @{digits[..^3]}",
            _ when isDate && date.Year is > 2000 and < 2100 =>
                $"for a date, write @{date.ToUnixTimeMilliseconds()}, or @{date:s}Z in walrus-cli",
            _ => null,
        };
        return advice is null ? null : $"'{position}' in Unix milliseconds is {Format(position.Value)}: {advice}";
    }

    public static string Format(long unixMilliseconds) => unixMilliseconds > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
        ? "after the year 9999"
        : DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds).ToString("yyyy-MM-dd'T'HH:mm:ss.FFF'Z'", CultureInfo.InvariantCulture);
}
