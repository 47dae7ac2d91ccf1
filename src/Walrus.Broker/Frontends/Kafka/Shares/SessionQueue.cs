using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>
/// One topic of a share session. It translates Kafka's offsets to the queue's receipts. Only acknowledgements may run concurrently with
/// other calls.
/// </summary>
internal sealed class SessionQueue(QueueKey key, long member, QueueRouter groups)
{
    private const int QueueBytes = 2_048;
    private const int PartitionBytes = 64;

    private readonly SortedSet<int> _partitions = [];
    private readonly HeldRecords _held = new();
    private uint _turn;

    public QueueKey Key => key;

    public IReadOnlyCollection<int> Partitions => _partitions;

    public bool IsUnused => _partitions.Count == 0 && _held.Count == 0;

    public long Bytes => QueueBytes + (_partitions.Count * PartitionBytes) + (_held.Count * StateBudgets.DeliveryBytes);

    /// <summary>Waits for records without acquiring them. It outlives a request, so that a slower queue gets its turn too.</summary>
    public Task<QueueRpcResponse>? Probe { get; set; }

    public TimeSpan ServedAt { get; private set; }

    public void Add(int partition) => _partitions.Add(partition);

    /// <summary>Returns zero if the session no longer holds the record.</summary>
    public TimeSpan LockedFor(DeliveryReceipt receipt, TimeSpan now) =>
        _held.Find(receipt.Partition.Value, receipt.Offset.Value).Until is var until && until > now ? until - now : TimeSpan.Zero;

    public QueueRpcRequest RequestOf(QueueVerb verb, TimeSpan wait)
    {
        int first = (int)((verb == QueueVerb.Probe ? 0 : _turn++) % _partitions.Count);
        return new(verb, key)
        {
            Member = member,
            IsWhole = true,
            EntriesMax = 1,
            Wait = wait,
            Partitions = [.. _partitions.Skip(first).Concat(_partitions.Take(first)).Select(static number => new PartitionNumber(number))],
        };
    }

    public void Hold(ImmutableArray<QueueDelivery> deliveries, TimeSpan now, TimeSpan lockDuration)
    {
        ServedAt = now;
        _held.Add(deliveries, now, lockDuration);
    }

    /// <summary>Applies acknowledgements, and returns the error of each partition that has one.</summary>
    public async Task<Dictionary<int, KafkaError>> AcknowledgeAsync(
        IEnumerable<SharePartitionRequest> partitions, bool isRenewal, QueueSettings settings, TimeSpan now)
    {
        Dictionary<int, KafkaError> errors = [];
        List<(QueueVerb Verb, DeliveryReceipt Receipt)> all = [];
        foreach (IGrouping<int, SharePartitionRequest> partition in partitions.GroupBy(static one => one.Partition))
        {
            AcknowledgementBatch[] batches = [.. partition.SelectMany(static one => one.Acknowledgements)];
            errors[partition.Key] = !AreValid(batches, isRenewal) ? KafkaError.InvalidRequest
                : TryResolve(partition.Key, batches, settings.IsOn(QueueConfig.AllowsRenewal), now, all) ? KafkaError.None
                : KafkaError.InvalidRecordState;
        }

        TimeSpan lockDuration = settings.Duration(QueueConfig.LockDuration);
        QueueRpcRequest[] requests =
        [
            .. from same in GroupByVerb(all)
               from receipts in same.Value.ToArray().Chunk(QueueLimits.ReceiptsMax)
               select new QueueRpcRequest(same.Key, key) { Receipts = ImmutableArray.Create(receipts), Visibility = lockDuration },
        ];
        foreach ((QueueRpcRequest request, QueueSettlement result) in requests.Zip(await Task.WhenAll(requests.Select(SendAsync))))
        {
            if (result.Status == CursorStatus.Done)
            {
                _held.Settle(request.Receipts, result.Late, request.Verb == QueueVerb.Extend ? now + lockDuration : null);
            }
            else
            {
                foreach (DeliveryReceipt receipt in request.Receipts)
                {
                    errors[receipt.Partition.Value] = ErrorOf(result.Status);
                }
            }

            foreach (DeliveryReceipt late in result.Late)
            {
                errors[late.Partition.Value] = KafkaError.InvalidRecordState;
            }
        }

        return errors;
    }

