using System.Threading.Channels;
using Walrus.Durable.Outbox;
using Walrus.Storage;

namespace Walrus.Durable.Forwarding;

/// <summary>
/// Forwards one partition's entries, one batch at a time. An unconfirmed batch is retried before any later batch. An invalid entry moves to
/// the <see cref="RejectedLog"/>.
/// </summary>
internal sealed class Lane(TargetPartition place, EntryStore store, IDurableTarget target, ForwarderContext context)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    // The channel can be unbounded, because Forwarder limits the number of entries across all partitions.
    private readonly Channel<StoredEntry> _waiting =
        Channel.CreateUnbounded<StoredEntry>(new UnboundedChannelOptions { SingleReader = true });
    private readonly List<StoredEntry> _batch = [];
    private readonly Backoff _backoff = new(PauseMin, PauseMax, static () => 0);
    private readonly BatchSizer _sizer = new();
    private LaneState? _state = store.StateOf(place);

    // The last entry that was rejected alone. It is moved only after any rescan, which may still find it on the broker.
    private (long Number, string Reason)? _invalid;

    public void Add(StoredEntry entry) => _ = _waiting.Writer.TryWrite(entry);

    public async Task RunAsync()
    {
        bool isReady = false;
        bool needsRescan = false;
        while (await FillAsync().ConfigureAwait(false))
        {
            Arrived(); // Drop the entries that the checkpoint already covers: an earlier scan may have found them on the broker.
            if (_batch.Count == 0)
            {
                continue;
            }

            try
            {
                LaneState reached = await AdvanceAsync(isReady, needsRescan).ConfigureAwait(false);
                await NoteAsync(reached).ConfigureAwait(false);
                isReady = true;
                needsRescan = false;
                context.Report(place, null);
                _backoff.Reset();
                Arrived();
            }
            catch (TargetException failure)
            {
                isReady &= !failure.NeedsRescan;
                needsRescan |= failure.NeedsRescan;
                if (failure.Rejection is { } rejection)
                {
                    Narrow(rejection);
                    continue;
                }

                context.Report(place, failure.Message);
                await PauseAsync().ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (context.Stop.IsCancellationRequested)
            {
                return;
            }
        }

        if (_state is { } last && _batch.Count == 0 && isReady)
        {
            await store.SetStateAsync(place, last with { IsSettled = true }).ConfigureAwait(false);
        }
    }

    /// <summary>Takes the next step for the batch, and returns the new checkpoint.</summary>
    private async Task<LaneState> AdvanceAsync(bool isReady, bool needsRescan)
    {
        StoredEntry first = _batch[0];
        if (!isReady)
        {
            return await target.BeginAsync(place, _state, first.Number, needsRescan, context.Stop).ConfigureAwait(false);
        }

        LaneState state = _state!.Value;
        if (_invalid is { } invalid && invalid.Number == first.Number)
        {
            await RejectAsync(first, invalid.Reason).ConfigureAwait(false);
            return state with { Next = first.Number + 1 };
        }

        LaneState reached = await target.SendAsync(place, state, _batch[.._sizer.Count(_batch)], context.Abort).ConfigureAwait(false);
        _sizer.Stored(_batch.Count(entry => entry.Number < reached.Next));
        return reached;
    }

    private void Narrow(Rejection rejection)
    {
        _sizer.Rejected(_batch[..rejection.Count], rejection.IsTooLarge);
        if (rejection.Count == 1)
        {
            _invalid = (_batch[0].Number, rejection.Reason);
        }
    }

    private async Task RejectAsync(StoredEntry entry, string reason)
    {
        try
        {
            await store.Rejected.AddAsync(entry, reason).ConfigureAwait(false);
        }
        catch (StorageException failure)
        {
            throw new TargetException(failure.Message, innerException: failure);
        }

        context.Rejected(place, entry, reason);
    }

    /// <summary>Builds the next batch, or keeps an undelivered batch unchanged. Returns false on shutdown.</summary>
    private async Task<bool> FillAsync()
    {
        if (context.Stop.IsCancellationRequested)
        {
            return false;
        }

        try
        {
            if (_batch.Count > 0 || !await _waiting.Reader.WaitToReadAsync(context.Stop).ConfigureAwait(false))
            {
                return _batch.Count > 0;
            }
        }
        catch (OperationCanceledException)
        {
            return false;
        }

        int bytes = 0;
        while (_batch.Count < BatchSizer.EntriesMax
            && _waiting.Reader.TryPeek(out StoredEntry? next)
            && (bytes == 0 || bytes + next.Bytes <= BatchSizer.BytesMax))
        {
            _ = _waiting.Reader.TryRead(out _);
            _batch.Add(next);
            bytes += next.Bytes;
        }

        return true;
    }

    /// <summary>
    /// Persists the checkpoint before it is used to send or delete entries. Otherwise a restart could reuse sequence numbers, and the
    /// broker would drop new entries as duplicates.
    /// </summary>
    private async Task NoteAsync(LaneState reached)
    {
        try
        {
            await store.SetStateAsync(place, reached with { IsSettled = false }).ConfigureAwait(false);
            _state = reached;
        }
        catch (StorageException failure)
        {
            throw new TargetException(failure.Message, needsRescan: true, failure);
        }
    }

    private void Arrived()
    {
        int arrived = _batch.TakeWhile(entry => entry.Number < _state?.Next).Count();
        context.Arrived(_batch.Take(arrived));
        _batch.RemoveRange(0, arrived);
    }

    private async Task PauseAsync() =>
        await Task.Delay(_backoff.Next(), context.Time, context.Stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
