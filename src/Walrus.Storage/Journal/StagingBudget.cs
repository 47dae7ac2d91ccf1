using Walrus.Storage.Inspection;

namespace Walrus.Storage.Journal;

/// <summary>
/// Limits the bytes queued for the committer. <see cref="Take"/> blocks at the hard limit. Async callers should first await
/// <see cref="WaitForRoomAsync"/>.
/// </summary>
/// <param name="queueBytesMax">Returns the soft limit: the queue size above which <see cref="WaitForRoomAsync"/> waits.</param>
/// <param name="isRingShort">Returns true while appends should wait for the next journal file.</param>
internal sealed class StagingBudget(Func<long> queueBytesMax, Func<bool> isRingShort)
{
    /// <summary>Maximum queued bytes not yet written to the journal. Further appends wait.</summary>
    public const long StagedBytesMax = 64L * 1024 * 1024;

    private readonly ChangeSignal _room = new();
    private Task _lastInLine = Task.CompletedTask;
    private long _bytes;

    /// <summary>The bytes that are queued for the journal and not yet written.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    private bool IsQueueFull => Bytes > queueBytesMax();

    public void Take(int bytes)
    {
        while (!TryTake(bytes))
        {
            // Check again after subscribing to the signal, to avoid a lost wake-up. Subscribing allocates, so do it only when the queue is
            // full.
            if (!Fits(Bytes, bytes) && _room.Next() is var returned && !Fits(Bytes, bytes))
            {
                SyncWait.For(returned);
            }
        }
    }

    public void Return(int bytes) => Interlocked.Add(ref _bytes, -bytes);

    /// <summary>Wakes the callers that wait for commit queue capacity. Call after <see cref="Return"/>.</summary>
    public void SignalRoom()
    {
        if (Bytes <= StagedBytesMax)
        {
            _room.Raise();
        }
    }

    /// <summary>Completes when the queue and the journal have capacity, so <see cref="Take"/> is unlikely to block.</summary>
    public ValueTask WaitForRoomAsync(CancellationToken cancellationToken) =>
        IsQueueFull || isRingShort() ? WaitInLineAsync(cancellationToken) : ValueTask.CompletedTask;

    /// <summary>Blocks while the journal is nearly full.</summary>
    public void WaitForRing()
    {
        while (isRingShort())
        {
            SyncWait.For(RingChange());
        }
    }

    /// <summary>Completes when journal space may be available. Subscribes before checking, to avoid a lost wake-up.</summary>
    private Task RingChange() => _room.Next() is var change && isRingShort() ? change : Task.CompletedTask;

    /// <summary>An oversized request is admitted when the queue is empty.</summary>
    private static bool Fits(long staged, int bytes) => staged + bytes <= StagedBytesMax || staged == 0;

    /// <summary>
    /// Tries once to reserve queue capacity. Returns false if the queue is full or another thread changed the count concurrently.
    /// </summary>
    private bool TryTake(int bytes) =>
        Bytes is var staged && Fits(staged, bytes) && Interlocked.CompareExchange(ref _bytes, staged + bytes, staged) == staged;

    /// <summary>
    /// Waits for commit queue capacity and journal space, in first-come order. The first waiter does not check the queue size again after
    /// the next commit, so that new callers cannot starve it.
    /// </summary>
    private async ValueTask WaitInLineAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource passed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await Interlocked.Exchange(ref _lastInLine, passed.Task).WaitAsync(cancellationToken);
            if (IsQueueFull && _room.Next() is var returned && IsQueueFull)
            {
                await returned.WaitAsync(cancellationToken);
            }

            while (isRingShort())
            {
                await RingChange().WaitAsync(cancellationToken);
            }
        }
        finally
        {
            passed.SetResult();
        }
    }
}
