using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Peers;

namespace Walrus.Node.Options;

/// <summary>The value of an on/off flag. A <see cref="bool"/> option would accept only <c>true</c> and <c>false</c>.</summary>
internal enum OnOff
{
    Off,
    On,
}

/// <summary>Creates the kinds of flag that several groups use.</summary>
internal static class FlagFactory
{
    public const string AddressRule = "an address such as 10.0.0.1:6000";

    public const string HostRule = "a host name or an IP address";

    public delegate bool TryParse<T>(string text, out T value);

    /// <summary>
    /// Defines a flag with a value. If the flag is repeated, the last value wins, so that a user's arguments can override those of the
    /// chart or the systemd unit.
    /// </summary>
    public static Option<T> Flag<T>(
        string name, string value, string description, T fallback, string rule, TryParse<T> parse, params string[] aliases) =>
        new(name, aliases)
        {
            Arity = ArgumentArity.OneOrMore,
            HelpName = value,
            Description = description,
            DefaultValueFactory = _ => fallback,
            CustomParser = result =>
            {
                Token token = result.Tokens[^1];
                if (parse(token.Value, out T parsed))
                {
                    return parsed;
                }

                result.AddError($"{name}: '{token.Value}' is not {rule}.");
                return fallback;
            },
        };

    public static Option<long> Number(string name, string value, string description, long fallback, long min, long max) => Flag(
        name, value, description, fallback, $"a whole number from {min} to {max}",
        (string text, out long number) => FlagParsers.TryNumber(text, min, max, out number));

    public static Option<int> Port(string name, string description, int fallback, params string[] aliases) =>
        Flag(name, "PORT", description, fallback, $"a port from 0 to {FlagParsers.PortMax}", FlagParsers.TryPort, aliases);

    public static Option<string> Host(string name, string description, string fallback) =>
        Flag(name, "HOST", description, fallback, HostRule, FlagParsers.TryHost);

    public static Option<string?> OptionalPath(string name, string description) =>
        Flag<string?>(name, "PATH", description, null, "a path", TryNotEmpty);

    public static Option<OnOff> Switch(string name, string description) =>
        Flag(name, "on|off", description, OnOff.On, "on or off", TrySwitch);

    public static bool TryAddress(string text, out PeerAddress? address)
    {
        bool isAddress = PeerAddress.TryParse(text, out PeerAddress parsed);
        address = parsed;
        return isAddress;
    }

    public static bool TryNotEmpty(string text, out string? value)
    {
        value = text;
        return !string.IsNullOrWhiteSpace(text) && !text.Contains('\0', StringComparison.Ordinal);
    }

    private static bool TrySwitch(string text, out OnOff value)
    {
        value = text == "on" ? OnOff.On : OnOff.Off;
        return text is "on" or "off";
    }
}
