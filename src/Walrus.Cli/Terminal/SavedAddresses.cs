using Walrus.Cli.Common;
using Walrus.Client;

namespace Walrus.Cli.Terminal;

/// <summary>
/// Names for addresses, in a file of the user's: one a line, the name, a blank, and the address as <c>--addr</c> takes it. The one named <see cref="Default"/>
/// holds where none is given.
/// </summary>
/// <param name="path">The file; null keeps nothing.</param>
/// <param name="fromEnvironment">What <c>WALRUS_ADDR</c> says: an address or a name, which goes before <see cref="Default"/>. Null when it is not set.</param>
internal sealed class SavedAddresses(string? path, string? fromEnvironment)
{
    public const string Default = "default";

    /// <summary>Where the file is; null when the environment names no home.</summary>
    public static string? PathFrom(string? configurationHome, string? home) =>
        !string.IsNullOrEmpty(configurationHome) ? Path.Combine(configurationHome, "walrus", "addresses")
        : !string.IsNullOrEmpty(home) ? Path.Combine(home, ".config", "walrus", "addresses")
        : null;

    /// <summary>The names and their addresses, in the order in which they were saved. A file that cannot be read has none.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> All
    {
        get
        {
            try
            {
                return path is null || !File.Exists(path) ? [] : [.. File.ReadLines(path).Select(static line => line.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)).Where(static words => words.Length == 2).Select(static words => KeyValuePair.Create(words[0], words[1]))];
            }
            catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
            {
                return [];
            }
        }
    }

    /// <summary>The servers that a text means: an address, several, a connection string, or a saved name; null for what holds when nothing is said.</summary>
    public bool TryFind(string? text, out ServerList servers, out string? error)
    {
        text ??= fromEnvironment ?? Find(Default) ?? default(ServerAddress).ToString();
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

    /// <summary>Saves an address under a name, in place of what had it, or with null forgets the name.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Save(string name, string? address)
    {
        if (path is null)
        {
            throw new IOException("there is no home directory to save it in (HOME)");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        IEnumerable<KeyValuePair<string, string>> others = All.Where(saved => saved.Key != name);
        var lines = (address is null ? others : others.Append(KeyValuePair.Create(name, address))).Select(static saved => $"{saved.Key} {saved.Value}");
        var isOwn = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            isOwn.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite; // A connection string may hold a password.
        }

        using var file = new StreamWriter(path, isOwn);
        file.Write(string.Concat(lines.Select(static line => line + Environment.NewLine)));
    }

    private string? Find(string name) => All.Where(saved => saved.Key == name).Select(static saved => saved.Value).FirstOrDefault();
}
