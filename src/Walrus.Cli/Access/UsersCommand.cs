using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json;
using Spectre.Console;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Cli.Terminal;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Cli.Access;

/// <summary>
/// <c>users create</c>, <c>users list</c>, <c>users password</c>, <c>users login-by</c>, <c>users limit</c>, <c>users delete</c>
/// </summary>
internal static class UsersCommand
{
    private const int GeneratedBytes = 18;

    public static Command Create(CommandRunner runner)
    {
        var changed = Name();
        var changeFile = NewPassword();
        var changeGenerate = Generate();
        var password =
            new Command("password", "Change a user's password. Open connections stay logged in") { changed, changeFile, changeGenerate };
        runner.BindConnected(password, (session, result, cancellationToken) =>
        {
            var name = result.GetRequiredValue(changed);
            return ChangeAsync(
                session,
                new UserPatch(name)
                {
                    IsNew = false,
                    Credentials = CredentialsOf(PasswordOf(session, name, result.GetValue(changeFile), result.GetValue(changeGenerate))),
                },
                cancellationToken);
        });

        var deleted = Name();
        var delete = new Command("delete", "Delete a user and its allow grants, and revoke its access") { deleted };
        runner.BindConnected(
            delete, (session, result, cancellationToken) => DeleteAsync(session, result.GetRequiredValue(deleted), cancellationToken));

        var list = new Command("list", "List the users");
        runner.BindConnected(list, ListAsync);
        return new Command("users", "Manage users")
        {
            CreateNew(runner), list, password, CreateLoginBy(runner), CreateLimit(runner), delete,
        };
    }

    public static async Task<ExitCode> ListAsync(CommandSession session, ParseResult result, CancellationToken cancellationToken)
    {
        var access = await session.Client.AccessAsync(cancellationToken);
        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(JsonSerializer.Serialize(access, ProtocolJson.Default.AccessDocument));
            return ExitCode.Done;
        }

        var table = session.OutputText.Table("user", "role", "logs in by", "sends", "receives");
        foreach (var user in access.Users)
        {
            table.AddRow(
                user.Name.EscapeMarkup(),
                user.IsAdministrator ? "admin" : "",
                LoginsOf(user),
                Rate(user.SentBytesMax),
                Rate(user.ReceivedBytesMax));
        }

