namespace Walrus.Cluster;

/// <summary>A call to a cursor or a group that waits at its owner for its turn, and then for its end.</summary>
internal abstract class OwnerTurn<TQuestion, TAnswer>(TQuestion question, CancellationToken cancellation)
{
    private readonly TaskCompletionSource<TAnswer> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isDecided;

    public TQuestion Question => question;

    public Task<TAnswer> End => _end.Task;

    /// <summary>True when the caller has stopped waiting.</summary>
    public bool IsAbandoned => cancellation.IsCancellationRequested || Volatile.Read(ref _isDecided) != 0;

    /// <summary>True when its turn came while the caller still waited. From then on it is carried out.</summary>
    public bool TryBegin() => !cancellation.IsCancellationRequested && Interlocked.Exchange(ref _isDecided, 1) == 0;

    /// <summary>The caller stops waiting: true when its turn had not come, and never will.</summary>
    public bool TryAbandon() => Interlocked.Exchange(ref _isDecided, 1) == 0;

    public void Complete(TAnswer answer) => _end.TrySetResult(answer);
}

/// <summary>What it takes to find the owner of a question.</summary>
internal interface IOwnerQuestion
{
    /// <summary>What is asked about, in reasons: "cursor" or "group".</summary>
    static abstract string Noun { get; }

    /// <summary>Which one, in reasons.</summary>
    string Subject { get; }

    /// <summary>The topic whose entries it hands out.</summary>
    TopicId Topic { get; }

    /// <summary>False when <paramref name="state"/> does not have what it hands out: not yet, or no longer.</summary>
    bool IsKnownIn(ClusterMetadata state);

    /// <summary>The partition of the cursor topic whose owner answers.</summary>
    PartitionNumber ShareOf(int partitions);
}

/// <summary>The answers that a call can get without reaching its cursor or group.</summary>
internal interface IOwnerAnswer<TSelf>
    where TSelf : IOwnerAnswer<TSelf>
{
    static abstract TSelf Gone { get; }

    CursorFate Fate { get; }

    string? Reason { get; }

    static abstract TSelf Unmoved(string reason);

    static abstract TSelf Unknown(string reason);
}
