using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Walrus.Broker.Configuration;
using Walrus.Security;

namespace Walrus.Node.Options;

/// <summary>Parses command-line arguments and environment variables into node options.</summary>
internal static class CommandLine
{
    /// <summary>Parses the configuration. See <see cref="SettingMerge"/> for the precedence.</summary>
    public static OptionsOutcome Parse(IReadOnlyList<string> args, IReadOnlyDictionary<string, string> environment, string version)
    {
        Flags flags = new();
        RootCommand root = CreateRoot(flags);
        ParseResult parsed = ParseArguments(args);
        if (parsed.Action is HelpAction help)
        {
            return PrintHelp(help, parsed, flags);
        }

        if (parsed.Errors.Count > 0)
        {
            return new OptionsOutcome.UsageError(OneLine(parsed.Errors[0].Message));
        }

        if (parsed.GetValue(flags.Version))
        {
            return new OptionsOutcome.Print($"walrus {version}");
        }

        SettingMerge merge = new(flags, ParseArguments);
        List<string> external = [];
        if (merge.AddArguments(parsed, environment, external) is { } invalid)
        {
            return new OptionsOutcome.UsageError(OneLine(invalid));
        }

        ParseResult given = parsed;
        bool isContainer = given.GetValue(flags.Container) || external.Contains(flags.Container.Name);
        parsed = ParseArguments([.. isContainer ? ContainerDefaults.Arguments(flags) : [], .. external, .. args]);
        string[] unset = [.. flags.Security.Where(flag => parsed.GetResult(flag) is not { Implicit: false }).Select(flag => flag.Name)];
        if (SettingSources.FindLostProtection(environment, merge.Names, unset) is { } lost)
        {
            return new OptionsOutcome.UsageError(lost);
        }

        NodeOptions defaults = new() { Warnings = [.. SettingSources.FindMisspelt(environment, merge.Names)] };
        string? password = environment.GetValueOrDefault("WALRUS_ADMIN_PASSWORD");
        string? problem = (parsed.Errors is [var repeated, ..] ? OneLine(repeated.Message) : flags.Tls.FindContradiction(parsed))
            ?? (parsed.GetValue(flags.AdminPasswordFile) is { } file ? SecretFile.Read("--admin-password-file", file, out password) : null);
        if (problem is null && password is not null
            && PasswordText.FindWarning(password, parsed.GetValue(flags.AdminPasswordFile) ?? "WALRUS_ADMIN_PASSWORD") is { } warning)
        {
            defaults = defaults with { Warnings = [.. defaults.Warnings, warning] };
        }

        if (problem is not null)
        {
            return new OptionsOutcome.UsageError(problem);
        }

        NodeOptions options = flags.Apply(parsed, EnvironmentSettings.Apply(flags.Background.Apply(parsed, defaults), environment));
        OptionsOutcome outcome = isContainer && ContainerDefaults.FindAbandonedStore(given, flags, options) is { } abandoned
            ? new OptionsOutcome.UsageError(abandoned)
            : flags.Listeners.Apply(parsed, options with
            {
                AdminUser = parsed.GetValue(flags.AdminUser)!,
                AdminPassword = password,
                AllowsOpenAccess = parsed.GetValue(flags.AllowOpenAccess),
                Settings = [.. flags.All.Except([flags.Version]).Select(flag => FlagText.Describe(flag, parsed))],
                RecoversAccess = parsed.GetValue(flags.RecoverAccess),
            });
        outcome = outcome is OptionsOutcome.Run valid ? flags.Tokens.Apply(parsed, valid.Options) : outcome;
        return outcome is OptionsOutcome.Run run ? flags.Tier.Apply(parsed, run.Options) : outcome;

        ParseResult ParseArguments(IReadOnlyList<string> words) =>
            root.Parse(words, new ParserConfiguration { ResponseFileTokenReplacer = null, EnablePosixBundling = false });
    }

    private static OptionsOutcome.Print PrintHelp(HelpAction help, ParseResult parsed, Flags flags)
    {
        StringWriter text = new();
        parsed.InvocationConfiguration.Output = text;
        help.Invoke(parsed);
        return new OptionsOutcome.Print(flags.All.Aggregate(text.ToString().TrimEnd(), FlagText.SpellDefault));
    }

    private static RootCommand CreateRoot(Flags flags)
    {
        RootCommand root = new("walrus: a durable log broker. One process, one data directory.");
        foreach (Option builtIn in root.Options.Where(option => option is VersionOption).ToArray())
        {
            // Remove the built-in --version option: it prints the entry assembly's version, which is wrong in a test host.
            root.Options.Remove(builtIn);
        }

        foreach (Option option in flags.All)
        {
            root.Options.Add(option);
        }

        return root;
    }

    private static string OneLine(string message) => message.ReplaceLineEndings(" ").Trim();
}
