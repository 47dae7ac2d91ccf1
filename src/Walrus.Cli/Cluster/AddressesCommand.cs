using System.CommandLine;
using System.Text.RegularExpressions;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Terminal;
using Walrus.Client;

namespace Walrus.Cli.Cluster;

/// <summary><c>addresses</c>, <c>addresses save</c>, <c>addresses delete</c></summary>
internal static partial class AddressesCommand
{
    public static Command Create(CommandRunner runner)
    {
        var (saved, deleted) = (Name(), Name());
        var address = new Argument<string>("HOST:PORT,...") { Description = "Broker addresses or a walrus:// connection string" };
        address.Validators.Add(result =>
        {
            try
            {
                _ = new WalrusClientOptions { Address = result.Tokens[0].Value };
            }
            catch (FormatException fault)
            {
                result.AddError(fault.Message);
            }
        });
        var save = new Command(
            "save", "Save an address for use as --addr NAME. The name `default` applies when --addr is omitted") { saved, address };
        runner.Bind(save, (session, result, _) => Keep(session, result.GetRequiredValue(saved), result.GetRequiredValue(address)));
        var delete = new Command("delete", "Delete a saved address") { deleted };
        runner.Bind(delete, (session, result, _) => Keep(session, result.GetRequiredValue(deleted), address: null));
        var list = new Command("addresses", "List, save or delete named broker addresses") { save, delete };
        runner.Bind(list, (session, _, _) =>
        {
            foreach (var (name, servers) in session.Context.Addresses.All)
            {
                session.Output.WriteLine($"{name} {Password().Replace(servers, "***")}");
            }

            return Task.FromResult(ExitCode.Done);
        });
        return list;
    }

    /// <summary>Matches the password of a connection string.</summary>
    [GeneratedRegex("(?<=://[^:@]*:).*(?=@)", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex Password();

    private static Argument<string> Name()
    {
        var name = new Argument<string>("NAME") { Description = "Name of the address, without spaces, colons or commas" };
        name.Validators.Add(result =>
        {
            if (result.Tokens[0].Value is var word
                && (word.Length == 0 || word.Any(static letter => letter is ':' or ',' || char.IsWhiteSpace(letter))))
            {
                result.AddError($"'{word}' is not a valid name: omit spaces, colons and commas");
            }
        });
        return name;
    }

    private static Task<ExitCode> Keep(CommandSession session, string name, string? address)
    {
        var before = session.Context.Addresses.Find(name);
        try
        {
            session.Context.Addresses.Save(name, address);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Refused, $"the address cannot be saved: {problem.Message}", problem);
        }

        if (before == address)
        {
            session.NoteUnchanged(address is null ? $"no address is saved as '{name}'" : $"'{name}' already has this address");
        }

        if (name == SavedAddresses.Default && session.Context.Environment("WALRUS_ADDR") is not null)
        {
            session.Warn("WALRUS_ADDR is set, and overrides the saved address `default`");
        }

        session.Results.ClusterDone();
        return Task.FromResult(ExitCode.Done);
    }
}
