namespace Walrus.Storage.Recovery;

/// <summary>The directory layout of a store.</summary>
internal sealed record StoreFolders(string Root)
{
    private const string JournalName = "journal";
    private const string PacksName = "packs";
    private const string StageName = "stage";
    private const string LockName = "lock";

    public string Journal { get; } = Path.Combine(Root, JournalName);

    /// <summary>The write buffer file. Not used when every append is flushed.</summary>
    public string Stage { get; } = Path.Combine(Root, JournalName, StageName);

    public string Packs { get; } = Path.Combine(Root, PacksName);

    public string Lock { get; } = Path.Combine(Root, LockName);

    /// <summary>
    /// True if a file or folder name is expected in a store's root directory: the store's own names and <c>lost+found</c>.
    /// </summary>
    public static bool IsKnown(string name) =>
        name is JournalName or PacksName or "lost+found" || name.StartsWith(LockName, StringComparison.Ordinal);

    /// <summary>Returns the paths of the given files and folders that do not belong to the store.</summary>
    public IEnumerable<string> Foreign(IEnumerable<string> names) =>
        names.Where(name => !IsKnown(name)).Select(name => Path.Combine(Root, name));
}
