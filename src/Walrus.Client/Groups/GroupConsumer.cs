using System.Runtime.CompilerServices;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Streams a native group's deliveries. Long polls use a dedicated connection, because responses arrive in request order, so a waiting
/// poll would delay the responses to acknowledgements.
/// </summary>
internal sealed class GroupConsumer(IGroupRequests client, WalrusClientOptions settings, RequestKind kind, GroupOptions options)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly PollDelay _pause = new(settings.TimeProvider, PauseMin, PauseMax);
    private bool _hasPolled;

    public async IAsyncEnumerable<Delivery> ConsumeAsync(
        string topic, GroupRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IGroupRequests receiving = client.CreateDedicated();
        await using (receiving.ConfigureAwait(false))
        {
            // The broker never redelivers entries returned by TAKE, so after cancellation, wait a short time for the response in flight.
            // Wait less for a long poll, because it may be idle with no entries to return.
            using CancellationTokenSource timeout = new(Timeout.InfiniteTimeSpan, settings.TimeProvider);
            TimeSpan last = request.Wait > TimeSpan.Zero ? QueueLimits.LookMin : WalrusClientOptions.LastEntryWait;
            using CancellationTokenRegistration stopping = cancellationToken.UnsafeRegister(
                _ => timeout.CancelAfter(receiving.IsConnected ? last : TimeSpan.Zero), state: null);
            CancellationToken asking = kind == RequestKind.Take ? timeout.Token : cancellationToken;
            while (true)
            {
                cancellationToken.ThrowIfCancellationRequested();
                List<Delivery>? polled = await PollAsync(receiving, topic, request, asking, cancellationToken).ConfigureAwait(false);
                if (polled is null && !options.Follow)
                {
                    yield break;
                }

                List<Delivery> batch = polled ?? [];
                int handedOut = 0;
                try
                {
                    while (handedOut < batch.Count)
                    {
                        if (kind != RequestKind.Take)
                        {
                            cancellationToken.ThrowIfCancellationRequested();
                        }

                        // Count the delivery before yielding it, so that the finally block does not release it.
                        yield return batch[handedOut++];
                    }
                }
                finally
                {
                    await GiveBackAsync(topic, request, [.. batch.Skip(handedOut).Select(one => one.Entry.Receipt)]).ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>
    /// Polls once, and returns null if the broker has no records. <paramref name="asking"/> abandons the request in flight, and
    /// <paramref name="cancellationToken"/> ends the pauses between requests.
    /// </summary>
    public async Task<List<Delivery>?> PollAsync(
        IGroupRequests receiving, string topic, GroupRequest request, CancellationToken asking, CancellationToken cancellationToken)
    {
        long asked = settings.TimeProvider.GetTimestamp();
        GroupRequest poll = request with
        {
            IsWhole = options.IsWhole,
            KeepsExhausted = options.IsForWorkers,
            IsolatesSuspects = options.IsForWorkers,
            Wait = options.Polled is null || _hasPolled ? request.Wait : TimeSpan.Zero, // An observer learns the first outcome at once.
        };
        IReadOnlyList<DeliveredEntry> batch = await PersistAsync(
            receiving, () => receiving.ReadGroupAsync(kind, topic, poll, asking), cancellationToken).ConfigureAwait(false);
        _hasPolled = true;
        options.Polled?.Invoke(null);
        if (batch.Count > 0)
        {
            _pause.Reset();
            return [.. batch.Select(entry => DeliveryOf(topic, request, entry))];
        }

        if (options.Follow && settings.TimeProvider.GetElapsedTime(asked) is var waited && (waited < PauseMin || waited < request.Wait / 2))
        {
            // The empty poll returned early, because the broker has long polling disabled or too many waiting polls. Back off to avoid a
            // busy loop.
            await _pause.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>
    /// Whether a retry is safe. RECEIVE can be retried even if its outcome is unknown, because unacknowledged entries are redelivered.
    /// </summary>
    private static bool MayPass(WalrusException failure, RequestKind kind) =>
        failure.IsTransient || (kind == RequestKind.Receive && failure is OutcomeUnknownException);

    private Delivery DeliveryOf(string topic, GroupRequest request, DeliveredEntry entry)
    {
        if (!options.IsWhole)
        {
            return new Delivery(client, topic, request.Group.Value, entry);
        }

        EntryData data = RecordBatchReader.TryRead(entry.Payload) is [var record]
            ? EntryData.Of(record)
            : throw new ProtocolViolationException($"The broker's record at offset {entry.Offset} is malformed.");
        return new Delivery(client, topic, request.Group.Value, entry with { Payload = data.Value.GetValueOrDefault() }, data);
    }

    /// <summary>Retries transient failures, switching servers between attempts.</summary>
    private async Task<T> PersistAsync<T>(IGroupRequests receiving, Func<Task<T>> ask, CancellationToken cancellationToken)
    {
        long began = settings.TimeProvider.GetTimestamp();
        while (true)
        {
            try
            {
                return await ask().ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                throw new OperationCanceledException(cancellationToken);
            }
            catch (WalrusException failure) when (MayPass(failure, kind) && settings.TimeProvider.GetElapsedTime(began) < options.RetryFor)
            {
                options.Polled?.Invoke(failure);

                // This node may be cut off from the cluster. After an error response, the connection has already switched.
                if (failure is not (ServerErrorException or { InnerException: ServerErrorException }))
                {
                    receiving.TryAnotherServer();
                }

                await _pause.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Releases deliveries that the caller has not enumerated, so that they are redelivered immediately. Best effort: on failure, they are
    /// redelivered after their visibility timeout.
    /// </summary>
    private async Task GiveBackAsync(string topic, GroupRequest request, IReadOnlyList<string> receipts)
    {
        if (receipts.Count == 0 || kind == RequestKind.Take)
        {
            return;
        }

        using CancellationTokenSource timeout = new(WalrusClientOptions.LastEntryWait, settings.TimeProvider);
        try
        {
            _ = await client.ReleaseAsync(topic, request.Group.Value, receipts, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception gone) when (gone is WalrusException or ObjectDisposedException or OperationCanceledException)
        {
            // Ignore the failure: the entries are redelivered when their visibility timeout expires.
        }
    }
}
