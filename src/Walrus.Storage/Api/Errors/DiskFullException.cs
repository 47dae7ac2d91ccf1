using System.Globalization;

namespace Walrus.Storage;

/// <summary>The volume has no room for what the engine must write next. Nothing of the refused call is in the log; free some space and repeat it.</summary>
public sealed class DiskFullException : StorageException
{
    private readonly long _keptBytes;

    /// <summary>There is none left.</summary>
    public DiskFullException(string path, Exception? inner = null)
        : this(path, keptBytes: 0, inner)
    {
    }

    /// <summary>Less than <paramref name="keptBytes"/> are free, and those are reserved: entries may not use them.</summary>
    internal DiskFullException(string path, long keptBytes, Exception? inner = null)
        : base(Text(path, keptBytes), inner)
    {
        Path = path;
        _keptBytes = keptBytes;
    }

    /// <summary>The file that could not be made or grown, or the store's directory.</summary>
    public string Path { get; }

    /// <inheritdoc/>
    public override bool IsTransient => true;

    /// <summary>A copy of this exception for another caller that is refused for the same reason.</summary>
    internal DiskFullException Again() => new(Path, _keptBytes, InnerException);

    private static string Text(string path, long keptBytes)
    {
        string kept = keptBytes >= 1024 * 1024 ? $" beside the {keptBytes >> 20} MiB that are kept free for trimming and deleting topics"
            : keptBytes > 0 ? $" beside the {keptBytes >> 10} KiB that are kept free for trimming and deleting topics"
            : "";
        return string.Create(CultureInfo.InvariantCulture, $"No space left for '{path}'{kept}. Free some space on its volume; the refused append left nothing behind.");
    }
}
