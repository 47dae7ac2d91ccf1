using System.Runtime.CompilerServices;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Consumes for a group, batch after batch. Requests that wait have a connection of their own, because answers come in the order of requests: what is said
/// about entries would have to wait, too.
/// </summary>
internal sealed class GroupConsumer(IGroupRequests client, WalrusClientOptions settings, RequestKind kind, GroupOptions options)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly PollDelay _pause = new(settings.TimeProvider, PauseMin, PauseMax);

    /// <summary>The entries; enumerated once. What was received and not looked at is given back when the caller stops.</summary>
    public async IAsyncEnumerable<Delivery> ConsumeAsync(string topic, GroupRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IGroupRequests receiving = client.CreateDedicated();
        await using (receiving.ConfigureAwait(false))
        {
            // Entries of TAKE are not handed out again, so a consumer that stops still waits for them. But a request that waits at the broker may have nothing
            // on its way.
            using CancellationTokenSource timeout = new(Timeout.InfiniteTimeSpan, settings.TimeProvider);
            TimeSpan last = request.Wait > TimeSpan.Zero ? Limits.GroupLookMin : Limits.ClientLastEntryWait;
            using CancellationTokenRegistration stopping = cancellationToken.UnsafeRegister(
                _ => timeout.CancelAfter(receiving.IsConnected ? last : TimeSpan.Zero), state: null);
            CancellationToken asking = kind == RequestKind.Take ? timeout.Token : cancellationToken;
            while (true)
            {
                cancellationToken.ThrowIfCancellationRequested();
                long asked = settings.TimeProvider.GetTimestamp();
                IReadOnlyList<DeliveredEntry> batch = await PersistAsync(
                    receiving, () => receiving.ReadGroupAsync(kind, topic, request, asking), cancellationToken).ConfigureAwait(false);
                EntryData?[]? whole = options.IsWhole && batch.Count > 0
                    ? await PersistAsync(receiving, () => WholeEntries.ReadAsync(receiving, new TopicName(topic), batch, asking), cancellationToken).ConfigureAwait(false)
                    : null;
                int handedOut = 0;
                try
                {
                    while (handedOut < batch.Count)
                    {
                        if (kind != RequestKind.Take)
                        {
                            cancellationToken.ThrowIfCancellationRequested();
                        }

                        int index = handedOut++; // From here on it is the caller's to give back.

                        // An entry that was removed between the two requests is left out: without its key and headers it would pass for another one.
                        if (whole is null || whole[index] is not null)
                        {
                            yield return new Delivery(client, topic, request.Group.Value, batch[index], whole?[index]);
                        }
                    }
                }
                finally
                {
                    await GiveBackAsync(topic, request, [.. batch.Skip(handedOut).Select(entry => entry.Receipt)]).ConfigureAwait(false);
                }

                if (batch.Count > 0)
                {
                    _pause.Reset();
                }
                else if (!options.Follow)
                {
                    yield break;
                }
                else if (settings.TimeProvider.GetElapsedTime(asked) is var waited && (waited < PauseMin || waited < request.Wait / 2))
                {
                    // The broker does not wait, for it was told not to or too many wait there already; without a pause this would be a busy loop.
                    await _pause.WaitAsync(cancellationToken).ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>
    /// True when nothing was done for a reason that may pass, or what was done undoes itself: entries that were received and are not here come back.
    /// </summary>
    private static bool MayPass(WalrusException failure, RequestKind kind) =>
        failure.IsTransient || (kind == RequestKind.Receive && failure is OutcomeUnknownException);

    /// <summary>Asks again, also another server, while what fails may pass.</summary>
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
                receiving.TryAnotherServer(); // The node may be cut off from the others, which can do it.
                await _pause.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Best effort: what is not given back comes back by itself when its time has passed.</summary>
    private async Task GiveBackAsync(string topic, GroupRequest request, IReadOnlyList<string> receipts)
    {
        if (receipts.Count == 0 || kind == RequestKind.Take)
        {
            return;
        }

        using CancellationTokenSource timeout = new(Limits.ClientLastEntryWait, settings.TimeProvider);
        try
        {
            _ = await client.ReleaseAsync(topic, request.Group.Value, receipts, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception gone) when (gone is WalrusException or ObjectDisposedException or OperationCanceledException)
        {
            // The broker cannot be told, and the caller wants to stop.
        }
    }
}
