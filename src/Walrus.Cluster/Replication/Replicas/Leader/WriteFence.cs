using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Counts a segment's in-flight appends, and rejects new appends once closed. Closing waits for admitted appends, so the end offset read
/// afterwards is final. Lock-free for appends.
/// </summary>
internal sealed class WriteFence
{
    private const long ClosedFlag = 1L << 62;
    private const long EndedFlag = 1L << 61;
    private const long Flags = ClosedFlag | EndedFlag;

    private readonly Lock _gate = new();
    private long _state;
    private TaskCompletionSource? _empty;

    /// <summary>True once the segment permanently rejects new appends.</summary>
    public bool IsEnded => (Volatile.Read(ref _state) & EndedFlag) != 0;

    /// <summary>True while appends are rejected.</summary>
    public bool IsClosed => (Volatile.Read(ref _state) & Flags) != 0;

    /// <summary>
    /// Counts an append as in flight, or returns false if the segment currently rejects appends. On success, the caller must call
    /// <see cref="Exit"/>.
    /// </summary>
    public bool TryEnter()
    {
        if ((Interlocked.Increment(ref _state) & Flags) == 0)
        {
            return true;
        }

        Exit();
        return false;
    }

    /// <summary>Marks an admitted append as stored or failed.</summary>
    public void Exit()
    {
        long state = Interlocked.Decrement(ref _state);
        if ((state & Flags) != 0 && (state & ~Flags) == 0)
        {
            Volatile.Read(ref _empty)?.TrySetResult();
        }
    }

    /// <summary>Rejects new appends and waits for the admitted appends.</summary>
    public Task CloseAsync() => CloseAsync(ClosedFlag);

    /// <summary>Rejects new appends permanently, and waits for the appends in flight.</summary>
    public Task EndAsync() => CloseAsync(EndedFlag);

    /// <summary>Accepts appends again, unless <see cref="EndAsync"/> has stopped them permanently.</summary>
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
            Volatile.Write(ref _empty, empty); // Before setting the flag: an Exit call that sees the flag must find this task.
            long before = Interlocked.Or(ref _state, flag);
            if ((before & ~Flags) == 0)
            {
                empty.TrySetResult();
            }

            return empty.Task;
        }
    }
}
