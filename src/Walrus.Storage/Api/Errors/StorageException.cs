namespace Walrus.Storage;

/// <summary>
/// Base class of the engine's faults; the message says what went wrong, where, and what to do. Expected outcomes (end of the log, offset
/// out of range) are results, not exceptions.
/// </summary>
public abstract class StorageException : IOException
{
    private protected StorageException(string message, Exception? inner = null)
        : base(message, inner)
    {
    }

    /// <summary>
    /// True when the same call may succeed later without reopening the engine, once the cause (a full disk, say) is gone.
    /// </summary>
    public virtual bool IsTransient => false;
}
