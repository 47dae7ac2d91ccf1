using Walrus.Storage.Inspection;

namespace Walrus.Storage.Journal;

/// <summary>
/// Bounds the bytes that callers have handed over and the committer has not yet written. Above the bound, <see cref="Take"/> blocks its caller: order is kept
/// and memory is bounded even when a caller starts appends without awaiting them. A caller that must not block awaits <see cref="WaitForRoomAsync"/> first.
/// </summary>
internal sealed class StagingBudget
{
    private readonly ChangeSignal _room = new();
    private long _bytes;
    /// <summary>Bytes staged and not yet written.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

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

    /// <summary>Completes when <see cref="Take"/> would most likely not block.</summary>
    public ValueTask WaitForRoomAsync(CancellationToken cancellationToken) =>
        Bytes > Limits.StagedBytesMax && _room.Next() is var returned && Bytes > Limits.StagedBytesMax
            ? new ValueTask(returned.WaitAsync(cancellationToken))
            : ValueTask.CompletedTask;

    /// <summary>What is above the whole budget still goes when it is alone.</summary>
    private static bool Fits(long staged, int bytes) => staged + bytes <= Limits.StagedBytesMax || staged == 0;

    /// <summary>False, too, when another thread changed the count meanwhile.</summary>
    private bool TryTake(int bytes) => Bytes is var staged && Fits(staged, bytes) && Interlocked.CompareExchange(ref _bytes, staged + bytes, staged) == staged;
}