    /// <summary>Stops fetching from partitions. As in Kafka, their records stay locked, for the member to acknowledge.</summary>
    public void Forget(IEnumerable<int> partitions) => _partitions.ExceptWith(partitions);

    /// <summary>Removes all partitions, and releases their records. If that fails, the locks expire.</summary>
    public Task CloseAsync()
    {
        _partitions.Clear();
        return ReleaseAsync(static _ => true);
    }

    public Task ReleaseAsync(Predicate<int> ofPartition) => Task.WhenAll(_held.Remove(ofPartition).Chunk(QueueLimits.ReceiptsMax)
        .Select(some => SendAsync(new(QueueVerb.Release, key) { Receipts = [.. some], Member = member })));

    public static KafkaError ErrorOf(CursorStatus status) => status switch
    {
        CursorStatus.Done or CursorStatus.Empty => KafkaError.None,
        CursorStatus.TopicGone => KafkaError.UnknownTopicId,
        CursorStatus.Refused => KafkaError.PolicyViolation,
        _ => KafkaError.NotLeader,
    };

    /// <summary>Neighbours usually have the same verb, so this needs far fewer lookups than GroupBy.</summary>
    private static OrderedDictionary<QueueVerb, List<DeliveryReceipt>> GroupByVerb(List<(QueueVerb Verb, DeliveryReceipt Receipt)> all)
    {
        OrderedDictionary<QueueVerb, List<DeliveryReceipt>> byVerb = [];
        for (int next = 0; next < all.Count;)
        {
            QueueVerb verb = all[next].Verb;
            List<DeliveryReceipt> same = byVerb.GetValueOrDefault(verb) ?? (byVerb[verb] = new(all.Count - next));
            for (; next < all.Count && all[next].Verb == verb; next++)
            {
                same.Add(all[next].Receipt);
            }
        }

        return byVerb;
    }

    private static bool AreValid(AcknowledgementBatch[] batches, bool isRenewal)
    {
        long previous = -1;
        foreach ((long first, long last, ReadOnlyMemory<byte> types) in batches)
        {
            if (first <= previous || last < first || (types.Length != 1 && types.Length - 1 != last - first)
                || types.Span.ContainsAnyExceptInRange((byte)0, (byte)(isRenewal ? AcknowledgeType.Renew : AcknowledgeType.Reject)))
            {
                return false;
            }

            previous = last;
        }

        return true;
    }

    /// <summary>Adds the receipts of all offsets, or none if the session does not hold one of them or its lock has expired.</summary>
    private bool TryResolve(
        int partition, AcknowledgementBatch[] batches, bool mayRenew, TimeSpan now, List<(QueueVerb, DeliveryReceipt)> into)
    {
        int before = into.Count;
        foreach ((long first, long last, ReadOnlyMemory<byte> types) in batches)
        {
            _ = into.EnsureCapacity(into.Count + (int)Math.Min(last - first, _held.Count) + 1);
            for (long offset = first; offset <= last; offset++)
            {
                QueueVerb verb = (AcknowledgeType)types.Span[types.Length == 1 ? 0 : (int)(offset - first)] switch
                {
                    AcknowledgeType.Release => QueueVerb.Release,
                    AcknowledgeType.Reject => QueueVerb.Reject,
                    AcknowledgeType.Renew => QueueVerb.Extend,
                    _ => QueueVerb.Acknowledge,
                };
                (DeliveryStamp stamp, TimeSpan until) = _held.Find(partition, offset);
                if ((verb == QueueVerb.Extend && !mayRenew) || until <= now)
                {
                    into.RemoveRange(before, into.Count - before);
                    return false;
                }

                into.Add((verb, new(new PartitionNumber(partition), new Offset(offset), stamp)));
            }
        }

        return true;
    }

    private Task<QueueSettlement> SendAsync(QueueRpcRequest request) => groups.SettleAsync(request, CancellationToken.None).AsTask();
}
