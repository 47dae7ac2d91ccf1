namespace Walrus.Cluster;

/// <content>The retry loop of one queue.</content>
internal sealed partial class RetryQueues<TKey>
{
    private async Task PumpAsync(RetryQueue<TKey> gate)
    {
        try
        {
            await TryAllAsync(gate);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            EndAll(gate, Stops);
        }
        catch (Exception e)
        {
            log.PumpDied(e);
            EndAll(gate, $"routing failed: {e.Message}");
        }
    }

    private async Task TryAllAsync(RetryQueue<TKey> gate)
    {
        RetryReason? last = null;
        for (int round = 0; ; round++)
        {
            last = gate.TakeRetryReason() ?? last;
            round = await WaitAsync(gate.Key, last, round) ? -1 : round;
            if (TakeNext(gate, last) is not { } first)
            {
                return;
            }

            Task<RetryReason?> attempt = first.TryAsync(first.AttemptTimeout(time));

            // A rejection arrives quickly. If there is no response in this time, assume that the request was accepted and send the rest.
            await attempt.WaitAsync(ClusterTimeouts.RouteProbeMax, time, Stopping).Quietly();
            if (!attempt.IsCompleted)
            {
                _ = WatchAsync(gate.Key, first, attempt);
            }
            else if (await attempt is { } retryReason)
            {
                last = retryReason;
                TryWait(gate.Key, first, retryReason);
                continue;
            }

            if (await ReleaseAsync(gate, last))
            {
                return;
            }

            round = 0;
        }
    }

    /// <summary>
    /// Sends the remaining queued requests after the first one was accepted. Returns true if the queue is now empty and removed, or false
    /// if another request was rejected.
    /// </summary>
    private async ValueTask<bool> ReleaseAsync(RetryQueue<TKey> gate, RetryReason? last)
    {
        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            while (!gate.IsBlocked)
            {
                if (TakeNext(gate, last) is not { } next)
                {
                    return true;
                }

                Task watched = WatchAsync(gate.Key, next, next.TryAsync(next.AttemptTimeout(time)));
                if (watched.IsCompleted)
                {
                    await watched;
                }

                await (room?.PaceAsync(release.Task, Stopping) ?? ValueTask.CompletedTask);
            }

            return false;
        }
        finally
        {
            release.SetResult();
        }
    }

    /// <summary>
    /// Waits until a retry is due: the backoff has elapsed, the metadata has changed, the target has reconnected, or earlier requests have
    /// completed. Returns true if the routing metadata for <paramref name="key"/> has changed, which resets the backoff.
    /// </summary>
    private async Task<bool> WaitAsync(TKey key, RetryReason? retryReason, int round)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(Stopping);
        TimeSpan pause = retryReason is { IsSignalled: true }
            ? ClusterTimeouts.RoutePauseMax
            : ClusterTimeouts.RoutePauseMin * (1 << Math.Min(round, 10));
        Task due = Task.Delay(pause < ClusterTimeouts.RoutePauseMax ? pause : ClusterTimeouts.RoutePauseMax, time, over.Token);
        Task changed = retryReason is null ? due
            : RouteChanged?.Invoke(key, retryReason.Seen) ?? view.ChangedAsync(retryReason.Seen, over.Token);
        Task linked = retryReason is { Unlinked.IsNone: false } ? calls.ConnectedAsync(retryReason.Unlinked, lane, over.Token) : due;
        Task first = await Task.WhenAny(due, changed, linked, retryReason?.Before ?? due);
        await over.CancelAsync();
        Stopping.ThrowIfCancellationRequested();
        return RouteChanged is not null && first == changed && first != due;
    }

    /// <summary>
    /// Dequeues the next request, failing those that expired. Returns null and removes the queue when it is empty. Throws at shutdown.
    /// </summary>
    private RoutedCall? TakeNext(RetryQueue<TKey> gate, RetryReason? last)
    {
        while (true)
        {
            Stopping.ThrowIfCancellationRequested();
            if (TakeHead(gate) is not { } head)
            {
                return null;
            }

            if (FindEnd(head, last) is not { } end)
            {
                return head;
            }

            if (end != Abandoned)
            {
                log.GaveUp(gate.Key, last?.Reason ?? "");
            }

            head.GiveUp(end);
        }
    }

    private void EndAll(RetryQueue<TKey> gate, string reason)
    {
        while (TakeHead(gate) is { } head)
        {
            head.GiveUp(reason);
        }
    }
}
