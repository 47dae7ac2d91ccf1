using System.Globalization;

namespace Walrus.Node.Options;

/// <summary>Strict parsers for flag values.</summary>
internal static class FlagParsers
{
    public const int PortMax = 65_535;

    /// <summary>Parses an unsigned decimal integer from <paramref name="min"/> to <paramref name="max"/> inclusive.</summary>
    public static bool TryNumber(string text, long min, long max, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number >= min && number <= max;

    public static bool TryPort(string text, out int port)
    {
        bool valid = TryNumber(text, 0, PortMax, out long number);
        port = (int)number;
        return valid;
    }

    /// <summary>Parses an IP address or a host name (RFC 1123), without resolving it.</summary>
    public static bool TryHost(string text, out string host)
    {
        host = text;
        return Uri.CheckHostName(text) is UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6;
    }

    public static bool TryDuration(string text, TimeSpan min, TimeSpan max, out TimeSpan duration)
    {
        long? milliseconds = DurationText.Parse(text);
        bool isValid = milliseconds >= min.TotalMilliseconds && milliseconds <= max.TotalMilliseconds;
        duration = isValid ? TimeSpan.FromMilliseconds(milliseconds!.Value) : default;
        return isValid;
    }
}
