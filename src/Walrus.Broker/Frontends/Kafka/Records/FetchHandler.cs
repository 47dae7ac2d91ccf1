using System.Runtime.InteropServices;
using Walrus.Broker.Memory;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>Handles Fetch, with long polling. Batches come from a local or a remote replica.</summary>
internal sealed class FetchHandler(KafkaContext context) : IKafkaHandler
{
    /// <summary>The first Fetch version that supports zstd.</summary>
    private const short ZstdFrom = 10;

    /// <summary>How long an empty response with an unavailable partition is delayed. The Java consumer retries without a backoff.</summary>
    private static readonly TimeSpan UnavailableWaitMax = TimeSpan.FromMilliseconds(250);

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.Fetch];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        FetchRequest request = (FetchRequest)call.Fields;
        if (request.Session != 0 && request.SessionEpoch > 0)
        {
            // This broker never creates fetch sessions.
            return new KafkaReply(new FetchResponse(KafkaError.FetchSessionNotFound, [], request.IsReadCommitted));
        }

        long began = context.Time.GetTimestamp();
        while (true)
        {
            FetchRun run = new(context, request, areStored: call.Header.Version >= ZstdFrom, call.Responses);
            try
            {
                await run.ReadAsync(call.Left);
            }
            catch
            {
                run.Dispose();
                throw;
            }

            TimeSpan waitMax = run.HasUnavailable && request.WaitMax > UnavailableWaitMax ? UnavailableWaitMax : request.WaitMax;
            TimeSpan left = waitMax - context.Time.GetElapsedTime(began);
            if (run.IsEnough || left <= TimeSpan.Zero || call.StopWaiting.IsCancellationRequested)
            {
                return new KafkaReply(run.Answer, run);
            }

            run.Dispose();
            await WaitAsync(run.Waiting, left, call.StopWaiting);
        }
    }

    /// <summary>Waits until one of the offsets has records or the timeout expires.</summary>
    private async Task WaitAsync(IReadOnlyList<(PartitionId Partition, Offset From)> offsets, TimeSpan left, CancellationToken stopWaiting)
    {
        using CancellationTokenSource timeout = new(left, context.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopWaiting);
        Task[] waits = [.. offsets.Select(at => context.Services.Fetch.WaitAsync(at.Partition, at.From, either.Token))];
        await Task.WhenAny(waits.Length > 0 ? waits : [Task.Delay(Timeout.InfiniteTimeSpan, context.Time, either.Token)]);
        await either.CancelAsync();
        await Task.WhenAll(waits).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }
}

/// <summary>
/// One pass over all partitions of a Fetch. Holds the record buffers until it is disposed. With <paramref name="areStored"/>, batches keep
/// the producer's compression.
/// </summary>
internal sealed class FetchRun(KafkaContext context, FetchRequest request, bool areStored, ByteBudget? budget) : IDisposable
{
    private readonly List<PooledValues> _lent = [];
    private readonly List<(PartitionId, Offset)> _waiting = [];
    private readonly List<FetchedTopic> _topics = [];
    private MemoryLease? _lease;
    private long _bytes;
    private long _heldBytes;
    private bool _isUrgent;

    public FetchResponse Answer => new(KafkaError.None, _topics, request.IsReadCommitted);

    /// <summary>The partitions that have no committed record at the requested offset yet. A long poll waits for them.</summary>
    public IReadOnlyList<(PartitionId Partition, Offset From)> Waiting => _waiting;

    /// <summary>Whether a partition has no reachable leader or replica.</summary>
    public bool HasUnavailable { get; private set; }

    /// <summary>Whether to respond now: there are enough bytes, a definite error, or nothing to wait for.</summary>
    public bool IsEnough => _isUrgent || _bytes >= request.BytesMin || (_waiting.Count == 0 && !HasUnavailable);

    /// <summary>Reads the partitions in request order. Clients rotate that order, so no partition starves.</summary>
    public async ValueTask ReadAsync(CancellationToken cancellationToken)
    {
        foreach (FetchTopic topic in request.Topics)
        {
            (TopicMetadata? found, KafkaError error) =
                await context.FindAsync(topic.Topic, KafkaError.NotLeader, topic.Partitions.Select(static fetch => fetch.Partition));
            List<FetchedPartition> partitions = new(topic.Partitions.Count);
            foreach (FetchPartition partition in topic.Partitions)
            {
                partitions.Add(found is null ? Reject(partition, error) : await ReadAsync(found, partition, cancellationToken));
            }

            _topics.Add(new FetchedTopic(topic.Topic, partitions));
        }

        _lease?.Resize(_heldBytes);
    }

    /// <summary>Returns the record buffers to their pool.</summary>
    public void Dispose()
    {
        _lent.ForEach(static lent => lent.LetGo());
        _lent.Clear();
        _lease?.Dispose();
    }

