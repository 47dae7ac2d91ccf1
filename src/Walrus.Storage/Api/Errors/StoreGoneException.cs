namespace Walrus.Storage;

/// <summary>
/// The store's directory was deleted, moved or replaced while the engine had it open, so further writes would be lost. Restore the
/// directory or create a new store, and then reopen the engine.
/// </summary>
public sealed class StoreGoneException(string path)
    : StorageException(
        $"'{path}' was deleted, moved or replaced while it was in use. Everything written there since then is lost; "
            + $"put the directory back and start again.")
{
    /// <summary>The path at which the store's directory was opened.</summary>
    public string Path { get; } = path;
}
