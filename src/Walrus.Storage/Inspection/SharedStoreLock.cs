using Microsoft.Win32.SafeHandles;
using Walrus.Storage.Files;

namespace Walrus.Storage.Inspection;

/// <summary>A shared lock on a store's lock file. Detects a running engine, and prevents one from opening the store while held.</summary>
internal sealed record SharedStoreLock(SafeFileHandle? Held, bool IsInUse, int? HolderProcessId) : IDisposable
{
    /// <summary>Tries to take the shared lock. A store without a lock file is not in use.</summary>
    public static SharedStoreLock Take(string path)
    {
        if (!File.Exists(path))
        {
            return new SharedStoreLock(null, IsInUse: false, null);
        }

        try
        {
            // On Unix, .NET implements FileShare.Read as flock(LOCK_SH). On Windows, it excludes writers, and therefore any engine.
            return new SharedStoreLock(File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.Read), IsInUse: false, null);
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            // Treat an unreadable or deleted lock file as unlocked.
            bool isInUse = FileFaults.Classify(e).Kind == FileFaultKind.InUse;
            return new SharedStoreLock(null, isInUse, isInUse ? OsLockFile.ReadHolder(path) : null);
        }
    }

    /// <summary>Takes the shared lock, or throws <see cref="DirectoryInUseException"/>.</summary>
    public static SharedStoreLock TakeUnused(string path)
    {
        SharedStoreLock use = Take(path);
        return use.IsInUse ? throw new DirectoryInUseException(path, use.HolderProcessId) : use;
    }

    /// <inheritdoc/>
    public void Dispose() => Held?.Dispose();
}
