namespace Walrus.Storage;

/// <summary>
/// The base class of storage engine errors. The message gives the problem, its location and the fix. Expected outcomes of a read, such as
/// reaching the end of the log or an out-of-range offset, are returned as results instead.
/// </summary>
public abstract class StorageException : IOException
{
    private protected StorageException(string message, Exception? inner = null)
        : base(message, inner)
    {
    }

    /// <summary>
    /// True if the same call may succeed later, without reopening the engine, once the cause (such as a full disk) is resolved.
    /// </summary>
    public virtual bool IsTransient => false;
}
