using System.Threading.Channels;
using Walrus.Durable.Outbox;
using Walrus.Storage;

namespace Walrus.Durable.Forwarding;

/// <summary>Sends the entries of one partition, one batch after the other: what is not known to have arrived is sent again before anything behind it.</summary>
internal sealed class Lane(LanePlace place, EntryStore store, IDurableTarget target, ForwarderParts parts)
{
    private const int EntriesMax = 500;
    private const int BytesMax = 256 * 1024;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    private readonly Channel<StoredEntry> _waiting = Channel.CreateUnbounded<StoredEntry>(new UnboundedChannelOptions { SingleReader = true }); // The forwarder bounds what all lanes have.
    private readonly List<StoredEntry> _batch = [];
    private LaneState? _state = store.StateOf(place);
    private int _failures;

    /// <summary>One more entry, behind all before.</summary>
    public void Add(StoredEntry entry) => _ = _waiting.Writer.TryWrite(entry);

    /// <summary>Sends until it is stopped.</summary>
    public async Task RunAsync()
    {
        bool isReady = false;
        bool mustLook = false;
        while (await FillAsync().ConfigureAwait(false))
        {
            Arrived(); // A look may have found more than the batch that was here then.
            if (_batch.Count == 0)
            {
                continue;
            }

            try
            {
                LaneState reached = isReady
                    ? await target.SendAsync(place, _state!.Value, _batch, parts.Abort).ConfigureAwait(false)
                    : await target.BeginAsync(place, _state, _batch[0].Number, mustLook, parts.Stop).ConfigureAwait(false);
                await NoteAsync(reached).ConfigureAwait(false);
                (isReady, mustLook) = (true, false);
                parts.Report(place, null);
                _failures = 0;
                Arrived();
            }
            catch (TargetException failure)
            {
                isReady &= !failure.MustLook;
                mustLook |= failure.MustLook;
                parts.Report(place, failure.Message);
                await PauseAsync().ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (parts.Stop.IsCancellationRequested)
            {
                return;
            }
        }

        if (_state is { } last && _batch.Count == 0 && isReady)
        {
            await store.SetStateAsync(place, last with { IsSettled = true }).ConfigureAwait(false);
        }
    }

    /// <summary>Takes entries together that are to be sent together. A batch that has not arrived stays as it is. False when it is to stop.</summary>
    private async Task<bool> FillAsync()
    {
        if (parts.Stop.IsCancellationRequested)
        {
            return false;
        }

        try
        {
            if (_batch.Count > 0 || !await _waiting.Reader.WaitToReadAsync(parts.Stop).ConfigureAwait(false))
            {
                return _batch.Count > 0;
            }
        }
        catch (OperationCanceledException)
        {
            return false;
        }

        int bytes = 0;
        while (_batch.Count < EntriesMax && _waiting.Reader.TryPeek(out StoredEntry? next) && (bytes == 0 || bytes + next.Bytes <= BytesMax))
        {
            _ = _waiting.Reader.TryRead(out _);
            _batch.Add(next);
            bytes += next.Bytes;
        }

        return true;
    }

    /// <summary>
    /// The note is on the disk before anything leaves by it, and before entries are given up by it. A log that had given up entries beyond its note would send
    /// the next ones under the numbers of those, and the broker would take them for repeats.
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
            throw new TargetException(failure.Message, mustLook: true, failure);
        }
    }

    private void Arrived()
    {
        int arrived = _batch.TakeWhile(entry => entry.Number < _state?.Next).Count();
        parts.Arrived(_batch.Take(arrived));
        _batch.RemoveRange(0, arrived);
    }

    private async Task PauseAsync()
    {
        TimeSpan pause = PauseMin * (1 << Math.Min(_failures++, 10));
        await Task.Delay(pause < PauseMax ? pause : PauseMax, parts.Time, parts.Stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
