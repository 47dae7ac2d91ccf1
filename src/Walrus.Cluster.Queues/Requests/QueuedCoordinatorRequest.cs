using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>A cursor or group request queued at its coordinator, with its pending response.</summary>
internal abstract class QueuedCoordinatorRequest<TRequest, TResponse>(TRequest request, CancellationToken cancellation)
{
    private readonly PostedResponse<TResponse> _end = new();
    private int _isDecided;

    public TRequest Question => request;

    public Task<TResponse> End => _end.Task;

    /// <summary>True when the caller has stopped waiting.</summary>
    public bool IsAbandoned => cancellation.IsCancellationRequested || Volatile.Read(ref _isDecided) != 0;

    /// <summary>Claims the request for execution. Returns false if it was cancelled.</summary>
    public bool TryBegin() => !cancellation.IsCancellationRequested && Interlocked.Exchange(ref _isDecided, 1) == 0;

    /// <summary>Cancels the request. Returns false if execution has already started.</summary>
    public bool TryAbandon() => Interlocked.Exchange(ref _isDecided, 1) == 0;

    public void Complete(TResponse response) => _end.Set(response);
}

/// <summary>The routing information of a cursor or group request.</summary>
internal interface INativeCoordinatorRequest
{
    /// <summary>"cursor" or "group", for error messages.</summary>
    static abstract string Noun { get; }

    /// <summary>The cursor or group, for error messages.</summary>
    IHasDisplayName Subject { get; }

    TopicId Topic { get; }

    /// <summary>True if the consumed topic or partition exists in <paramref name="state"/>.</summary>
    bool IsKnownIn(ClusterMetadata state);

    /// <summary>Returns the partition of the internal cursor topic whose coordinator serves this request.</summary>
    PartitionNumber ShareOf(int partitions);
}

/// <summary>Creates the error responses that routing can return for a cursor or group request.</summary>
internal interface INativeCoordinatorResponse<TSelf>
    where TSelf : INativeCoordinatorResponse<TSelf>
{
    static abstract TSelf Gone { get; }

    CursorStatus Status { get; }

    string? Reason { get; }

    static abstract TSelf Unmoved(string reason);

    static abstract TSelf Unknown(string reason);
}
