using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Terminal;

namespace Walrus.Cli.Infrastructure;

/// <summary>The options that every command takes.</summary>
internal sealed class GlobalOptions
{
    /// <summary>The default request timeout, which is long enough for a slow flush on a busy disk.</summary>
    private static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(30);

    private readonly SavedAddresses _addresses;
    private readonly Option<ServerList?> _address;

    private readonly LoginOptions _login = new();

    private readonly Option<OutputFormat> _format = new("--output")
    {
        Description = "Output format (default: text)",
        HelpName = "text|json",
        Recursive = true,
        CustomParser = result =>
        {
            switch (result.Tokens[0].Value)
            {
                case "text":
                    return OutputFormat.Text;
                case "json":
                    return OutputFormat.Json;
                default:
                    result.AddError($"--output: '{result.Tokens[0].Value}' must be 'text' or 'json'");
                    return OutputFormat.Text;
            }
        },
    };

    private readonly Option<TimeSpan?> _timeout =
        DurationOption("--timeout", "Request timeout, such as 500ms, 5s or 2m (default: 30s)", recursive: true);

    private readonly Option<bool> _noColor = new("--no-color")
    {
        Description = "Disable colors. Setting NO_COLOR has the same effect",
        Recursive = true,
    };

    public GlobalOptions(SavedAddresses addresses)
    {
        _addresses = addresses;
        _address = new Option<ServerList?>("--addr")
        {
            Description = "Comma-separated broker addresses, a connection string or a saved name (default: WALRUS_ADDR, "
                + "the saved `default`, the node of WALRUS_STATUS_FILE, or 127.0.0.1:8080)",
            HelpName = "HOST:PORT,...",
            Recursive = true,
            CustomParser = result =>
            {
                if (!addresses.TryFind(result.Tokens[0].Value, out var servers, out var error))
                {
                    result.AddError("--addr: " + error);
                }

                return servers;
            },
        };
    }

    /// <summary>Adds the options to the root command. Subcommands inherit them.</summary>
    public void AddTo(RootCommand root)
    {
        root.Options.Add(_address);
        root.Options.Add(_format);
        root.Options.Add(_timeout);
        root.Options.Add(_noColor);
        _login.AddTo(root);
    }

    public CliSettings Read(ParseResult result, CliContext context)
    {
        var shell = context.Shell;
        var said = result.GetValue(_address);
        var address = said ?? shell?.Address ?? Usual();
        var security = _login.Read(result, context, said is null && shell is not null ? shell.Security : address.Security);
        if (security is { User: null, Certificate: null, Token: null }
            && SavedLogin.For(context, address) is { Exists: true } saved && SavedLogin.IsPrivate(address, security))
        {
            security = security with { Token = saved.GetTokenAsync };
        }

        return new CliSettings(
            address,
            result.GetResult(_format) is null && shell is not null ? shell.Format : result.GetValue(_format),
            result.GetValue(_timeout) ?? shell?.Timeout ?? TimeoutDefault,
            (shell?.Colours ?? context.Console.Facts.ColoursAllowed) && !result.GetValue(_noColor))
        {
            Security = security,
            HasExplicitTimeout = result.GetValue(_timeout) is not null || shell is { HasExplicitTimeout: true },
        };
    }

    private ServerList Usual() => _addresses.TryFind(text: null, out var servers, out var error)
        ? servers
        : throw new CliException(ExitCode.Usage, $"invalid address in WALRUS_ADDR, the saved `default` or WALRUS_STATUS_FILE: {error}");

    /// <summary>An option that takes a duration above zero; null when it is not given.</summary>
    public static Option<TimeSpan?> DurationOption(string name, string description, bool recursive = false) => new(name)
    {
        Description = description,
        HelpName = "TIME",
        Recursive = recursive,
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            var duration = DurationText.ParseTimeout(text) ?? TimeSpan.Zero;
            if (duration == TimeSpan.Zero)
            {
                result.AddError($"{name}: '{text}' is not a duration above zero and up to one day, such as 500ms, 5s or 2m");
            }

            return duration;
        },
    };
}
