namespace Walrus.Storage;

/// <summary>
/// A file operation failed, for example because of a missing permission, a missing directory, an I/O error or too many open files.
/// </summary>
public sealed class FileAccessException(string operation, string path, string reason, bool isTransient = false, Exception? inner = null)
    : StorageException($"Cannot {operation} '{path}': {reason}", inner)
{
    /// <summary>The file or directory.</summary>
    public string Path { get; } = path;

    /// <inheritdoc/>
    public override bool IsTransient { get; } = isTransient;
}
