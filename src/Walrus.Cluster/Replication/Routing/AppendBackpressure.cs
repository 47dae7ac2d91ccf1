namespace Walrus.Cluster;

/// <summary>
/// Applies the storage engine's backpressure to appends, so that Raft's flushes never wait behind a long queue. Retried appends have
/// priority over new appends, so that retry queues can drain.
/// </summary>
internal sealed class AppendBackpressure(Func<CancellationToken, ValueTask> engineRoom, IClusterView view, TimeProvider time)
{
    private readonly Lock _lock = new();
    private volatile Task _released = Task.CompletedTask;

    /// <summary>Waits until a new append may start. Does not allocate if there is capacity.</summary>
    public ValueTask WaitAsync(CancellationToken cancellationToken) =>
        _released.IsCompleted ? WaitForEngineAsync(cancellationToken) : WaitBehindReleasesAsync(cancellationToken);

    /// <summary>
    /// Slows the resending of queued appends while the storage engine's write buffer is full, and gives them priority: new appends wait for
    /// <paramref name="release"/>, which completes when the resending ends. This method waits at most
    /// <see cref="ClusterTimeouts.RouteProbeMax"/>, so that queued appends still time out on a stalled disk.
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

        await room.WaitAsync(ClusterTimeouts.RouteProbeMax, time, cancellationToken).Quietly();
    }

    private async ValueTask WaitBehindReleasesAsync(CancellationToken cancellationToken)
    {
        await _released.WaitAsync(cancellationToken);
        await WaitForEngineAsync(cancellationToken);
    }

    /// <summary>A hung disk ends the wait, so that the connection's appends are read and then rejected or forwarded.</summary>
    private ValueTask WaitForEngineAsync(CancellationToken cancellationToken)
    {
        ValueTask room = view.HasHungDisk() ? ValueTask.CompletedTask : engineRoom(cancellationToken);
        return room.IsCompleted ? room : WaitUnlessHungAsync(room.AsTask());
    }

    private async ValueTask WaitUnlessHungAsync(Task room)
    {
        while (!room.IsCompleted)
        {
            await room.WaitAsync(ClusterTimeouts.ReportInterval, time, CancellationToken.None).Quietly();
            if (view.HasHungDisk())
            {
                return;
            }
        }

        await room;
    }
}
