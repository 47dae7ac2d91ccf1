using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files.Backends;

/// <summary>
/// Says when the kernel writes the pages of a file. Through an open file of its own: the kernel reports a page that it could not write once to each, and the journal's flush must be one
/// of those that hear of it.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class WrittenPages(string path) : IDisposable
{
    private readonly SafeFileHandle? _handle = TryOpen(path);

    /// <summary>False where the file can not be opened twice.</summary>
    public bool IsOpen => _handle is not null;

    /// <summary>Begins to write.</summary>
    public void Begin(long position, long bytes)
    {
        if (_handle is not null)
        {
            _ = LibC.WriteRange(_handle, position, bytes, LibC.StartWrites);
        }
    }

    /// <summary>Waits for what was begun.</summary>
    public void Await(long position, long bytes)
    {
        if (_handle is not null)
        {
            _ = LibC.WriteRange(_handle, position, bytes, LibC.WaitForWrites);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _handle?.Dispose();

    private static SafeFileHandle? TryOpen(string path)
    {
        try
        {
            return Environment.Is64BitProcess ? File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete) : null;
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            return null; // Only a help.
        }
    }
}
