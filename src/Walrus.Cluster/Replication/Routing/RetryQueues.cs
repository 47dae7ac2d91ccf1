using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Retries routed requests while preserving their order per destination (the key). Normally a request is sent immediately. After a
/// rejection, that request and all later requests for its destination are queued. The first is retried until it is accepted, and then the
/// rest are pipelined.
/// </summary>
internal sealed partial class RetryQueues<TKey>(
    IClusterView view, INodeRpcClient calls, PeerLane lane, TimeProvider time, RoutingLog log, AppendBackpressure? room = null)
    : IAsyncDisposable
    where TKey : notnull
{
    /// <summary>
    /// Maximum requests that a node queues per partition, cursor or consumer group while its leader or coordinator is unavailable.
    /// </summary>
    public const int RouteWaitersMax = 16_384;

    /// <summary>Maximum total bytes of the requests that a node queues while leaders or coordinators are unavailable.</summary>
    public const long RouteWaitingBytesMax = 256L * 1024 * 1024;

    private const string Stops = "this node is stopping";
    private const string Abandoned = "the caller stopped waiting";

    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, RetryQueue<TKey>> _gates = [];
    private readonly CancellationTokenSource _stopping = new();
    private long _tickets;
    private long _bytes;
    private volatile int _gateCount;
    private bool _isStopped;

    /// <summary>Cancelled at shutdown.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>
    /// A callback whose task completes when a destination's routing metadata differs from the given metadata. If the callback is null,
    /// every metadata change triggers a retry.
    /// </summary>
    public Func<TKey, ClusterMetadata, Task>? RouteChanged { get; init; }

    /// <summary>True if the key has a retry queue, which new requests must join. Lock-free while no queue exists.</summary>
    public bool IsClosed(TKey key) => IsBehind(key, call: null);

    /// <summary>
    /// True if the request must wait in the destination's retry queue. A new request must wait whenever that queue exists. A request that
    /// is being retried must wait only if an older request is in the queue.
    /// </summary>
    public bool IsBehind(TKey key, RoutedCall? call)
    {
        if (_gateCount == 0)
        {
            return false;
        }

        lock (_lock)
        {
            return _gates.TryGetValue(key, out RetryQueue<TKey>? gate)
                && (call is not { HasWaited: true } || gate.Head?.Ticket < call.Ticket);
        }
    }

    /// <summary>Sends a new request immediately, or queues it after the key's waiting requests.</summary>
    public void Submit(TKey key, RoutedCall call)
    {
        Admit(call);
        if (Stopping.IsCancellationRequested)
        {
            call.GiveUp(Stops);
        }
        else if (!IsClosed(key) || !TryWait(key, call, retryReason: null))
        {
            _ = WatchAsync(key, call, call.TryAsync(call.AttemptTimeout(time)));
        }
    }

    /// <summary>Queues a new request whose first attempt was already rejected.</summary>
    public void SubmitRejected(TKey key, RoutedCall call, RetryReason retryReason)
    {
        Admit(call);
        TryWait(key, call, retryReason);
    }

    /// <summary>Fails queued requests as not executed, and in-flight requests with an unknown outcome.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] pumps;
        lock (_lock)
        {
            if (_isStopped)
            {
                return;
            }

            _isStopped = true;
            pumps = [.. _gates.Values.Select(static gate => gate.Pump)];
        }

        await _stopping.CancelAsync(); // Never disposed: it has no timer, and late requests still read its token.
        await Task.WhenAll(pumps);
    }

    private void Admit(RoutedCall call)
    {
        call.Ticket = Interlocked.Increment(ref _tickets);
        call.StartedAt = time.GetTimestamp();
    }

    /// <summary>Awaits an attempt and requeues the request if it was rejected.</summary>
    private async Task WatchAsync(TKey key, RoutedCall call, Task<RetryReason?> attempt)
    {
        if (await attempt is { } retryReason)
        {
            TryWait(key, call, retryReason);
        }
    }

    /// <summary>
    /// Puts the request in its destination's retry queue, or fails it on timeout, cancellation, shutdown or a full queue. Returns false if
    /// the caller should send it now, because it was not rejected and no queue exists.
    /// </summary>
    private bool TryWait(TKey key, RoutedCall call, RetryReason? retryReason)
    {
        RetryQueue<TKey>? opened = null;
        string? end = FindEnd(call, retryReason);
        lock (_lock)
        {
            if (!_gates.TryGetValue(key, out RetryQueue<TKey>? gate) && retryReason is null && end is null)
            {
                return false;
            }

            end ??= _isStopped ? Stops
                : gate?.Count >= RouteWaitersMax || _bytes + call.Bytes > RouteWaitingBytesMax
                    ? "too many requests are already waiting for a partition leader"
                : null;
            if (end is null)
            {
                gate ??= _gates[key] = opened = new RetryQueue<TKey>(key);
                _gateCount = _gates.Count;
                gate.Add(call, retryReason);
                call.HasWaited = true;
                _bytes += call.Bytes;
            }
        }

        if (end is not null)
        {
            call.GiveUp(end);
        }
        else if (opened is not null)
        {
            opened.Pump = PumpAsync(opened);
        }

        retryReason?.Run?.LeaveToWait();
        return true;
    }

    /// <summary>Dequeues the oldest request. If there is none, removes the queue; its retry loop must then exit.</summary>
    private RoutedCall? TakeHead(RetryQueue<TKey> gate)
    {
        lock (_lock)
        {
            if (gate.Head is not { } head)
            {
                _gates.Remove(gate.Key);
                _gateCount = _gates.Count;
                return null;
            }

            gate.RemoveHead();
            _bytes -= head.Bytes;
            return head;
        }
    }

    /// <summary>Returns an error message if the request is cancelled, must not wait or has timed out; otherwise null.</summary>
    private string? FindEnd(RoutedCall call, RetryReason? last)
    {
        if (call.IsAbandoned)
        {
            return Abandoned;
        }

        if (call.MustNotWait)
        {
            return last?.Reason ?? "the partition has no leader that can commit; check for nodes that are down";
        }

        return call.TimeLeft(time) > TimeSpan.Zero ? null
            : $"no leader accepted the request within {ClusterTimeouts.RouteWaitMax.TotalSeconds:0} s"
                + (last is null ? "" : $": {last.Reason}");
    }
}
