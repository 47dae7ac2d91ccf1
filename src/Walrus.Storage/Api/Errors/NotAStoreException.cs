namespace Walrus.Storage;

/// <summary>
/// The directory contains unrelated files and no store, or a store with an unsupported format version. Opening it could mix up or destroy
/// data.
/// </summary>
public sealed class NotAStoreException(string directory, string reason)
    : StorageException($"'{directory}' cannot be opened as a Walrus store: {reason}")
{
    /// <summary>The rejected directory.</summary>
    public string Directory { get; } = directory;
}
