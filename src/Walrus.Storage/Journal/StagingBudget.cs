using Walrus.Storage.Inspection;

namespace Walrus.Storage.Journal;

/// <summary>
/// Bounds the bytes that callers have handed over and the committer has not yet written. Above the bound, <see cref="Take"/> blocks its caller: order is kept
/// and memory is bounded even when a caller starts appends without awaiting them. A caller that must not block awaits <see cref="WaitForRoomAsync"/> first.
/// </summary>
/// <param name="queueBytesMax">The bound of <see cref="WaitForRoomAsync"/>, which may be lower than that of <see cref="Take"/> and may change.</param>
/// <param name="isRingShort">Whether appends should wait for the journal's next file. <see cref="SignalRoom"/> follows when that ends.</param>
internal sealed class StagingBudget(Func<long> queueBytesMax, Func<bool> isRingShort)
{
    private readonly ChangeSignal _room = new();
    private Task _lastInLine = Task.CompletedTask;
    private long _bytes;

    /// <summary>Bytes staged and not yet written.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    private bool IsQueueFull => Bytes > queueBytesMax();

    public void Take(int bytes)
    {
        while (!TryTake(bytes))
        {
            // The signal is taken between two looks, so that no return goes unnoticed; and only when there is no room, as it allocates.
            if (!Fits(Bytes, bytes) && _room.Next() is var returned && !Fits(Bytes, bytes))
            {
                SyncWait.For(returned);
            }
        }
    }

    public void Return(int bytes) => Interlocked.Add(ref _bytes, -bytes);

    /// <summary>Wakes the waiters after bytes were returned.</summary>
    public void SignalRoom()
    {
        if (Bytes <= Limits.StagedBytesMax)
        {
            _room.Raise();
        }
    }

    /// <summary>Completes when the queue and the ring have room for another append; <see cref="Take"/> will most likely not block then.</summary>
    public ValueTask WaitForRoomAsync(CancellationToken cancellationToken) =>
        IsQueueFull || isRingShort() ? WaitInLineAsync(cancellationToken) : ValueTask.CompletedTask;

    /// <summary>Blocks while the ring is short.</summary>
    public void WaitForRing()
    {
        while (isRingShort())
        {
            SyncWait.For(RingChange());
        }
    }

    /// <summary>Completes when the ring may have room again. The signal is taken before the look, so that no change goes unnoticed.</summary>
    private Task RingChange() => _room.Next() is var change && isRingShort() ? change : Task.CompletedTask;

    /// <summary>What is above the whole budget still goes when it is alone.</summary>
    private static bool Fits(long staged, int bytes) => staged + bytes <= Limits.StagedBytesMax || staged == 0;

    /// <summary>False, too, when another thread changed the count meanwhile.</summary>
    private bool TryTake(int bytes) => Bytes is var staged && Fits(staged, bytes) && Interlocked.CompareExchange(ref _bytes, staged + bytes, staged) == staged;

    /// <summary>
    /// Waiters look at the queue one after the other, because all at once would overfill it by a request each. The first in line goes on after the next group
    /// without another look, so callers that never had to wait cannot starve it.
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
