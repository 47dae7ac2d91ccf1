using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Keeps the order of calls to one place while attempts do nothing. Without trouble a call is tried at once and nothing is kept. Once an attempt did
/// nothing, the call and all later ones of its place wait in order; the first is tried again after a change of metadata, the return of a link or a
/// pause, and when it got through the others follow without waiting for one another. A place has a gate from its first waiting call until its queue is found
/// empty.
/// </summary>
/// <typeparam name="TKey">The place: within one, calls keep their order.</typeparam>
internal sealed partial class RouteGates<TKey>(IClusterView view, INodeCalls calls, PeerLane lane, TimeProvider time, RoutingLog log, AppendRoom? room = null)
    : IAsyncDisposable
    where TKey : notnull
{
    private const string Stops = "this node is stopping";
    private const string Abandoned = "the caller stopped waiting";

    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, RouteGate<TKey>> _gates = [];
    private readonly CancellationTokenSource _stopping = new();
    private long _tickets;
    private long _bytes;
    private volatile int _gateCount;
    private bool _isStopped;

    /// <summary>Ends attempts of a node that stops.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>True while calls to that place wait, so that the next one must, too. Costs a read while nothing waits anywhere.</summary>
    public bool IsClosed(TKey key) => IsBehind(key, call: null);

    /// <summary>
    /// Whether a call that is about to go must let others go first: one that has not waited, while any other waits; else one that was asked for after the first
    /// that waits, which came back only just now.
    /// </summary>
    public bool IsBehind(TKey key, RoutedCall? call)
    {
        if (_gateCount == 0)
        {
            return false;
        }

        lock (_lock)
        {
            return _gates.TryGetValue(key, out RouteGate<TKey>? gate) && (call is not { HasWaited: true } || gate.Head?.Ticket < call.Ticket);
        }
    }

    /// <summary>Tries a new call now, or after those of its place that wait.</summary>
    public void Submit(TKey key, RoutedCall call)
    {
        Admit(call);
        if (Stopping.IsCancellationRequested)
        {
            call.GiveUp(Stops);
        }
        else if (!IsClosed(key) || !TryWait(key, call, obstacle: null))
        {
            _ = WatchAsync(key, call, call.TryAsync(call.AnswerTime(time)));
        }
    }

    /// <summary>Takes in a new call whose first attempt did nothing.</summary>
    public void SubmitRefused(TKey key, RoutedCall call, RetryReason obstacle)
    {
        Admit(call);
        TryWait(key, call, obstacle);
    }

    /// <summary>Ends everything that waits as not done, and what is on its way as unknown.</summary>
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

        await _stopping.CancelAsync(); // Never disposed: it has no timer, and late calls still ask for its token.
        await Task.WhenAll(pumps);
    }

    private void Admit(RoutedCall call)
    {
        call.Ticket = Interlocked.Increment(ref _tickets);
        call.StartedAt = time.GetTimestamp();
    }

    /// <summary>Sees to a call that is on its way: it waits again when the attempt did nothing.</summary>
    private async Task WatchAsync(TKey key, RoutedCall call, Task<RetryReason?> attempt)
    {
        if (await attempt is { } obstacle)
        {
            TryWait(key, call, obstacle);
        }
    }

    /// <summary>False when the call need not wait, because no other call does and there is no obstacle. Otherwise it waits, or has ended.</summary>
    private bool TryWait(TKey key, RoutedCall call, RetryReason? obstacle)
    {
        RouteGate<TKey>? opened = null;
        string? end = FindEnd(call, obstacle);
        lock (_lock)
        {
            if (!_gates.TryGetValue(key, out RouteGate<TKey>? gate) && obstacle is null && end is null)
            {
                return false;
            }

            end ??= _isStopped ? Stops : gate?.Count >= Limits.RouteWaitersMax || _bytes + call.Bytes > Limits.RouteWaitingBytesMax ? "too many calls are already waiting" : null;
            if (end is null)
            {
                gate ??= _gates[key] = opened = new RouteGate<TKey>(key);
                _gateCount = _gates.Count;
                gate.Add(call, obstacle);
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

        obstacle?.Run?.LeaveToWait();
        return true;
    }

    /// <summary>Takes out the first that waits at a gate. When there is none the gate is gone, and its pump must end.</summary>
    private RoutedCall? TakeHead(RouteGate<TKey> gate)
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

    /// <summary>Why a call is not worth another attempt; null while it is.</summary>
    private string? FindEnd(RoutedCall call, RetryReason? last)
    {
        if (call.IsAbandoned)
        {
            return Abandoned;
        }

        return call.TimeLeft(time) > TimeSpan.Zero ? null
            : $"no leader accepted it within {Limits.RouteWaitMax.TotalSeconds:0} s" + (last is null ? "" : $": {last.Reason}");
    }
}
