using System.Buffers;
using Walrus.Client;
using Walrus.Client.Producing;
using Walrus.Durable.Outbox;
using Walrus.Protocol;

namespace Walrus.Durable.Forwarding;

/// <summary>
/// Forwards entries to Walrus. The producer id and sequence numbers persist across restarts, so the cluster deduplicates retries.
/// </summary>
internal sealed class WalrusTarget : IDurableTarget
{
    private readonly WalrusClient _client;
    private readonly Guid _log;
    private readonly TimeProvider _time;

    public WalrusTarget(DurableProducerOptions options, Guid log)
    {
        _log = log;
        _time = options.Time;
        _client = new WalrusClient(new WalrusClientOptions
        {
            Address = options.Address,
            ConnectTimeout = TimeSpan.FromSeconds(2),
            RequestTimeout = TimeSpan.FromSeconds(10),
            ProgressExtendsTimeout = true,
            ReconnectDelayMax = TimeSpan.FromSeconds(1),
            TimeProvider = options.Time,
            LoggerFactory = options.Logging,
        });
    }

    /// <inheritdoc/>
    public async Task<Route> FindRouteAsync(TopicName topic, CancellationToken cancellationToken)
    {
        try
        {
            TopicState state = await _client.FindOrRegisterAsync(topic.Value, cancellationToken).ConfigureAwait(false);
            return new Route(Math.Max(1, state.Partitions.Count), state.Partitioner);
        }
        catch (WalrusException failure)
        {
            throw new TargetException(failure.Message, innerException: failure);
        }
    }

    /// <inheritdoc/>
    public async Task<LaneState> BeginAsync(
        TargetPartition place, LaneState? state, long first, bool needsRescan, CancellationToken cancellationToken)
    {
        if (state is { } known && !needsRescan)
        {
            return known; // No scan is needed: the checkpoint holds the producer ID, so the cluster deduplicates resent batches.
        }

        try
        {
            (long next, long from) = state is { } last
                ? await LookAsync(place, last, cancellationToken).ConfigureAwait(false)
                : (first, await EndOfAsync(place, cancellationToken).ConfigureAwait(false));
            ProducerGrant grant = await _client.NewProducerAsync(cancellationToken).ConfigureAwait(false);
            return new LaneState(next, from) { Producer = new ProducerStamp(grant.Id, grant.Epoch, SequenceNumber.First) };
        }
        catch (WalrusException failure)
        {
            throw new TargetException(failure.Message, needsRescan, failure);
        }
    }

    /// <inheritdoc/>
    public async Task<LaneState> SendAsync(
        TargetPartition place, LaneState state, IReadOnlyList<StoredEntry> entries, CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte> frame = new();
        RequestWriter.WriteAppend(
            frame,
            place.Topic,
            place.Partition,
            RecordBatchWriter.Write([.. entries.Select(entry => entry.ToSend(_log).ToRecord(_time.GetUtcNow()))], state.Producer));
        try
        {
            // Once a producer's state has expired, the broker would store a resent first batch (sequence 0) again. So before sending a
            // first batch, scan the partition for its entries.
            if (state.Producer.First == SequenceNumber.First
                && (await LookAsync(place, state, cancellationToken).ConfigureAwait(false)).Next is var next
                && next > entries[0].Number)
            {
                return After(state, entries, entries.Count(entry => entry.Number < next));
            }

            ProducedEntry stored = await _client.AppendAsync(place.Topic, frame.WrittenMemory, cancellationToken).ConfigureAwait(false);
            return After(state, entries, entries.Count) with { From = stored.Offset + entries.Count };
        }
        catch (ServerErrorException rejection) when (ProducerTexts.TryReadOutOfOrder(rejection.Message, out int expected))
        {
            // The broker expects another sequence number. All batches below that number are stored, because no other process uses this
            // producer ID.
            int there = unchecked(expected - state.Producer.First.Value) & int.MaxValue;
            return there is > 0 and < int.MaxValue / 2
                ? After(state, entries, Math.Min(there, entries.Count))
                : throw new TargetException(
                    $"{place}: the broker expects an earlier sequence number, so it lost entries or producer state. "
                        + $"The partition will be rescanned.",
                    needsRescan: true,
                    rejection);
        }
        catch (ServerErrorException invalid) when (BatchRejection.IsCausedByRecords(invalid))
        {
            // An earlier attempt may have stored the entry under other settings. The next entry must not reuse its sequence number, so a
            // single entry needs a scan and a new producer ID.
            throw new TargetException(invalid.Message, needsRescan: entries.Count == 1, invalid)
            {
                Rejection = new Rejection(entries.Count, invalid.Message, BatchRejection.IsTooLarge(invalid)),
            };
        }
        catch (WalrusException failure)
        {
            throw new TargetException(
                failure.Message, SendAttemptResult.Of(failure).Outcome == SendAttemptOutcome.OutOfOrder || IsFenced(failure), failure);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _client.DisposeAsync();

    private static bool IsFenced(WalrusException failure) => failure is ServerErrorException { Code: ServerErrorCode.ProducerFenced };

    private static LaneState After(LaneState state, IReadOnlyList<StoredEntry> entries, int arrived) => state with
    {
        Next = entries[arrived - 1].Number + 1,
        Producer = state.Producer with { First = state.Producer.First + arrived },
    };

    private async Task<long> EndOfAsync(TargetPartition place, CancellationToken cancellationToken)
    {
        TopicState topic = await _client.StateAsync(place.Topic.Value, cancellationToken).ConfigureAwait(false);
        return place.Partition < topic.Partitions.Count
            ? topic.Partitions[place.Partition].EndOffset
                ?? throw new TargetException($"{place}: the partition's end offset is temporarily unavailable.")
            : throw new TargetException($"The broker has no {place}.");
    }

    /// <summary>Scans the partition from the last checkpoint, and uses the entry headers to find the first undelivered entry.</summary>
    private async Task<(long Next, long From)> LookAsync(TargetPartition place, LaneState last, CancellationToken cancellationToken)
    {
        (long next, long from) = (last.Next, last.From);
        ReadOptions options = new() { Partition = place.Partition };
        try
        {
            await foreach (LogEntry entry in _client.ReadAsync(place.Topic.Value, ReadFrom.Offset(from), options, cancellationToken)
                .ConfigureAwait(false))
            {
                from = entry.Offset + 1;
                next = StoredEntry.NumberOf(entry.Data.FindHeader(StoredEntry.Header), _log) is { } number
                    ? Math.Max(next, number + 1)
                    : next;
            }
        }
        catch (OffsetOutOfRangeException gone)
        {
            return gone.Start > last.From
                ? await LookAsync(place, last with { From = gone.Start }, cancellationToken).ConfigureAwait(false)
                : throw new TargetException(gone.Message, needsRescan: true, gone);
        }
        catch (ServerErrorException error) when (ServerErrors.IsReadDenied(error.Message, place.Topic))
        {
            // Without read permission the scan is impossible, so duplicates can occur. Consumers can detect them by the walrus-entry
            // header.
        }

        return (next, from);
    }
}
