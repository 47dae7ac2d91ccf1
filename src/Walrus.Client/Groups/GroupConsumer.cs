using System.Runtime.CompilerServices;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Streams a consumer group's deliveries. Long polls use a dedicated connection, because responses arrive in request order, so a waiting
/// poll would delay the responses to acknowledgements.
/// </summary>
internal sealed class GroupConsumer(IGroupRequests client, WalrusClientOptions settings, RequestKind kind, GroupOptions options)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UpgradeCheckInterval = TimeSpan.FromMinutes(1);

    private readonly PollDelay _pause = new(settings.TimeProvider, PauseMin, PauseMax);
    private ReceiveFeature _feature = FeatureOf(options);
    private long _downgradedAt;
    private bool _hasPolled;

    /// <summary>The optional words of a request, in the order of the format levels that added them. Each includes the earlier.</summary>
    private enum ReceiveFeature
    {
        None,
        Whole,
        Keep,
        Isolate,
    }

    /// <summary>False if the latest poll has found a cluster below format level 5.</summary>
    public bool IsolatesSuspects => _feature >= ReceiveFeature.Isolate;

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
        (IReadOnlyList<DeliveredEntry> batch, EntryData?[]? whole) =
            await ReadAsync(receiving, topic, request, asking, cancellationToken).ConfigureAwait(false);
        if (batch.Count > 0)
        {
            _pause.Reset();

            // Skip an entry that was deleted before its key and headers could be loaded, instead of delivering it incomplete.
            return
            [
                .. from index in Enumerable.Range(0, batch.Count)
                   where whole is null || whole[index] is not null
                   select new Delivery(client, topic, request.Group.Value, batch[index], whole?[index])
                   {
                       IsKept = _feature >= ReceiveFeature.Keep,
                       IsFromLevelFive = _feature >= ReceiveFeature.Isolate,
                   },
            ];
        }

        if (options.Follow && settings.TimeProvider.GetElapsedTime(asked) is var waited && (waited < PauseMin || waited < request.Wait / 2))
        {
            // The empty poll returned early, because the broker has long polling disabled or too many waiting polls. Back off to avoid a
            // busy loop.
            await _pause.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    private static ReceiveFeature FeatureOf(GroupOptions options) => options switch
    {
        { IsForWorkers: true } => ReceiveFeature.Isolate,
        { IsWhole: true } => ReceiveFeature.Whole,
        _ => ReceiveFeature.None,
    };

    /// <summary>
    /// Whether a retry is safe. RECEIVE can be retried even if its outcome is unknown, because unacknowledged entries are redelivered.
    /// </summary>
    private static bool MayPass(WalrusException failure, RequestKind kind) =>
        failure.IsTransient || (kind == RequestKind.Receive && failure is OutcomeUnknownException);

    private async Task<(IReadOnlyList<DeliveredEntry> Batch, EntryData?[]? Whole)> ReadAsync(
        IGroupRequests receiving, string topic, GroupRequest request, CancellationToken asking, CancellationToken cancellationToken)
    {
        IReadOnlyList<DeliveredEntry> batch;
        if (options.IsForWorkers && settings.TimeProvider.GetElapsedTime(_downgradedAt) >= UpgradeCheckInterval)
        {
            _feature = ReceiveFeature.Isolate;
        }

        try
        {
            // An observer learns the outcome of the first poll at once.
            TimeSpan wait = options.Polled is null || _hasPolled ? request.Wait : TimeSpan.Zero;
            request = request with
            {
                IsWhole = _feature >= ReceiveFeature.Whole,
                KeepsExhausted = _feature >= ReceiveFeature.Keep,
                IsolatesSuspects = IsolatesSuspects,
                Wait = wait,
            };
            batch = await PersistAsync(receiving, () => receiving.ReadGroupAsync(kind, topic, request, asking), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (ServerErrorException older) when (request.IsWhole && older.Code == ServerErrorCode.InvalidRequest)
        {
            _feature--;
            _downgradedAt = settings.TimeProvider.GetTimestamp();
            return await ReadAsync(receiving, topic, request, asking, cancellationToken).ConfigureAwait(false);
        }

        _hasPolled = true;
        options.Polled?.Invoke(null);
        if (request.IsWhole)
        {
            EntryData[] records = [.. batch.Select(static entry => RecordBatchReader.TryRead(entry.Payload) is [var record]
                ? EntryData.Of(record)
                : throw new ProtocolViolationException($"The broker's record at offset {entry.Offset} is malformed."))];
            return ([.. batch.Zip(records, static (entry, record) => entry with { Payload = record.Value.GetValueOrDefault() })], records);
        }

        return (batch, options.IsWhole && batch.Count > 0
            ? await PersistAsync(receiving, () => FullEntryLoader.ReadAsync(receiving, new(topic), batch, asking), cancellationToken)
                .ConfigureAwait(false)
            : null);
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
