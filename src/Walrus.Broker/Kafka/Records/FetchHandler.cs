using System.Runtime.InteropServices;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Kafka.Records;

/// <summary>Fetch: stored batches of many partitions, from this node's copies or others', at once or when there is enough.</summary>
internal sealed class FetchHandler(KafkaContext context) : IKafkaHandler
{
    /// <summary>The first version whose clients know zstd.</summary>
    private const short ZstdFrom = 10;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.Fetch];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        FetchRequest request = (FetchRequest)call.Fields;
        if (request.Session != 0 && request.SessionEpoch > 0)
        {
            return new KafkaReply(new FetchAnswer(KafkaError.FetchSessionNotFound, [], request.IsReadCommitted)); // Every answer says that there is no session.
        }

        long began = context.Time.GetTimestamp();
        while (true)
        {
            FetchRun run = new(context, request, areStored: call.Header.Version >= ZstdFrom);
            await run.ReadAsync(call.Left);
            TimeSpan left = request.WaitMax - context.Time.GetElapsedTime(began);
            if (run.IsEnough || left <= TimeSpan.Zero || call.Hurry.IsCancellationRequested)
            {
                return new KafkaReply(run.Answer, run);
            }

            run.Dispose();
            await WaitAsync(run.Waiting, left, call.Hurry);
        }
    }

    /// <summary>Until one of the places has something, or the time is over.</summary>
    private async Task WaitAsync(IReadOnlyList<(PartitionId Partition, Offset From)> places, TimeSpan left, CancellationToken hurry)
    {
        using CancellationTokenSource patience = new(left, context.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, hurry);
        Task[] waits = [.. places.Select(place => context.Data.Reader.WaitAsync(place.Partition, place.From, either.Token).AsTask())];
        if (waits.Length > 0)
        {
            await Task.WhenAny(waits);
        }

        await either.CancelAsync();
        await Task.WhenAll(waits).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }
}

/// <summary>One look at all partitions of a Fetch. Holds what it has read until it is disposed.</summary>
/// <param name="context">Where it reads.</param>
/// <param name="request">What is wanted.</param>
/// <param name="areStored">The client knows all codecs: batches stay compressed as their producers did it.</param>
internal sealed class FetchRun(KafkaContext context, FetchRequest request, bool areStored) : IDisposable
{
    private readonly List<PooledValues> _lent = [];
    private readonly List<(PartitionId, Offset)> _waiting = [];
    private readonly List<FetchedTopic> _topics = [];
    private long _bytes;
    private bool _isUrgent;

    /// <summary>What was found.</summary>
    public FetchAnswer Answer => new(KafkaError.None, _topics, request.IsReadCommitted);

    /// <summary>Places where nothing is yet.</summary>
    public IReadOnlyList<(PartitionId Partition, Offset From)> Waiting => _waiting;

    /// <summary>Whether it is worth an answer now: enough bytes, an error, or nothing to wait for.</summary>
    public bool IsEnough => _isUrgent || _bytes >= request.BytesMin || _waiting.Count == 0;

    /// <summary>Reads the partitions in the order of the request: clients change it each time, so that none starves.</summary>
    public async ValueTask ReadAsync(CancellationToken cancellationToken)
    {
        foreach (FetchTopic topic in request.Topics)
        {
            (TopicMetadata? found, KafkaError error) = await context.FindAsync(topic.Topic);
            List<FetchedPartition> partitions = new(topic.Partitions.Count);
            foreach (FetchPartition partition in topic.Partitions)
            {
                partitions.Add(found is null ? Refuse(partition, error) : await ReadAsync(found, partition, cancellationToken));
            }

            _topics.Add(new FetchedTopic(topic.Topic, partitions));
        }
    }

    /// <summary>What was read may be used for something else.</summary>
    public void Dispose()
    {
        _lent.ForEach(static lent => lent.LetGo());
        _lent.Clear();
    }

