using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Keeps the order of calls to one place while attempts do nothing. Without trouble a call is tried at once and nothing is kept. Once an attempt did
/// nothing, the call and all later ones of its place wait in order; the first is tried again after a change of metadata, the return of a link or a
/// pause, and when it got through the others follow without waiting for one another.
/// </summary>
/// <typeparam name="TKey">The place: within one, calls keep their order.</typeparam>
internal sealed partial class RouteGates<TKey> : IAsyncDisposable
    where TKey : notnull
{
    private const string Stops = "this node is stopping";
    private const string Abandoned = "the caller stopped waiting";

    private readonly WaitingCalls<TKey> _waiting = new();
    private readonly Lock _pumpsLock = new();
    private readonly HashSet<Task> _pumps = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly IClusterView _view;
    private readonly INodeCalls _calls;
    private readonly PeerLane _lane;
    private readonly TimeProvider _time;
    private readonly RoutingLog _log;
    private long _tickets;

    public RouteGates(IClusterView view, INodeCalls calls, PeerLane lane, TimeProvider time, RoutingLog log)
    {
        _view = view;
        _calls = calls;
        _lane = lane;
        _time = time;
        _log = log;
        Stopping = _stopping.Token;
    }

    /// <summary>Ends attempts of a node that stops.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>True while calls to that place wait, so that the next one must, too. Costs a read while nothing waits anywhere.</summary>
    public bool IsClosed(TKey key) => _waiting.IsClosed(key);

    /// <summary>
    /// Whether a call that is about to go must let others go first: one that has not waited, while any other waits; else one that was asked for after the first that waits,
    /// which came back only just now.
    /// </summary>
    public bool IsBehind(TKey key, RoutedCall call) => _waiting.IsBehind(key, call);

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
            _ = WatchAsync(key, call, call.TryAsync(call.AnswerTime(_time)));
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
        if (!_waiting.TryClose(Stops))
        {
            return;
        }

        await _stopping.CancelAsync();
        Task[] pumps;
        lock (_pumpsLock)
        {
            pumps = [.. _pumps];
        }

        await Task.WhenAll(pumps);
        _stopping.Dispose();
    }

    private void Admit(RoutedCall call)
    {
        call.Ticket = Interlocked.Increment(ref _tickets);
        call.StartedAt = _time.GetTimestamp();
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
        if (end is null && !_waiting.TryAdd(key, call, obstacle, out opened, out end))
        {
            return false;
        }

        if (end is not null)
        {
            call.GiveUp(end);
        }
        else if (opened is not null)
        {
            Start(opened);
        }

        obstacle?.Run?.LeaveToWait();
        return true;
    }

    /// <summary>Why a call is not worth another attempt; null while it is.</summary>
    private string? FindEnd(RoutedCall call, RetryReason? last)
    {
        if (call.IsAbandoned)
        {
            return Abandoned;
        }

        return call.TimeLeft(_time) > TimeSpan.Zero ? null
            : $"no leader accepted it within {Limits.RouteWaitMax.TotalSeconds:0} s" + (last is null ? "" : $": {last.Reason}");
    }
}
