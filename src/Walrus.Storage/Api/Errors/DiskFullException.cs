using System.Globalization;

namespace Walrus.Storage;

/// <summary>The disk is full. The rejected call wrote nothing. Free disk space and retry.</summary>
public sealed class DiskFullException : StorageException
{
    private readonly long _reserveBytes;

    /// <summary>Creates the exception for a volume with no free space.</summary>
    public DiskFullException(string path, Exception? inner = null)
        : this(path, reserveBytes: 0, inner)
    {
    }

    /// <summary>
    /// Creates the exception for a volume whose free space is below the reserve of <paramref name="reserveBytes"/>, which appends may not
    /// use.
    /// </summary>
    internal DiskFullException(string path, long reserveBytes, Exception? inner = null)
        : base(Text(path, reserveBytes), inner)
    {
        Path = path;
        _reserveBytes = reserveBytes;
    }

    /// <summary>The file that could not be created or extended, or the store directory.</summary>
    public string Path { get; }

    /// <inheritdoc/>
    public override bool IsTransient => true;

    /// <summary>Clones the exception for another caller.</summary>
    internal DiskFullException Again() => new(Path, _reserveBytes, InnerException);

    private static string Text(string path, long reserveBytes)
    {
        string kept = reserveBytes >= 1024 * 1024 ? $" ({reserveBytes >> 20} MiB are reserved for trimming and deleting topics)"
            : reserveBytes > 0 ? $" ({reserveBytes >> 10} KiB are reserved for trimming and deleting topics)"
            : "";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"No space left for '{path}'{kept}. Free some space on its volume; the rejected append wrote nothing.");
    }
}
