namespace Walrus.Cluster.Coordinators;

/// <summary>A period in which a transaction coordinator writes no new commit markers. It is not persisted.</summary>
internal sealed class CommitHold
{
    private static readonly TimeSpan LeaseMax = TimeSpan.FromSeconds(20);

    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public CommitHold(Guid id, TimeSpan lease, TimeProvider time)
    {
        Id = id;
        Ended = WaitAsync(new TimeSpan(Math.Clamp(lease.Ticks, 0, LeaseMax.Ticks)), time);
    }

    public Guid Id { get; }

    /// <summary>Completes when the hold is released or its lease expires.</summary>
    public Task Ended { get; }

    public bool IsActive => !Ended.IsCompleted && !_released.Task.IsCompleted;

    /// <summary>Ends the hold. Returns false if it had already ended.</summary>
    public bool Release() => IsActive && _released.TrySetResult();

    private async Task WaitAsync(TimeSpan lease, TimeProvider time) => await _released.Task.WaitAsync(lease, time).Quietly();
}
