using Microsoft.Win32.SafeHandles;
using Walrus.Storage.Files;

namespace Walrus.Storage.Inspection;

/// <summary>
/// Whether an engine has the store open, found out without writing: a shared lock on the lock file can be had exactly when no engine holds the exclusive one.
/// While it is held no engine can open the store.
/// </summary>
/// <param name="Held">The shared lock; null when an engine has the store open, or there is no lock file.</param>
/// <param name="IsInUse">True when an engine has the store open.</param>
/// <param name="HolderProcessId">Whose engine it is, where that can be read.</param>
internal sealed record StoreUse(SafeFileHandle? Held, bool IsInUse, int? HolderProcessId) : IDisposable
{
    /// <summary>Looks at, and holds until disposed, the lock file at <paramref name="path"/>. A store without one is not in use.</summary>
    public static StoreUse Take(string path)
    {
        if (!File.Exists(path))
        {
            return new StoreUse(null, IsInUse: false, null);
        }

        try
        {
            // FileShare.Read: flock(LOCK_SH) in the runtime on Unix; on Windows it shuts out writers, which an engine is.
            return new StoreUse(File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.Read), IsInUse: false, null);
        }
        catch (Exception e) when (FileFaults.IsFault(e))
        {
            // Not allowed to look at it, or gone meanwhile: as good as none, the files themselves will tell.
            bool isInUse = FileFaults.Classify(e).Kind == FileFaultKind.InUse;
            return new StoreUse(null, isInUse, isInUse ? OsLockFile.ReadHolder(path) : null);
        }
    }

    /// <summary>As <see cref="Take"/>, of a store that must not change meanwhile.</summary>
    /// <exception cref="DirectoryInUseException">An engine has it open.</exception>
    public static StoreUse TakeUnused(string path)
    {
        StoreUse use = Take(path);
        return use.IsInUse ? throw new DirectoryInUseException(path, use.HolderProcessId) : use;
    }

    /// <inheritdoc/>
    public void Dispose() => Held?.Dispose();
}
