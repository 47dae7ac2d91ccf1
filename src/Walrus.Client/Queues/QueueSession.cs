using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// One consumer's use of a queue. Three loops receive records, renew their locks and send accepts in batches. Each record from
/// <see cref="NextAsync"/> must be passed to <see cref="FinishAsync"/> before disposal. Thread-safe.
/// </summary>
internal sealed class QueueSession : IAsyncDisposable
{
    // Half of the default prefetch, so that one response is processed while the next is in flight.
    private const int PollRecordsMax = 500;

    // A shutdown awaits the poll in flight, because the records of an abandoned poll would stay locked and lose an attempt.
    private static readonly TimeSpan PollWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    // HeldRecords bounds both channels.
    private readonly Channel<Delivery> _prefetched = Channel.CreateUnbounded<Delivery>();
    private readonly Channel<Delivery> _accepted = Channel.CreateUnbounded<Delivery>(new() { SingleReader = true });
    private readonly ConsumerSettings _settings;
    private readonly HeldRecords _held;
    private readonly LockRequests _requests;
    private readonly FailedDeliveries _failed;
    private readonly CancellationTokenSource _stopping;
    private readonly CancellationTokenSource _closed;
    private readonly PeriodicTimer _renewals;
    private readonly Task _receiving;
    private readonly Task _sending;

    public QueueSession(WalrusClient client, ConsumerSettings settings, ILogger log, CancellationToken stopping)
    {
        _settings = settings;
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _closed = new(Timeout.InfiniteTimeSpan, client.Time);
        _held = new(settings.Concurrency, settings.MaxPrefetch);
        _requests = new(client, settings, log, _closed.Token);
        _failed = new(client, settings, client.Time, log);
        _renewals = new(settings.LockDuration / 3, client.Time);
        _receiving = ReceiveAsync(client);
        _sending = Task.WhenAll(SendAcceptsAsync(), RenewAsync());
    }

    /// <summary>Returns the next record for the application.</summary>
    /// <exception cref="OperationCanceledException">The session is stopping.</exception>
    /// <exception cref="WalrusException">The queue cannot be read.</exception>
    public async ValueTask<Delivery> NextAsync()
    {
        while (true)
        {
            _stopping.Token.ThrowIfCancellationRequested();
            if (!_prefetched.Reader.TryRead(out Delivery? delivery))
            {
                if (!await _prefetched.Reader.WaitToReadAsync(CancellationToken.None).ConfigureAwait(false))
                {
                    await _receiving.WaitAsync(_stopping.Token).ConfigureAwait(false);
                }
            }
            else if (!_held.IsLocked(delivery))
            {
                _held.Remove([delivery]);
            }
            else if (delivery.Data.FindHeader(DeadLetter.OnlyGroupHeader) is { } only && only != _settings.Group)
            {
                _accepted.Writer.TryWrite(delivery);
            }
            else if (await _failed.IsExhaustedAsync(delivery).ConfigureAwait(false))
            {
                await FailAsync(delivery, new(DeliveryOutcome.Release)).ConfigureAwait(false);
            }
            else
            {
                return delivery;
            }
        }
    }

    public Task FinishAsync(Delivery delivery, HandlerResult result, TimeSpan handlerTime)
    {
        // A broker without `keep` also lacks the unused release, so prefetched records would lose attempts there.
        if (delivery.IsKept)
        {
            _held.Observe(handlerTime);
        }

        if (result.Outcome == DeliveryOutcome.Accept)
        {
            _accepted.Writer.TryWrite(delivery);
            return Task.CompletedTask;
        }

        return result.Outcome == DeliveryOutcome.Cancel && _settings.ShutdownTimeout is not null
            ? ReturnAsync([delivery])
            : FailAsync(delivery, result);
    }

    /// <summary>Sends the remaining accepts and releases the prefetched records.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        _closed.CancelAfter(CloseTimeout);
        _accepted.Writer.Complete();
        await _receiving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _renewals.Dispose();
        await _sending.ConfigureAwait(false);
        _stopping.Dispose();
        _closed.Dispose();
    }

    private static List<Delivery> Drain(Channel<Delivery> channel)
    {
        List<Delivery> all = [];
        while (channel.Reader.TryRead(out Delivery? delivery))
        {
            all.Add(delivery);
        }

        return all;
    }

    private async Task ReceiveAsync(WalrusClient client)
    {
        GroupOptions options = new()
        {
            Follow = true,
            IsWhole = true,
            KeepsExhausted = true,
            Visibility = _settings.LockDuration,
            Wait = PollWait,
            RetryFor = TimeSpan.MaxValue,
            Polled = _settings.Polled,
        };
        (GroupConsumer consumer, GroupRequest request) = client.CreateConsumer(RequestKind.Receive, _settings.Group, options);
        IGroupRequests connection = ((IGroupRequests)client).CreateDedicated();
        using CancellationTokenSource abandon = new(Timeout.InfiniteTimeSpan, client.Time);
        using CancellationTokenRegistration stopping = _stopping.Token.Register(
            () => abandon.CancelAfter(connection.IsConnected ? PollWait + Limits.ClientLastEntryWait : TimeSpan.Zero));
        try
        {
            while (true)
            {
                int capacity = await _held.WaitForCapacityAsync(_stopping.Token).ConfigureAwait(false);
                ObjectDisposedException.ThrowIf(client.IsDisposed, client);
                request = request with { EntriesMax = Math.Min(capacity, PollRecordsMax) };
                if (await consumer.PollAsync(connection, _settings.Topic, request, abandon.Token, _stopping.Token).ConfigureAwait(false)
                    is { } batch)
                {
                    _held.Add(batch);
                    batch.ForEach(delivery => _prefetched.Writer.TryWrite(delivery));
                }
            }
        }
        finally
        {
            _prefetched.Writer.Complete();
            await connection.DisposeAsync().ConfigureAwait(false);
            await ReturnAsync(Drain(_prefetched)).ConfigureAwait(false);
        }
    }

    private async Task SendAcceptsAsync()
    {
        while (await _accepted.Reader.WaitToReadAsync(CancellationToken.None).ConfigureAwait(false))
        {
            List<Delivery> batch = Drain(_accepted);
            await _requests.AcceptAsync(batch).ConfigureAwait(false);
            _held.Remove(batch);
        }
    }

    private async Task RenewAsync()
    {
        while (await _renewals.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false))
        {
            await _held.RenewAsync(_requests.RenewAsync).ConfigureAwait(false);
            if (_held.DetectStall())
            {
                await ReturnAsync(Drain(_prefetched)).ConfigureAwait(false);
            }
        }
    }

    private async Task ReturnAsync(List<Delivery> deliveries)
    {
        await _requests.ReturnAsync(deliveries).ConfigureAwait(false);
        _held.Remove(deliveries);
    }

    private async Task FailAsync(Delivery delivery, HandlerResult result)
    {
        Func<Task> end = await _failed.PrepareAsync(delivery, result, _stopping.Token).ConfigureAwait(false);
        await _held.StopRenewingAsync(delivery).ConfigureAwait(false);
        await _requests.SendAsync(end).ConfigureAwait(false);
        _held.Remove([delivery]);
    }
}