    private async ValueTask<FetchedPartition> ReadAsync(TopicMetadata topic, FetchPartition fetch, CancellationToken cancellationToken)
    {
        // A high watermark from the local replica could be lower than one that the consumer has already seen.
        Result<ConfirmedPartition> begun = await context.Services.Fetch.BeginAsync(topic, fetch.Partition, cancellationToken);
        if (begun.Error is { } error)
        {
            _isUrgent |= error.KafkaCode is not null; // An explicit code may not recur in a second pass.
            bool isMissing = error.Code == BrokerErrorCode.NotFound;
            return Reject(fetch, error.KafkaCode ?? (isMissing ? KafkaError.UnknownTopicOrPartition : KafkaError.NotLeader));
        }

        (PartitionId id, ConfirmedPartition confirmed) = (topic.PartitionId(fetch.Partition), begun.Value);
        if (CheckPosition(fetch, confirmed) is { } invalid)
        {
            _isUrgent = true;
            return invalid;
        }

        if (fetch.Offset >= confirmed.HighWatermark.Value)
        {
            _waiting.Add((id, new Offset(fetch.Offset)));
            return Respond(fetch, confirmed);
        }

        if (_lease is null && budget is not null)
        {
            // The first batch is returned whatever its size. Pooled buffers are up to twice as large as their content.
            int batchBytes = topic.Configuration.Kept.MessageBytesMax ?? context.Options.BatchBytesMax;
            _lease = await budget.AcquireAsync(batchBytes, 2L * KafkaLimits.FetchBytesMax, cancellationToken);
        }

        return await ReadRecordsAsync(id, fetch, confirmed, cancellationToken);
    }

    /// <summary>The response for an offset or epoch that does not match the log. Null when the position is valid.</summary>
    private static FetchedPartition? CheckPosition(FetchPartition fetch, ConfirmedPartition confirmed)
    {
        PartitionMetadata chain = confirmed.Chain;
        if (Epochs.Check(chain, fetch.LeaderEpoch) is var error and not KafkaError.None)
        {
            return new FetchedPartition(fetch.Partition, error);
        }

        if (fetch.LastEpoch > Epochs.NumberOf(chain.Last))
        {
            return new FetchedPartition(fetch.Partition, KafkaError.OffsetOutOfRange);
        }

        if (Epochs.FindEnd(chain, fetch.LastEpoch, new Offset(long.MaxValue)) is var (epoch, end)
            && (end.Value < fetch.Offset || epoch < fetch.LastEpoch))
        {
            return Respond(fetch, confirmed) with { Diverging = (epoch, end.Value) };
        }

        bool isInRange = fetch.Offset >= chain.Start.Value && fetch.Offset <= confirmed.LogEnd.Value;
        return isInRange ? null : Respond(fetch, confirmed, KafkaError.OffsetOutOfRange);
    }

    private async ValueTask<FetchedPartition> ReadRecordsAsync(
        PartitionId id, FetchPartition fetch, ConfirmedPartition confirmed, CancellationToken cancellationToken)
    {
        // The first batch of a response may exceed the limits, so that a large batch cannot block a consumer.
        bool isFirst = _bytes == 0;
        int bytesMax = (int)Math.Min(Math.Min(request.BytesMax, KafkaLimits.FetchBytesMax) - _bytes, fetch.BytesMax);
        bytesMax = (int)Math.Min(bytesMax, _lease?.Bytes - _heldBytes ?? bytesMax);
        if (!isFirst && bytesMax <= 0)
        {
            _isUrgent |= _heldBytes >= _lease?.Bytes; // Waiting cannot make this response larger.
            return Respond(fetch, confirmed);
        }

        Offset from = new(fetch.Offset);
        PartitionRead read = await context.Services.Fetch.ReadBatchesAsync(id, from, Math.Max(bytesMax, 1), areStored, cancellationToken);
        if (read.Fate != PartitionReadStatus.Entries)
        {
            return Reject(fetch, read.Fate switch
            {
                PartitionReadStatus.OutOfRange => KafkaError.OffsetOutOfRange,
                PartitionReadStatus.Gone => KafkaError.UnknownTopicOrPartition,
                _ => KafkaError.NotLeader,
            });
        }

        if (read.Lent is { } lent)
        {
            _lent.Add(lent);
        }

        _heldBytes += read.Lent?.Bytes ?? read.Batches.Length;
        ReadOnlyMemory<byte> records = RecordBatches.Within(RecordBatches.Until(read.Batches, confirmed.HighWatermark), bytesMax, isFirst);
        _bytes += records.Length;
        SegmentMetadata segment = confirmed.Chain.At(from) ?? confirmed.Chain.Last;
        RecordBatches.WriteLeaderEpoch(MemoryMarshal.AsMemory(records).Span, Epochs.NumberOf(segment));
        return Respond(fetch, confirmed) with { Records = records };
    }

    private static FetchedPartition Respond(FetchPartition fetch, ConfirmedPartition confirmed, KafkaError error = KafkaError.None) =>
        new(fetch.Partition, error) { HighWatermark = confirmed.HighWatermark.Value, LogStart = confirmed.Chain.Start.Value };

    private FetchedPartition Reject(FetchPartition fetch, KafkaError error)
    {
        HasUnavailable |= error == KafkaError.NotLeader;
        _isUrgent |= error != KafkaError.NotLeader;
        return new FetchedPartition(fetch.Partition, error);
    }
}
