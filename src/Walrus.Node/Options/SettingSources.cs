using System.Text;

namespace Walrus.Node.Options;

/// <summary>A flag's value from the environment or the configuration file. <paramref name="Origin"/> names the variable or line.</summary>
internal sealed record ExternalSetting(string Flag, string Value, string Origin);

/// <summary>Reads flags from environment variables and from the configuration file.</summary>
internal static class SettingSources
{
    private const int FileBytesMax = 1024 * 1024;

    /// <summary>A variable without a flag, because other users can read a command line.</summary>
    private const string AdminPassword = "--admin-password";

    /// <summary>Returns the name of a flag's environment variable, such as <c>WALRUS_CLIENT_PORT</c>.</summary>
    public static string VariableOf(string flag) => "WALRUS_" + flag[2..].ToUpperInvariant().Replace('-', '_');

    /// <summary>
    /// Returns the flag's setting from the environment, or null. Ignores the variables that Kubernetes injects for every service: a service
    /// named walrus-client would otherwise set <c>WALRUS_CLIENT_PORT=tcp://HOST:PORT</c>.
    /// </summary>
    public static ExternalSetting? Find(IReadOnlyDictionary<string, string> environment, string flag) =>
        environment.GetValueOrDefault(VariableOf(flag))?.Trim() is { Length: > 0 } value
        && !(flag.EndsWith("-port", StringComparison.Ordinal) && value.Contains("://", StringComparison.Ordinal))
            ? new ExternalSetting(flag, value, VariableOf(flag))
            : null;

    /// <summary>
    /// Returns a warning for each <c>WALRUS_</c> variable whose name is close to that of a flag. Other unknown names get no warning,
    /// because other tools use the same prefix.
    /// </summary>
    public static IEnumerable<string> FindMisspelt(IReadOnlyDictionary<string, string> environment, IReadOnlyCollection<string> flags) =>
        from variable in FindNearMisses(environment, flags)
        select $"{variable.Name} is not a setting and is ignored. Did you mean {VariableOf(variable.Flag)}?";

    /// <summary>
    /// Returns an error if the variable of one of the <paramref name="unset"/> security flags is misspelt, or is empty as a secret that a
    /// pipeline failed to set is. The node would otherwise run without that protection.
    /// </summary>
    public static string? FindLostProtection(IReadOnlyDictionary<string, string> environment, string[] flags, string[] unset)
    {
        if (Array.Find(unset, flag => environment.GetValueOrDefault(VariableOf(flag))?.Trim() is "") is { } empty)
        {
            return $"{VariableOf(empty)} is empty, so the node would run without {empty}. Set the variable, or remove it.";
        }

        IEnumerable<string> errors =
            from variable in FindNearMisses(environment, [.. flags, AdminPassword])
            where variable.Flag == AdminPassword || unset.Contains(variable.Flag, StringComparer.Ordinal)
            select $"{variable.Name} is not a setting. Rename it to {VariableOf(variable.Flag)}, or remove it.";
        return errors.FirstOrDefault();
    }

    /// <summary>Reads a file of <c>name = value</c> lines. Returns an error message, or null on success.</summary>
    public static string? ReadFile(string path, IReadOnlyCollection<string> flags, List<ExternalSetting> settings)
    {
        char[] text = new char[FileBytesMax + 1];
        try
        {
            using StreamReader reader = new(path, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true));
            int length = reader.ReadBlock(text);
            return length > FileBytesMax ? $"{path}: the configuration file is larger than {FileBytesMax} bytes."
                : text.AsSpan(0, length).Contains('\0') ? NotUtf8(path)
                : Parse(new string(text, 0, length), path, flags, settings);
        }
        catch (DecoderFallbackException)
        {
            return NotUtf8(path);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return $"--config: {fault.Message}";
        }
    }

    /// <summary>Parses the text of a configuration file. Returns an error message, or null on success.</summary>
    public static string? Parse(string text, string path, IReadOnlyCollection<string> flags, List<ExternalSetting> settings)
    {
        foreach ((int index, string raw) in text.Split(["\r\n", "\r", "\n"], StringSplitOptions.TrimEntries).Index())
        {
            string origin = $"{path}:{index + 1}";
            if (raw is "" or ['#' or ';', ..])
            {
                continue;
            }

            if (raw.Split('=', 2, StringSplitOptions.TrimEntries) is not [[_, ..] name, var rest])
            {
                return $"{origin}: the line is not a setting. Write it as name = value, or begin a comment with #.";
            }

            string flag = FlagOf(name);
            if (!flags.Contains(flag, StringComparer.Ordinal))
            {
                return $"{origin}: '{name}' is not a setting. "
                    + (NearestWord.Find(flag, flags) is { } nearest ? $"Did you mean '{nearest[2..]}'?" : "walrus --help lists them.");
            }

            if (ValueOf(rest) is not { Length: > 0 } value)
            {
                return $"{origin}: '{name}' has no value, or a quote that is not closed. Use straight quotes, or remove the line.";
            }

            settings.Add(new ExternalSetting(flag, value, origin));
        }

        return null;
    }

    private static IEnumerable<(string Name, string Flag)> FindNearMisses(
        IReadOnlyDictionary<string, string> environment, IReadOnlyCollection<string> flags) =>
        from name in environment.Keys.Order(StringComparer.Ordinal)
        where name.StartsWith("WALRUS_", StringComparison.Ordinal)
        let flag = FlagOf(name["WALRUS_".Length..])
        where flag.Length >= 8 && !flags.Contains(flag, StringComparer.Ordinal)
        let nearest = NearestWord.Find(flag, flags) ?? FindAbbreviated(flag)
        where nearest is not null
        select (name, nearest);

    /// <summary>Recognizes names such as <c>WALRUS_ADMIN_PASS</c> and <c>WALRUS_ADMIN_PWD</c>.</summary>
    private static string? FindAbbreviated(string flag) =>
        flag != AdminPassword && flag.StartsWith("--admin-p", StringComparison.Ordinal) ? AdminPassword : null;

    private static string NotUtf8(string path) => $"{path}: the configuration file is not UTF-8; save it with that encoding.";

    private static string FlagOf(string name) => "--" + name.TrimStart('-').ToLowerInvariant().Replace('_', '-').Replace('.', '-');

    /// <summary>Removes quotes and a trailing comment. A <c>#</c> begins a comment only after white space.</summary>
    private static string? ValueOf(string text)
    {
        if (text is ['"' or '\'', ..])
        {
            int end = text.IndexOf(text[0], 1);
            return end > 0 && text[(end + 1)..].TrimStart() is "" or ['#', ..] ? text[1..end] : null;
        }

        int comment = text.Replace('\t', ' ').IndexOf(" #", StringComparison.Ordinal);
        return text is ['#' or '“' or '‘', ..] ? null : comment < 0 ? text : text[..comment].TrimEnd();
    }
}
