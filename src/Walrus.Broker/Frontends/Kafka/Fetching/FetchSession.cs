using System.Runtime.InteropServices;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Fetching;

/// <summary>
/// The partitions that one connection fetches. They stay registered across requests with a <c>PartitionWatch</c>, which reports the ones
/// that have changed, so a request examines only the <see cref="Active"/> partitions. The server keeps this state even for a client that
/// does not use KIP-227 sessions. Not thread-safe.
/// </summary>
internal sealed class FetchSession(KafkaContext context) : IDisposable
{
    /// <summary>
    /// How long the session keeps a partition's state and pending I/O after the client stops requesting the partition. Clients leave a
    /// partition out of their requests while they still have its records buffered.
    /// </summary>
    private static readonly TimeSpan OmittedMin = TimeSpan.FromSeconds(10);

    private readonly Dictionary<TopicReference, Dictionary<int, SessionPartition>> _topics = [];
    private readonly Dictionary<PartitionId, SessionPartition> _watched = [];
    private readonly List<SessionPartition> _active = [];
    private long _expiredAt = context.Time.GetTimestamp();
    private long _sweptAt = context.Time.GetTimestamp();
    private long _order;
    private long _orderAtSweep;
    private long _bytes;
    private long _reservedBytes;
    private int _count;
    private int _epoch;
    private bool _usesTopicIds;
    private bool _isReadCommitted;
    private bool _isSorted;

    /// <summary>The fetch session ID that was sent to the client, or 0 if the client does not use fetch sessions.</summary>
    public int Id { get; private set; }

    public PartitionWatch Watch { get; } = context.Services.Fetch.Watch();

    /// <summary>The number of partitions that the client currently requests.</summary>
    public int Requested { get; private set; }

    /// <summary>The partitions that have changed, have records or an error, or await I/O. Sorted by <see cref="Refresh"/>.</summary>
    /// <remarks>Callers only read the list. Enumerating it through an interface is too slow for a backlog of many partitions.</remarks>
    public List<SessionPartition> Active => _active;

    /// <summary>Applies a full request, which replaces the requested partitions and the session's ID.</summary>
    public KafkaError Restart(FetchRequest request, int id)
    {
        (Id, _epoch) = (id, 1);
        if ((_usesTopicIds, _isReadCommitted) != (request.UsesTopicIds, request.IsReadCommitted))
        {
            (_usesTopicIds, _isReadCommitted) = (request.UsesTopicIds, request.IsReadCommitted);
            RemoveWhere(static _ => true);
        }

        long before = _order;
        if (Update(request, isFull: true) < Requested)
        {
            foreach (SessionPartition partition in All.Where(partition => partition.Order <= before))
            {
                Omit(partition);
            }
        }

        DeactivateOmitted();
        return KafkaError.None;
    }

    /// <summary>Applies an incremental Fetch request. If an error is returned, the session is unchanged.</summary>
    public KafkaError Continue(FetchRequest request)
    {
        KafkaError error = request.Session != Id ? KafkaError.FetchSessionNotFound
            : request.SessionEpoch != _epoch || request.IsReadCommitted != _isReadCommitted ? KafkaError.InvalidFetchSessionEpoch
            : request.UsesTopicIds != _usesTopicIds ? KafkaError.FetchSessionTopicIdError
            : KafkaError.None;
        if (error == KafkaError.None)
        {
            _epoch = _epoch == int.MaxValue ? 1 : _epoch + 1;
            _ = Update(request, isFull: false);
            foreach ((TopicReference topic, IReadOnlyList<int> numbers) in request.Forgotten)
            {
                foreach (SessionPartition partition in numbers.Select(PartitionsOf(topic).GetValueOrDefault).OfType<SessionPartition>())
                {
                    Omit(partition);
                }
            }

            DeactivateOmitted();
        }

        return error;
    }

    /// <summary>A topic's partitions by number, including those that the client no longer requests.</summary>
    public IReadOnlyDictionary<int, SessionPartition> PartitionsOf(TopicReference topic) => _topics.GetValueOrDefault(topic) ?? [];

    /// <summary>
    /// Wraps an operation so that its completion wakes the waiting Fetch request. If the operation is cancelled, the task returns
    /// <paramref name="whenCancelled"/>.
    /// </summary>
    public Task<T> WakingAsync<T>(ValueTask<T> operation, T whenCancelled)
    {
        Task<T> task = CatchAsync();
        if (!task.IsCompleted)
        {
            _ = WakeAsync();
        }

        return task;

        async Task<T> CatchAsync()
        {
            try
            {
                return await operation;
            }
            catch (OperationCanceledException)
            {
                return whenCancelled;
            }
        }

        async Task WakeAsync()
        {
            await task.Quietly();
            Watch.Wake();
        }
    }

