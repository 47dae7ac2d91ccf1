using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;

namespace Walrus.Cli.Access;

/// <summary><c>login</c>, <c>logout</c>, <c>whoami</c></summary>
internal static class LoginCommands
{
    public static Command[] Create(CommandRunner runner)
    {
        var login = new Command("login", "Sign in at the identity provider, and save the login for this --addr");
        var logout = new Command("logout", "Delete and revoke the saved login for this --addr");
        var whoami = new Command("whoami", "Show your user and groups, as grants must name them");
        runner.Bind(login, (session, _, cancellationToken) => LogInAsync(session, cancellationToken));
        runner.Bind(logout, (session, _, cancellationToken) => LogOutAsync(session, cancellationToken));
        runner.BindConnected(whoami, async (session, _, stop) => Print(session, await session.Client.GetIdentityAsync(stop)));
        return [login, logout, whoami];
    }

    private static async Task<ExitCode> LogInAsync(CommandSession session, CancellationToken cancellationToken)
    {
        var (address, security) = (session.Settings.Address, session.Settings.Security);
        var saved = SavedLogin.For(session.Context, address)
            ?? throw new CliException(ExitCode.Usage, "cannot save a login: there is no home directory; set HOME");
        if (!SavedLogin.IsPrivate(address, security))
        {
            throw new CliException(ExitCode.Usage, $"a token for {address} needs TLS: pass --tls or --ca");
        }

        var settings = (await IdentifyAsync(token: null)).DeviceLogin
            ?? throw new CliException(ExitCode.Refused, $"{address} offers no sign-in: start it with --token-issuer and --cli-client-id");
        var tokens = await new DeviceFlow(settings, session.Note, session.Time).RunAsync(cancellationToken);
        var identity = await IdentifyAsync(_ => ValueTask.FromResult(tokens.AccessToken));
        await saved.SaveAsync(tokens, cancellationToken);
        if (tokens.RefreshToken is null)
        {
            session.Warn($"the provider sent no refresh token, so the login ends soon: allow offline_access for {settings.ClientId}");
        }

        if (security is not { User: null, Certificate: null, Token: null or { Target: SavedLogin } })
        {
            session.Warn("commands ignore the saved login while a user, certificate or token is set");
        }
        else if (session.Context.Shell is not null)
        {
            session.Note("restart the shell to use the login for all commands");
        }

        return Print(session, identity);

        async Task<IdentityDocument> IdentifyAsync(Func<CancellationToken, ValueTask<string>>? token)
        {
            await using var other = new CommandSession(
                session.Context, session.Settings with { Security = security with { User = null, Password = null, Token = token } });
            await other.Client.ConnectAsync(cancellationToken);
            return await other.Client.GetIdentityAsync(cancellationToken);
        }
    }

    private static async Task<ExitCode> LogOutAsync(CommandSession session, CancellationToken cancellationToken)
    {
        if (SavedLogin.For(session.Context, session.Settings.Address) is not { Exists: true } saved)
        {
            session.NoteUnchanged($"there is no saved login for {session.Settings.Address}");
        }
        else if (await saved.DeleteAsync(cancellationToken) is { } problem)
        {
            session.Warn($"the login is deleted, but its refresh token was not revoked ({problem}): revoke it at the provider");
        }

        session.Results.ClusterDone();
        return ExitCode.Done;
    }

    private static ExitCode Print(CommandSession session, IdentityDocument identity)
    {
        string[] lines = session.Settings.Format == OutputFormat.Json
            ? [JsonSerializer.Serialize(identity, ProtocolJson.Default.IdentityDocument)]
            : identity.User is null ? ["not logged in"]
            :
            [
                $"User:{identity.User}{(identity.DisplayName is { } name ? $" ({name})" : "")}",
                .. identity.Groups.Select(static group => GrantDocument.GroupPrefix + group),
            ];
        foreach (var line in lines)
        {
            session.Output.WriteLine(string.Concat(line.Select(static letter => char.IsControl(letter) ? '?' : letter)));
        }

        return ExitCode.Done;
    }
}
