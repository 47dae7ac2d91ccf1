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
            // FileShare.Read: flock(LOCK_SH) in the runtime on Unix; on Windows it shuts out writers, which an engine is.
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
