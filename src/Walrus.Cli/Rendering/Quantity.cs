using System.Globalization;

namespace Walrus.Cli.Rendering;

/// <summary>Formats counts, sizes and durations.</summary>
internal static class Quantity
{
    /// <summary>Formats a number with thousands separators, such as <c>1,234,567</c>.</summary>
    public static string Count(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>Formats a size with a binary unit, such as <c>512 B</c> or <c>1.5 MiB</c>.</summary>
    public static string Bytes(double bytes)
    {
        string[] units = ["B", "KiB", "MiB", "GiB", "TiB"];
        var unit = 0;
        while (bytes >= 1024 && unit < units.Length - 1)
        {
            bytes /= 1024;
            unit++;
        }

        return bytes.ToString(unit == 0 ? "0" : "0.0", CultureInfo.InvariantCulture) + " " + units[unit];
    }

    /// <summary>Formats a duration, such as <c>7s</c>, <c>2m05s</c> or <c>1h02m</c>.</summary>
    public static string Duration(TimeSpan duration)
    {
        var seconds = (long)Math.Round(duration.TotalSeconds, MidpointRounding.AwayFromZero);
        return seconds switch
        {
            < 60 => $"{seconds}s",
            < 3600 => $"{seconds / 60}m{seconds % 60:00}s",
            _ => $"{seconds / 3600}h{seconds % 3600 / 60:00}m",
        };
    }

    /// <summary>Formats a line count, such as <c>1 line</c> or <c>2 lines</c>.</summary>
    public static string Lines(long lines) => lines == 1 ? "1 line" : Count(lines) + " lines";
}
