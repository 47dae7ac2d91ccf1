namespace Walrus.Testing.Processes;

/// <summary>
/// A range of ports that this process owns while it holds the lock. It returns them in turn, and wraps around. Thread-safe.
/// </summary>
internal sealed class PortBlock(int first, int count, FileStream heldLock)
{
    private int _given = -1;

    /// <summary>Returns the next port.</summary>
    public int Next()
    {
        GC.KeepAlive(heldLock);
        return first + (int)((uint)Interlocked.Increment(ref _given) % (uint)count);
    }
}
