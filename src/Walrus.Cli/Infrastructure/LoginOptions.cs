using System.CommandLine;
using System.Security.Cryptography;
using Walrus.Cli.Common;
using Walrus.Cli.Terminal;
using Walrus.Client;
using Walrus.Security;

namespace Walrus.Cli.Infrastructure;

/// <summary>The login and TLS options. A password is never an argument, because other users can see process arguments.</summary>
internal sealed class LoginOptions
{
    private readonly Option<string?> _user = Text("--user", "NAME", "User to log in as (default: WALRUS_USER)");
    private readonly Option<string?> _password = Text(
        "--password-file", "FILE", "File whose first line is the password (default: WALRUS_PASSWORD_FILE, WALRUS_PASSWORD, or a prompt)");
    private readonly Option<string?> _token =
        Text("--token-file", "FILE", "File with a JWT to log in with (default: WALRUS_TOKEN_FILE or WALRUS_TOKEN)");
    private readonly Option<bool> _tls =
        new("--tls") { Description = "Connect with TLS (default: off, unless WALRUS_TLS=true)", Recursive = true };
    private readonly Option<string?> _authorities =
        Text("--ca", "FILE", "PEM file of trusted CA certificates. Enables TLS (default: WALRUS_CA, or the system trust store)");
    private readonly Option<string?> _certificate =
        Text("--cert", "FILE", "PEM file of the client certificate. Enables TLS (default: WALRUS_CERT)");
    private readonly Option<string?> _tlsKey =
        Text("--tls-key", "FILE", "PEM file of the client certificate's private key (default: WALRUS_KEY, or the --cert file)");

    /// <summary>Adds the options to the root command. Subcommands inherit them.</summary>
    public void AddTo(RootCommand root)
    {
        foreach (Option option in new Option[] { _user, _password, _token, _tls, _authorities, _certificate, _tlsKey })
        {
            root.Options.Add(option);
        }
    }

    /// <summary>
    /// Resolves the security settings. The command line overrides the environment, which overrides the connection string.
    /// </summary>
    public ClientSecurity Read(ParseResult result, CliContext context, ClientSecurity address)
    {
        var security = Resolve(result, context, address);

        if (result.GetValue(_tlsKey) is not null && security.Certificate is null)
        {
            context.Console.Warn("--tls-key is ignored without --cert");
        }

        if (security.Token is not null && (result.GetValue(_user) ?? result.GetValue(_password)) is not null)
        {
            context.Console.Warn("--user and --password-file are ignored, because a token is set");
        }
        else if (result.GetValue(_password) is not null && (security.User is null || address.Password is not null))
        {
            var reason = security.User is null ? "--user is missing" : "the connection already has a password";
            context.Console.Warn($"--password-file is ignored, because {reason}");
        }

        if (context.Environment("WALRUS_TLS") is not (null or "" or "true" or "1" or "false" or "0"))
        {
            throw new CliException(ExitCode.Usage, "WALRUS_TLS has an unknown value: set it to true or false");
        }

        return security;
    }

    private ClientSecurity Resolve(ParseResult result, CliContext context, ClientSecurity address)
    {
        string? Said(Option<string?> option, string variable) => result.GetValue(option) ?? context.Environment(variable);
        try
        {
            var security = address with
            {
                User = Said(_user, "WALRUS_USER") ?? address.User,
                UseTls = address.UseTls || result.GetValue(_tls) || context.Environment("WALRUS_TLS") is "true" or "1",
            };
            var (authorities, certificate) = (Said(_authorities, "WALRUS_CA"), Said(_certificate, "WALRUS_CERT"));
            if (authorities is not null || certificate is not null)
            {
                security = security.WithFiles(authorities, certificate, Said(_tlsKey, "WALRUS_KEY"));
            }

            if (Said(_token, "WALRUS_TOKEN_FILE") is { } token)
            {
                PasswordFile.Read(token, context.Console); // Fail early if the file is unreadable.
                return security with { Token = _ => ValueTask.FromResult(PasswordFile.Read(token)) };
            }

            if (context.Environment("WALRUS_TOKEN") is { } said)
            {
                return security with { Token = _ => ValueTask.FromResult(said) };
            }

            if (security is { User: { } user, Password: null })
            {
                security = security with
                {
                    Password = Password(Said(_password, "WALRUS_PASSWORD_FILE"), context, user, security.Certificate is null),
                };
            }

            return security;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new CliException(ExitCode.Usage, fault.Message);
        }
    }

    private static string? Password(string? file, CliContext context, string user, bool isNeeded)
    {
        if (file is not null)
        {
            return PasswordFile.Read(file, context.Console);
        }

        if (context.Environment("WALRUS_PASSWORD") is { } password)
        {
            if (PasswordText.FindWarning(password, "WALRUS_PASSWORD") is { } warning)
            {
                context.Console.Warn(warning);
            }

            return password;
        }

        return isNeeded
            ? context.AskSecret($"password of {user}: ")
                ?? throw new CliException(ExitCode.Usage, $"the password of {user} is missing: pass --password-file or set WALRUS_PASSWORD")
            : null;
    }

    private static Option<string?> Text(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value, Recursive = true };
}