    private async ValueTask<FetchedPartition> ReadAsync(TopicMetadata topic, FetchPartition asked, CancellationToken cancellationToken)
    {
        if (context.Options.Scripted?.Take(ClientRequest.Fetch, topic.Name.Value) is { } scripted)
        {
            return Refuse(asked, scripted);
        }

        if (topic.Find(new PartitionNumber(asked.Partition)) is not { } known)
        {
            return Refuse(asked, KafkaError.UnknownTopicOrPartition);
        }

        PartitionId id = topic.PartitionId(asked.Partition);
        if (await context.CatchUpAsync(id, known, Math.Max(asked.LeaderEpoch, asked.LastEpoch), cancellationToken) is not { } chain)
        {
            return Refuse(asked, KafkaError.LeaderNotAvailable);
        }

        if (Epochs.Check(chain, asked.LeaderEpoch) is var stale and not KafkaError.None)
        {
            return Refuse(asked, stale);
        }

        if (asked.LastEpoch > Epochs.NumberOf(chain.Last))
        {
            return Refuse(asked, KafkaError.OffsetOutOfRange); // It has read what never was here.
        }

        Offset from = new(Math.Max(asked.Offset, 0));
        if (asked.LastEpoch >= 0 && Epochs.FindEnd(chain, asked.LastEpoch, new Offset(long.MaxValue)) is { } end && (end.End < from || end.Epoch < asked.LastEpoch))
        {
            _isUrgent = true;
            return new FetchedPartition(asked.Partition, KafkaError.None) { HighWatermark = chain.Last.Base.Value, LogStart = chain.Start.Value, Diverging = (end.Epoch, end.End.Value) };
        }

        // The first partition with something gives a batch whatever its size: else a consumer would stand before a large one for ever.
        int room = (int)Math.Min(Math.Min(request.BytesMax, KafkaLimits.FetchBytesMax) - _bytes, asked.BytesMax);
        bool mayRead = _bytes == 0 || room > 0;
        PartitionRead read = asked.Offset < 0
            ? new PartitionRead(ReadFate.OutOfRange, [], chain.Start)
            : mayRead ? await context.Data.Reader.ReadBatchesAsync(id, from, Math.Max(room, 1), areStored, cancellationToken) : new PartitionRead(ReadFate.AtEnd, [], chain.Start);
        switch (read.Fate)
        {
            case ReadFate.Entries:
                return await TakeAsync(id, chain, asked, read with { Batches = RecordBatches.Within(read.Batches, room, hasFirst: _bytes == 0) }, cancellationToken);
            case ReadFate.AtEnd:
                return await FindNothingAsync(id, asked, cancellationToken);
            case ReadFate.OutOfRange:
                return Refuse(asked, KafkaError.OffsetOutOfRange, chain, (await context.FindEndAsync(id, cancellationToken))?.End ?? chain.Last.Base);
            case ReadFate.Gone:
                return Refuse(asked, KafkaError.UnknownTopicOrPartition);
            default:
                return Refuse(asked, KafkaError.LeaderNotAvailable);
        }
    }

    /// <summary>"Out of range" makes a consumer give up its position, so it is said on the leader's word only.</summary>
    private async ValueTask<FetchedPartition> FindNothingAsync(PartitionId id, FetchPartition asked, CancellationToken cancellationToken)
    {
        if (await context.FindEndAsync(id, cancellationToken) is not var (chain, end))
        {
            return Refuse(asked, KafkaError.LeaderNotAvailable);
        }

        if (asked.Offset > end.Value)
        {
            return Refuse(asked, KafkaError.OffsetOutOfRange, chain, end);
        }

        _waiting.Add((id, new Offset(asked.Offset)));
        return new FetchedPartition(asked.Partition, KafkaError.None) { HighWatermark = end.Value, LogStart = chain.Start.Value };
    }

    private async ValueTask<FetchedPartition> TakeAsync(PartitionId id, PartitionMetadata before, FetchPartition asked, PartitionRead read, CancellationToken cancellationToken)
    {
        if (read.Lent is { } lent)
        {
            _lent.Add(lent);
        }

        _bytes += read.Batches.Length;
        Offset from = new(asked.Offset);

        // The read may have waited for a segment that was not there before. With an older epoch the consumer would later take its entries for truncated, and go
        // back.
        PartitionMetadata chain = context.View.State.FindPartition(id) ?? before;
        RecordBatches.WriteLeaderEpoch(MemoryMarshal.AsMemory(read.Batches).Span, Epochs.NumberOf(chain.At(from) ?? chain.Last));
        return new FetchedPartition(asked.Partition, KafkaError.None)
        {
            HighWatermark = ((await context.FindEndAsync(id, cancellationToken))?.End ?? Offset.Max(chain.Last.Base, LeastEnd(from, read.Batches))).Value,
            LogStart = read.Start.Value,
            Records = read.Batches,
        };
    }

    /// <summary>
    /// How far a partition goes at least that has an entry at <paramref name="from"/>. The batches are empty when the answer had no room for them.
    /// </summary>
    private static Offset LeastEnd(Offset from, ReadOnlyMemory<byte> batches) =>
        !batches.IsEmpty && RecordBatches.TryMeasure(batches.Span, out (Offset First, Offset Next) range, out _) ? range.Next : from.Next;

    private FetchedPartition Refuse(FetchPartition asked, KafkaError error, PartitionMetadata? chain = null, Offset end = default)
    {
        _isUrgent = true;
        return new FetchedPartition(asked.Partition, error) { HighWatermark = chain is null ? -1 : end.Value, LogStart = chain?.Start.Value ?? -1 };
    }
}
