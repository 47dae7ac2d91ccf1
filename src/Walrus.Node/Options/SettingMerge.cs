using System.CommandLine;

namespace Walrus.Node.Options;

/// <summary>
/// Turns environment variables and the configuration file into command-line arguments. Each flag comes from the first source that has it:
/// the command line, the environment, the file.
/// </summary>
internal sealed class SettingMerge(Flags flags, Func<IReadOnlyList<string>, ParseResult> parse)
{
    private readonly Option[] _options = [.. flags.All.Except([flags.Version, flags.ConfigFile])];

    /// <summary>The names of the flags that a file or variable can set.</summary>
    public string[] Names => [.. _options.Select(static option => option.Name)];

    /// <summary>
    /// Adds an argument from the environment or the configuration file for each flag that the command line does not set. Returns an error
    /// message, or null on success.
    /// </summary>
    public string? AddArguments(ParseResult given, IReadOnlyDictionary<string, string> environment, List<string> arguments)
    {
        List<ExternalSetting> inFile = [];
        string? path = given.GetValue(flags.ConfigFile) ?? SettingSources.Find(environment, flags.ConfigFile.Name)?.Value;
        if (path is not null && SettingSources.ReadFile(path, Names, inFile) is { } unreadable)
        {
            return unreadable;
        }

        foreach (Option option in _options.Where(option => given.GetResult(option) is not { Implicit: false }))
        {
            ExternalSetting? variable = SettingSources.Find(environment, option.Name);
            if (variable is not null && option == flags.Storage.PackCompression)
            {
                continue; // Leave this variable to EnvironmentSettings, where an invalid value is only a warning.
            }

            foreach (ExternalSetting setting in variable is null ? inFile.Where(one => one.Flag == option.Name) : [variable])
            {
                string[] own = ArgumentsOf(option, setting.Value);
                if (parse(own).Errors is [var error, ..])
                {
                    return option is Option<bool>
                        ? $"{setting.Origin}: '{setting.Value}' is not true or false."
                        : $"{setting.Origin}: {error.Message}";
                }

                arguments.AddRange(own);
            }
        }

        return null;
    }

    private string[] ArgumentsOf(Option option, string value) => option switch
    {
        Option<bool> => value.ToLowerInvariant() switch
        {
            "true" or "on" or "yes" or "1" => [option.Name],
            "false" or "off" or "no" or "0" => [],
            _ => [option.Name, "?"],
        },
        _ when option == flags.Cluster.InitialPeers =>
            [.. value.Split(',', StringSplitOptions.TrimEntries).Select(peer => $"{option.Name}={peer}")],
        _ => [$"{option.Name}={value}"],
    };
}
