using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Fetching;

/// <summary>
/// Runs one Fetch request: examines the session's active partitions at each wake-up, until a response is due. Holds the response's record
/// buffers until it is disposed.
/// </summary>
internal sealed class FetchRun(KafkaContext context, FetchSession session, KafkaCall call) : IDisposable
{
    /// <summary>
    /// The longest wait before an empty response that reports an unavailable partition. The response is not sent at once, because the Java
    /// consumer retries without a backoff.
    /// </summary>
    private static readonly TimeSpan UnavailableWaitMax = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// A long poll wakes up this often to check that this node's metadata is still recent enough (<see cref="MetadataLease"/>).
    /// </summary>
    private static readonly TimeSpan WaitSliceMax = TimeSpan.FromSeconds(1);

    private readonly FetchRequest _request = (FetchRequest)call.Fields;
    private readonly FetchReads _reads = new(context, session, call);
    private readonly long _began = context.Time.GetTimestamp();
    private Task<bool>? _catchUp;
    private long? _readyAt;
    private bool _isDue;

    /// <summary>Returns the response's topics.</summary>
    /// <exception cref="OperationCanceledException">The client has disconnected.</exception>
    public async ValueTask<IReadOnlyList<FetchedTopic>> RunAsync()
    {
        Func<PartitionId, Task<ConfirmedPartition?>> confirm = ConfirmAsync;
        ClusterMetadata? seen = null;
        while (true)
        {
            call.Left.ThrowIfCancellationRequested();

            // Each finished read of a backlog wakes this loop. Validating every partition again would take quadratic time.
            ClusterMetadata state = context.View.State;
            bool isUnchanged = !session.Refresh() && ReferenceEquals(seen, state) && _reads.Grace > TimeSpan.Zero;
            bool fencesStale = Epochs.FencesStale(context.View.Health, call.Needs(Workarounds.EpochEnd));
            seen = state;
            foreach (SessionPartition partition in session.Active)
            {
                if (partition.Rejection is null && !(isUnchanged && partition.IsValidated) && Resolve(partition) is { } id)
                {
                    partition.Validate(id, session.Watch, confirm, fencesStale);
                    RedirectIfPreferred(partition, id);
                }
            }

            await _reads.AdvanceAsync();
            if (NextWait() is not { } wait)
            {
                return Respond();
            }

            if (wait > TimeSpan.Zero)
            {
                CancellationToken stop = call.StopWaiting.IsCancellationRequested ? call.Left : call.StopWaiting;
                TimeSpan slice = wait < WaitSliceMax ? wait : WaitSliceMax;
                await session.Watch.WaitAsync(slice, stop);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _reads.Dispose();

    /// <summary>How long to wait before examining the partitions again. Null if the response must be sent now.</summary>
    private TimeSpan? NextWait()
    {
        bool hasError = false;
        bool hasUnavailable = false;
        bool hasUnconfirmed = false;
        foreach (SessionPartition partition in session.Active)
        {
            if (partition.HasFailed)
            {
                hasUnavailable = true;
            }
            else if (partition.Rejection is not null)
            {
                hasError = true;
            }
            else if (partition.Tail is null)
            {
                hasUnconfirmed = true;
            }
        }

        TimeSpan waitMax = hasUnavailable && _request.WaitMax > UnavailableWaitMax ? UnavailableWaitMax : _request.WaitMax;
        TimeSpan left = waitMax - context.Time.GetElapsedTime(_began);
        bool isReady = hasError || _reads.IsEnough || session.Requested == 0;
        bool isOutOfTime = left <= TimeSpan.Zero || call.StopWaiting.IsCancellationRequested;
        if (isReady || isOutOfTime)
        {
            _isDue = true;
        }

        return _isDue ? NextWaitWhenDue(hasError, hasUnconfirmed) : NextWaitForRecords(left);
    }

    private TimeSpan NextWaitForRecords(TimeSpan left)
    {
        if (_reads.ReleaseWhileWaiting())
        {
            return TimeSpan.Zero;
        }

        // Wake up when the current reads start to count as slow, because reads of further partitions can then start.
        return _reads.Grace > TimeSpan.Zero && _reads.Grace < left ? _reads.Grace : left;
    }

    /// <summary>How long a response that is due still waits for the operations in flight. Null if it must be sent now.</summary>
    private TimeSpan? NextWaitWhenDue(bool hasError, bool hasUnconfirmed)
    {
        if (_reads.StopCounting())
        {
            return TimeSpan.Zero;
        }

        if (!hasError && _reads.FoundBytes == 0)
        {
            // There are no records or errors to return yet, so keep waiting for the operations in flight. The wait is bounded, because
            // every topic lookup, leader query and read has its own timeout.
            if (_reads.Grace > TimeSpan.Zero)
            {
                return _reads.Grace;
            }

            return hasUnconfirmed || _reads.HasFirstAttempt ? WaitSliceMax : null;
        }

        if (_catchUp is { IsCompleted: false } && context.View.State.Nodes.Count == 1)
        {
            // A topic lookup is pending. On a single node it cannot hang on a peer, so wait for it and return the exact error.
            return WaitSliceMax;
        }

        // A partition that is still unconfirmed gets an error. A leader that is merely busy therefore gets the whole failure timeout.
        _readyAt ??= context.Time.GetTimestamp();
        TimeSpan timeoutLeft = context.View.Timeouts.Failure - context.Time.GetElapsedTime(_readyAt.Value);
        TimeSpan grace = _reads.Grace;
        if (timeoutLeft < grace || (hasUnconfirmed && session.Active.Any(ExpectsConfirmation)))
        {
            grace = timeoutLeft;
        }

        return grace > TimeSpan.Zero ? grace : null;
    }

    /// <summary>True if the partition waits for a topic lookup or for a reachable leader.</summary>
    private bool ExpectsConfirmation(SessionPartition partition) => partition is { Rejection: null, Tail: null, HasFailed: false }
        && (partition.Id is not { } id || context.View.State.FindPartition(id) is not { Last: var last }
            || context.View.IsLive(last.Leader.Node));

    /// <summary>Redirects only a validated position, so that a consumer never moves between nodes to get the same error.</summary>
    private void RedirectIfPreferred(SessionPartition partition, PartitionId id)
    {
        IClusterView view = context.View;
        if (_request.Rack is { } rack
            && partition is { Rejection: null, Tail.Metadata.Last: var open }
            && ReadReplicaSelector.Select(view.State, view.Own.Node, open, rack, view.IsHealthy) is { Value: <= int.MaxValue } replica
            && call.FetchSession?.Redirects.TryAdd(id, replica, partition.Request.LeaderEpoch, context.Time) == true)
        {
            partition.Redirect(replica);
        }
    }

    /// <summary>Returns the partition's ID. Returns null if it is rejected, or while this node catches up with the metadata.</summary>
    private PartitionId? Resolve(SessionPartition partition)
    {
        Task<bool>? finished = partition.Lookup is { IsCompleted: true } ? partition.Lookup : null;
        TopicMetadata? topic = context.FindLocally(partition.Topic);
        int number = partition.Request.Partition;
        PartitionId? id = number >= 0 && number < topic?.Partitions.Length ? topic.PartitionId(number) : null;
        if (id != partition.Id)
        {
            session.Bind(partition, id);
        }

        if (topic is not null && context.Services.Fetch.TakeInjectedError(topic) is { } injected)
        {
            partition.RejectImmediately(injected.KafkaCode ?? KafkaError.NotLeader);
            return null;
        }

        bool isInvalid = id is null && (number < 0 || (partition.Topic.Name is { } name && !TopicName.TryParse(name, out _)));
        if (id is not null || isInvalid || finished is not null)
        {
            partition.EndLookup();
        }
        else if (partition.Lookup is null)
        {
            _catchUp ??= session.WakingAsync(context.Topics.TryCatchUpAsync(), false);
            partition.BeginLookup(_catchUp);
        }

        if (id is null && partition.Lookup is null)
        {
            bool hasLookupFailed = !isInvalid && finished is { IsCompleted: true } && !finished.GetAwaiter().GetResult();
            bool isUnknownId = topic is null && partition.Topic.Name is null;
            KafkaError unknown = isUnknownId ? KafkaError.UnknownTopicId : KafkaError.UnknownTopicOrPartition;
            partition.Reject(hasLookupFailed ? KafkaError.NotLeader : unknown);
        }

        return partition.Lookup is { IsCompleted: true } ? Resolve(partition) : id;
    }

    private Task<ConfirmedPartition?> ConfirmAsync(PartitionId id)
    {
        context.Data.KafkaPartitions.Add(id);
        return session.WakingAsync(context.Services.Fetch.ConfirmAsync(id, call.Left), null);
    }

    private List<FetchedTopic> Respond()
    {
        List<SessionPartition> changed = [];
        foreach (SessionPartition partition in session.Active)
        {
            if (partition.Respond(ResponseOf(partition)))
            {
                changed.Add(partition);
            }
        }

        foreach (SessionPartition partition in changed.Where(static partition => !partition.Response!.Records.IsEmpty))
        {
            session.MoveToBack(partition);
        }

        List<FetchedTopic> topics = _request.IsIncremental ? GroupByTopic(changed) : [.. _request.Topics.Select(InRequestOrder)];
        _reads.EndRequest();
        session.EndRequest();
        return topics;
    }

    private FetchedPartition ResponseOf(SessionPartition partition)
    {
        if (partition is { Rejection: null, Tail: null } or { Rejection: null, HasFailed: true })
        {
            partition.Reject(KafkaError.NotLeader);
        }

        (ReadOnlyMemory<byte> records, (long, long)[]? aborted) = _reads.TakeRecords(partition);
        if (partition.Rejection is { } rejection)
        {
            return rejection with { LastStable = rejection.HighWatermark };
        }

        // Only the leader always knows the last stable offset. On other nodes the reported value can be too high, which is harmless: it
        // does not determine which records are returned.
        PartitionTail tail = partition.Tail!.Value;
        Offset? stable = context.Services.Fetch.FindLocalStableEnd(partition.Id!.Value, tail.Metadata) ?? partition.ConfirmedStableEnd;
        return new FetchedPartition(partition.Request.Partition, KafkaError.None)
        {
            HighWatermark = tail.HighWatermark.Value,
            LastStable = Offset.Max(tail.Metadata.Start, Offset.Min(partition.ReadableEnd, stable ?? tail.HighWatermark)).Value,
            LogStart = tail.Metadata.Start.Value,
            Records = records,
            Aborted = aborted,
        };
    }

    /// <summary>
    /// Builds one topic of a full (non-incremental) response, with every requested partition in request order. If the request lists a
    /// partition twice, only the first occurrence gets the records.
    /// </summary>
    private FetchedTopic InRequestOrder(FetchTopic topic)
    {
        FetchedPartition[] partitions = new FetchedPartition[topic.Partitions.Count];
        IReadOnlyDictionary<int, SessionPartition> known = session.PartitionsOf(topic.Topic);
        for (int index = 0; index < partitions.Length; index++)
        {
            SessionPartition partition = known[topic.Partitions[index].Partition];
            partitions[index] = partition.Response!;
            partition.DropRecords();
        }

        return new FetchedTopic(topic.Topic, partitions);
    }

    private static List<FetchedTopic> GroupByTopic(List<SessionPartition> partitions) =>
    [
        .. partitions.GroupBy(static partition => partition.Topic, static partition => partition.Response!)
            .Select(static topic => new FetchedTopic(topic.Key, [.. topic])),
    ];
}