    /// <summary>
    /// Adds the partitions that have changed to <see cref="Active"/>. If this node's metadata may be stale, adds all partitions and
    /// requires their leaders to confirm the high watermarks again.
    /// </summary>
    /// <returns>False if no partition has changed since the last call.</returns>
    public bool Refresh()
    {
        bool hasChanged = false;
        foreach (PartitionId id in Watch.TakeChanged())
        {
            hasChanged = true;
            Activate(_watched.GetValueOrDefault(id));
        }

        // A node with a disk fault is about to miss its own failover, even if its lease is still valid.
        bool hasDiskFault = context.View.Health.HasDiskFault(context.View.Own.Node);
        TimeSpan interval = hasDiskFault ? context.View.Timeouts.Failure : MetadataLease.Duration;
        if ((!context.Services.Fetch.Lease.Check() || hasDiskFault) && context.Time.GetElapsedTime(_expiredAt) >= interval)
        {
            (_expiredAt, hasChanged) = (context.Time.GetTimestamp(), true);
            foreach (SessionPartition partition in All)
            {
                partition.RequireConfirmation();
                Activate(partition);
            }
        }

        if (!_isSorted)
        {
            _active.Sort(static (left, right) => left.Order.CompareTo(right.Order));
            _isSorted = true;
        }

        return hasChanged;
    }

    /// <summary>Registers a partition with the watch under its current topic ID. A null <paramref name="id"/> unregisters it.</summary>
    public void Bind(SessionPartition partition, PartitionId? id)
    {
        if (partition.Id is { } old && _watched.Remove(old))
        {
            Watch.Remove(old);
        }

        partition.Rebind(id);
        if (id is { } added)
        {
            _watched[added] = partition;
            Watch.Add(added);
        }
    }

    /// <summary>
    /// Moves a partition that has returned records to the end of the serving order, so that no partition starves when responses reach their
    /// size limit.
    /// </summary>
    public void MoveToBack(SessionPartition partition)
    {
        partition.MoveTo(++_order);
        _isSorted = false;
    }

    /// <summary>Deactivates the idle partitions after a response, and regularly removes omitted ones.</summary>
    public void EndRequest()
    {
        _ = _active.RemoveAll(static partition => partition.EndRequest());
        if (context.Time.GetElapsedTime(_sweptAt) >= OmittedMin)
        {
            long before = _orderAtSweep;
            (_sweptAt, _orderAtSweep) = (context.Time.GetTimestamp(), _order);
            if (_count > Requested)
            {
                RemoveWhere(partition => !partition.IsRequested && partition.Order <= before);
            }
        }
    }

    /// <summary>
    /// Counts this session's memory against the node-wide limit. Returns false if it does not fit; the session must then be closed.
    /// </summary>
    public bool TryReserve()
    {
        bool fits = context.Data.Budgets.FetchSessions.TryResize(_reservedBytes, _bytes);
        _reservedBytes = fits ? _bytes : _reservedBytes;
        return fits;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        RemoveWhere(static _ => true);
        _ = TryReserve();
        Watch.Dispose();
    }

    private IEnumerable<SessionPartition> All => _topics.Values.SelectMany(static topic => topic.Values);

    /// <summary>Adds or changes the partitions that a request names. Returns their number.</summary>
    private int Update(FetchRequest request, bool isFull)
    {
        long before = _order;
        int named = 0;
        foreach (FetchTopic topic in request.Topics.Where(static topic => topic.Partitions.Count > 0))
        {
            Dictionary<int, SessionPartition> known = CollectionsMarshal.GetValueRefOrAddDefault(_topics, topic.Topic, out _) ??= [];
            for (int index = 0; index < topic.Partitions.Count; index++)
            {
                FetchPartition fetch = topic.Partitions[index];
                ref SessionPartition? slot = ref CollectionsMarshal.GetValueRefOrAddDefault(known, fetch.Partition, out bool exists);
                SessionPartition partition = slot ??= new SessionPartition(topic.Topic);
                _count += exists ? 0 : 1;
                _bytes += exists ? 0 : FetchSessionBudget.PartitionBytes(topic.Topic.Name);
                named += partition.Order <= before ? 1 : 0;
                Requested += partition.IsRequested ? 0 : 1;
                if (isFull || !partition.IsRequested)
                {
                    MoveToBack(partition);
                }

                if (partition.Update(fetch))
                {
                    Activate(partition);
                }
            }
        }

        if (context.Services.Fetch.HasInjectedErrors)
        {
            All.ToList().ForEach(Activate);
        }

        return named;
    }

    private void DeactivateOmitted() => _active.RemoveAll(static partition => partition.DeactivateIfOmitted());

    private void Activate(SessionPartition? partition)
    {
        if (partition?.TryActivate() == true)
        {
            _isSorted = false;
            _active.Add(partition);
        }
    }

    private void Omit(SessionPartition partition)
    {
        Requested -= partition.IsRequested ? 1 : 0;
        partition.Omit();
    }

    private void RemoveWhere(Func<SessionPartition, bool> isRemoved)
    {
        foreach (SessionPartition partition in All.Where(isRemoved).ToArray())
        {
            Omit(partition);
            Bind(partition, null);
            _count--;
            _bytes -= FetchSessionBudget.PartitionBytes(partition.Topic.Name);
            Dictionary<int, SessionPartition> topic = _topics[partition.Topic];
            if (topic.Remove(partition.Request.Partition) && topic.Count == 0)
            {
                _ = _topics.Remove(partition.Topic);
            }
        }

        // Unused capacity does not count against the node's limit.
        _topics.Values.ToList().ForEach(static topic => topic.TrimExcess());
        _topics.TrimExcess();
        _watched.TrimExcess();
        _active.TrimExcess();
    }
}
