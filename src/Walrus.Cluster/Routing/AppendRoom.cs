namespace Walrus.Cluster;

/// <summary>
/// Lets appends into this node's engine only as fast as its disk takes them, so that Raft's flush never has a long queue before it. Appends that have waited
/// for a leader go before new ones: otherwise new ones would join their queue for as long as the disk is busy, and it would never end.
/// </summary>
/// <param name="engineRoom">As <see cref="Storage.LogEngine.WaitForRoomAsync"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class AppendRoom(Func<CancellationToken, ValueTask> engineRoom, TimeProvider time)
{
    private readonly Lock _lock = new();
    private volatile Task _released = Task.CompletedTask;

    /// <summary>Completes when a new append may be started. Allocates nothing while there is room.</summary>
    public ValueTask WaitAsync(CancellationToken cancellationToken) =>
        _released.IsCompleted ? engineRoom(cancellationToken) : WaitBehindReleasesAsync(cancellationToken);

    /// <summary>
    /// Between two appends of a gate's release. When the engine has no room, new appends wait until <paramref name="release"/> has ended. The release itself
    /// waits for <see cref="Limits.RouteProbeMax"/> at most, so its calls end in their time also when the disk stands still.
    /// </summary>
    public async ValueTask PaceAsync(Task release, CancellationToken cancellationToken)
    {
        Task room = engineRoom(cancellationToken).AsTask();
        if (room.IsCompleted)
        {
            return;
        }

        lock (_lock)
        {
            _released = _released.IsCompleted || _released == release ? release : Task.WhenAll(_released, release);
        }

        await room.WaitAsync(Limits.RouteProbeMax, time, cancellationToken).Quietly();
    }

    private async ValueTask WaitBehindReleasesAsync(CancellationToken cancellationToken)
    {
        await _released.WaitAsync(cancellationToken);
        await engineRoom(cancellationToken);
    }
}
