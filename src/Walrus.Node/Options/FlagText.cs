using System.CommandLine;

namespace Walrus.Node.Options;

/// <summary>Formats flag values in the syntax that the flags accept.</summary>
internal static class FlagText
{
    /// <summary>Corrects a flag's default in the generated help, which prints it with ToString().</summary>
    public static string SpellDefault(string help, Option flag) =>
        DefaultOf(flag) is { } value ? help.Replace($" {value}]", $" {Spell(value)}]", StringComparison.Ordinal) : help;

    /// <summary>Secrets are in files and variables, never in flags. A URL could still have one, so only its location is kept.</summary>
    public static (string Name, string? Value, bool IsSet) Describe(Option flag, ParseResult parsed)
    {
        if (parsed.GetResult(flag) is not { Implicit: false } given)
        {
            return (flag.Name, DefaultOf(flag) is { } value and not false ? Spell(value) : null, IsSet: false);
        }

        IEnumerable<string> values = given.Tokens.Select(static token => WithoutCredentials(token.Value)).DefaultIfEmpty("true");
        return (flag.Name, flag.ValueType.IsArray ? string.Join(',', values) : values.Last(), IsSet: true);
    }

    private static object? DefaultOf(Option flag) => flag.HasDefaultValue ? flag.GetDefaultValue() : null;

    private static string WithoutCredentials(string text) => Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
        && url.Host.Length > 0 && $"{url.UserInfo}{url.Query}{url.Fragment}".Length > 0
            ? url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
            : text;

    private static string? Spell(object value) => value switch
    {
        Enum choice => choice.ToString().ToLowerInvariant(),
        TimeSpan time when time.Ticks % TimeSpan.TicksPerDay == 0 => $"{time.Days}d",
        TimeSpan { Milliseconds: > 0 } time => $"{(long)time.TotalMilliseconds}ms",
        TimeSpan time => $"{(long)time.TotalSeconds}s",
        _ => value.ToString(),
    };
}