        session.Output.Write(session.OutputText.Render(table));
        return ExitCode.Done;
    }

    private static string LoginsOf(UserDocument user) => user switch
    {
        { LoginBy: "token", RejectsTokens: true } => string.Join(", ", user.Mechanisms),
        { LoginBy: { } kind } => string.Join(", ", user.Mechanisms.Append(kind)),
        { Mechanisms: [] } => "nothing: run `users login-by`",
        _ => string.Join(", ", user.Mechanisms),
    };

    /// <summary>Returns null for an unknown user, and if the users cannot be listed.</summary>
    private static async Task<UserDocument?> FindAsync(CommandSession session, string name, CancellationToken cancellationToken)
    {
        var access = await session.Client.AccessAsync(cancellationToken).OrUnknownAsync();
        return access?.Users.FirstOrDefault(user => user.Name == name);
    }

    private static async Task<ExitCode> DeleteAsync(CommandSession session, string name, CancellationToken cancellationToken)
    {
        await session.Client.ChangeAccessAsync(new AccessPatch { DropUsers = [name] }, cancellationToken);
        session.Results.ClusterDone();
        return ExitCode.Done;
    }

    private static async Task<ExitCode> ChangeAsync(CommandSession session, UserPatch user, CancellationToken cancellationToken)
    {
        var before = await FindAsync(session, user.Name, cancellationToken);
        await session.Client.ChangeAccessAsync(new AccessPatch { Users = [user] }, cancellationToken);
        if (user.LoginBy == "token")
        {
            var after = await FindAsync(session, user.Name, cancellationToken);
            if (after is not null && UserWarnings.OfChange(before, after) is { } warning)
            {
                session.Warn(warning);
            }
        }

        if (user.IsNew == true && user.Name != user.Name.Trim())
        {
            session.Warn($"the name '{user.Name}' begins or ends with white space, and is used exactly as written");
        }

        if (user.Credentials is null
            && before is not null
            && Keeps(before.SentBytesMax, user.SentBytesMax)
            && Keeps(before.ReceivedBytesMax, user.ReceivedBytesMax)
            && (user.LoginBy is null || user.LoginBy == (before.LoginBy ?? "password")))
        {
            session.NoteUnchanged(user.LoginBy is null
                ? $"neither --send nor --receive specifies a new quota for '{user.Name}'"
                : $"'{user.Name}' already logs in by {user.LoginBy}");
        }

        session.Results.ClusterDone();
        return ExitCode.Done;
    }

    /// <summary>Reads the password from a file, generates and prints one, or prompts twice.</summary>
    private static string PasswordOf(CommandSession session, string user, string? file, bool isGenerated)
    {
        if (file is not null)
        {
            if (isGenerated)
            {
                session.Warn("--generate is ignored with --new-password-file");
            }

            return PasswordFile.Read(file, session.Context.Console);
        }

        if (isGenerated)
        {
            var generated = Convert.ToBase64String(RandomNumberGenerator.GetBytes(GeneratedBytes));
            session.Output.WriteLine(generated);
            return generated;
        }

        var first = session.Context.AskSecret($"new password of {user}: ")
            ?? throw new CliException(
                ExitCode.Usage, "cannot prompt for a password without a terminal: use --new-password-file or --generate");
        return session.Context.AskSecret("again: ") == first
            ? first
            : throw new CliException(ExitCode.Usage, "the two passwords differ; nothing was changed");
    }

    /// <summary>Derives credentials for both SCRAM mechanisms locally, so the password is never sent.</summary>
    private static CredentialDocument[] CredentialsOf(string password) =>
    [
        .. ScramMechanisms.All.Select(mechanism =>
            ScramCredential.Of(mechanism, password, RandomNumberGenerator.GetBytes(ScramCredential.SaltBytes)))
            .Select(credential =>
                new CredentialDocument(
                    credential.Mechanism.NameOf(),
                    credential.Iterations,
                    [.. credential.Salt],
                    [.. credential.StoredKey],
                    [.. credential.ServerKey])),
    ];

    private static bool Keeps(long? quota, long? requested) => requested is null || requested == (quota ?? 0);

    private static string Rate(long? bytes) => bytes is { } rate ? $"{Quantity.Bytes(rate)}/s" : "";

    private static Argument<string> Name() => new("NAME") { Description = "The user's name" };

    private static Option<string?> NewPassword() => new("--new-password-file")
    {
        Description = "Read the new password from the first line of this file (default: prompt)",
        HelpName = "FILE",
    };

    private static Option<bool> Generate() => new("--generate") { Description = "Generate a random password and print it" };

    private static Command CreateNew(CommandRunner runner)
    {
        var role = new Option<string?>("--role")
        {
            Description = "The role `admin` allows every operation (default: only granted operations)",
            HelpName = "admin",
        };
        role.AcceptOnlyFromAmong("admin");
        var created = Name();
        var createFile = NewPassword();
        var createGenerate = Generate();
        var certificate =
            new Option<bool>("--no-password") { Description = "Create the user without a password. Needs --login-by" };
        var loginBy = new Option<string?>("--login-by")
        {
            Description = "Let a certificate, or a token, with this name log in (default: only the password)",
            HelpName = "certificate|token",
        };
        loginBy.AcceptOnlyFromAmong("certificate", "token");
        var create = new Command("create", "Create a user. Prompts for the password")
        {
            created, role, createFile, createGenerate, certificate, loginBy,
        };
        runner.BindConnected(create, (session, result, cancellationToken) =>
        {
            var name = result.GetRequiredValue(created);
            if (result.GetValue(certificate) && result.GetValue(loginBy) is null)
            {
                throw new CliException(
                    ExitCode.Usage, $"user {name} could not log in without a password: add --login-by certificate or --login-by token");
            }

            if (result.GetValue(certificate) && (result.GetValue(createFile) is not null || result.GetValue(createGenerate)))
            {
                session.Warn("--new-password-file and --generate are ignored with --no-password");
            }

            var password = result.GetValue(certificate)
                ? null
                : PasswordOf(session, name, result.GetValue(createFile), result.GetValue(createGenerate));
            return ChangeAsync(
                session,
                new UserPatch(name)
                {
                    IsNew = true,
                    IsAdministrator = result.GetValue(role) is not null,
                    LoginBy = result.GetValue(loginBy),
                    Credentials = password is null ? [] : CredentialsOf(password),
                },
                cancellationToken);
        });
        return create;
    }

    private static Command CreateLoginBy(CommandRunner runner)
    {
        var name = Name();
        var kind = new Argument<string>("KIND") { Description = "certificate, token, or password for neither. A password always works" };
        kind.AcceptOnlyFromAmong("certificate", "token", "password");
        var command = new Command("login-by", "Choose how a user logs in. Ends its logins of another kind") { name, kind };
        runner.BindConnected(command, (session, result, cancellationToken) => ChangeAsync(
            session,
            new UserPatch(result.GetRequiredValue(name)) { IsNew = false, LoginBy = result.GetRequiredValue(kind) },
            cancellationToken));
        return command;
    }

    private static Command CreateLimit(CommandRunner runner)
    {
        var limited = Name();
        var sent = Arguments.Number(
            "--send",
            "Bytes per second that the user may send to each node; 0 is unlimited (default: unchanged)",
            "BYTES",
            0,
            Offset.NumberMax);
        var received = Arguments.Number(
            "--receive",
            "Bytes per second that the user may receive from each node; 0 is unlimited (default: unchanged)",
            "BYTES",
            0,
            Offset.NumberMax);
        var limit = new Command("limit", "Set a user's byte rate quotas") { limited, sent, received };
        runner.BindConnected(limit, (session, result, cancellationToken) => ChangeAsync(
            session,
            new UserPatch(result.GetRequiredValue(limited))
            {
                IsNew = false,
                SentBytesMax = result.GetValue(sent),
                ReceivedBytesMax = result.GetValue(received),
            },
            cancellationToken));
        return limit;
    }
}
