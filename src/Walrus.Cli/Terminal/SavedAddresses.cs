using Walrus.Cli.Common;
using Walrus.Client;

namespace Walrus.Cli.Terminal;

/// <summary>
/// Named broker addresses, stored as one <c>name address</c> per line. <c>WALRUS_ADDR</c> overrides the address named
/// <see cref="Default"/>. Without either, the status file of a node in the same container has the default.
/// </summary>
internal sealed class SavedAddresses(string? path, string? fromEnvironment, string? statusFile = null)
{
    public const string Default = "default";

    /// <summary>The CLI's configuration directory, or null if there is none.</summary>
    public string? Folder => Path.GetDirectoryName(path);

    /// <summary>
    /// Returns the path of the saved addresses file, or null if neither a configuration directory nor a home directory is set.
    /// </summary>
    public static string? PathFrom(string? configurationHome, string? home) =>
        !string.IsNullOrEmpty(configurationHome) ? Path.Combine(configurationHome, "walrus", "addresses")
        : !string.IsNullOrEmpty(home) ? Path.Combine(home, ".config", "walrus", "addresses")
        : null;

    /// <summary>The saved names and their addresses, in the order in which they were saved. Empty if the file cannot be read.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> All =>
    [
        .. ReadLines(path)
            .Select(static line => line.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            .Where(static words => words.Length == 2)
            .Select(static words => KeyValuePair.Create(words[0], words[1])),
    ];

    /// <summary>Resolves an address list, connection string or saved name. Null selects the default address.</summary>
    public bool TryFind(string? text, out ServerList servers, out string? error)
    {
        text ??= fromEnvironment ?? Find(Default) ?? FindLocalNode() ?? default(ServerAddress).ToString();
        if (text.Length > 0 && !text.Contains(':', StringComparison.Ordinal) && Find(text) is { } saved)
        {
            text = saved;
        }

        try
        {
            var options = new WalrusClientOptions { Address = text };
            (servers, error) = (new ServerList(options.Servers) { Security = options.Security }, null);
            return true;
        }
        catch (FormatException fault)
        {
            (servers, error) = (new ServerList([default]), fault.Message);
            return false;
        }
    }

    /// <summary>Saves or replaces a named address. A null address deletes it.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Save(string name, string? address)
    {
        if (path is null)
        {
            throw new IOException("cannot save the address: there is no home directory; set HOME");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        IEnumerable<KeyValuePair<string, string>> others = All.Where(saved => saved.Key != name);
        var lines = (address is null ? others : others.Append(KeyValuePair.Create(name, address)))
            .Select(static saved => $"{saved.Key} {saved.Value}");
        using var file = new StreamWriter(OwnerOnly.OpenWrite(path, FileMode.Create)); // A connection string may hold a password.
        file.Write(string.Concat(lines.Select(static line => line + Environment.NewLine)));
    }

    public string? Find(string name) => All.Where(saved => saved.Key == name).Select(static saved => saved.Value).FirstOrDefault();

    private string? FindLocalNode()
    {
        const string Key = "address=";
        return ReadLines(statusFile).FirstOrDefault(static line => line.StartsWith(Key, StringComparison.Ordinal))?[Key.Length..];
    }

    private static string[] ReadLines(string? file)
    {
        try
        {
            return File.Exists(file) ? File.ReadAllLines(file) : [];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
