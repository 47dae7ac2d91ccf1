namespace Walrus.Cluster.Replication;

/// <summary>
/// The write fence: counts the appends of a segment that are under way, and lets no new one begin once it is closed. Closing waits for admitted appends, so
/// that none lands after a length that is read afterwards. Appends take no lock.
/// </summary>
internal sealed class WriteFence
{
    private const long ClosedFlag = 1L << 62;
    private const long EndedFlag = 1L << 61;
    private const long Flags = ClosedFlag | EndedFlag;

    private readonly Lock _gate = new();
    private long _state;
    private TaskCompletionSource? _empty;

    /// <summary>True once it has ended.</summary>
    public bool IsEnded => (Volatile.Read(ref _state) & EndedFlag) != 0;

    /// <summary>True while it admits no append.</summary>
    public bool IsClosed => (Volatile.Read(ref _state) & Flags) != 0;

    /// <summary>Lets an append in, upon which <see cref="Exit"/> must follow; false while it is closed.</summary>
    public bool TryEnter()
    {
        if ((Interlocked.Increment(ref _state) & Flags) == 0)
        {
            return true;
        }

        Exit();
        return false;
    }

    /// <summary>An append that was let in is stored, or is known not to be.</summary>
    public void Exit()
    {
        long state = Interlocked.Decrement(ref _state);
        if ((state & Flags) != 0 && (state & ~Flags) == 0)
        {
            Volatile.Read(ref _empty)?.TrySetResult();
        }
    }

    /// <summary>Admits no more appends; the task completes when all admitted ones have left.</summary>
    public Task CloseAsync() => CloseAsync(ClosedFlag);

    /// <summary>As <see cref="CloseAsync()"/>, for good.</summary>
    public Task EndAsync() => CloseAsync(EndedFlag);

    /// <summary>Takes <see cref="CloseAsync()"/> back; what ended stays so.</summary>
    public void Reopen()
    {
        lock (_gate)
        {
            if (!IsEnded)
            {
                Volatile.Write(ref _empty, null);
            }

            _ = Interlocked.And(ref _state, ~ClosedFlag);
        }
    }

    private Task CloseAsync(long flag)
    {
        lock (_gate)
        {
            TaskCompletionSource empty = _empty ?? new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Volatile.Write(ref _empty, empty); // Before the flag: an append that leaves after it must find the task to complete.
            long before = Interlocked.Or(ref _state, flag);
            if ((before & ~Flags) == 0)
            {
                empty.TrySetResult();
            }

            return empty.Task;
        }
    }
}
