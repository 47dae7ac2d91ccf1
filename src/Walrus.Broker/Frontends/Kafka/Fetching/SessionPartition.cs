using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Fetching;

/// <summary>
/// One partition of a <see cref="FetchSession"/>. Before it is first served, its leader is queried for the high watermark ("confirmation"),
/// so that the consumer never sees a lower value than it saw on another node. Later responses use the locally tracked high watermark. A
/// fetch offset is rejected only after the leader has confirmed the log end offset. Not thread-safe.
/// </summary>
/// <remarks>Only this class changes the partition's fetch state. The session and its requests decide when each step runs.</remarks>
internal sealed class SessionPartition(TopicReference topic)
{
    private Task<ConfirmedPartition?>? _confirming;
    private FetchPartition _confirmingFor;
    private (SegmentNumber Segment, Offset End) _logEnd;
    private (Offset HighWatermark, Offset? StableEnd) _confirmedEnds;
    private int _leaderFailures;
    private bool _isConfirmed;

    /// <summary>True if the consumer may have read from another node since the pending high watermark confirmation started.</summary>
    private bool _isConfirmingTooOld;

    /// <summary>
    /// The offset at which a read stopped because of an open transaction, and the high watermark at that time. The value applies until the
    /// high watermark advances.
    /// </summary>
    private (Offset Offset, Offset HighWatermark)? _undecided;

    public TopicReference Topic => topic;

    /// <summary>The partition's entry in the Fetch request, with the fetch offset and the byte limit.</summary>
    public FetchPartition Request { get; private set; }

    /// <summary>The partition's internal ID. Null while the partition is missing from this node's metadata.</summary>
    public PartitionId? Id { get; private set; }

    /// <summary>The partition's rank in the session. Partitions with a lower value are served first.</summary>
    public long Order { get; private set; }

    /// <summary>False while the client omits the partition.</summary>
    public bool IsRequested { get; private set; }

    /// <summary>True while the partition is in <see cref="FetchSession.Active"/>.</summary>
    public bool IsActive { get; private set; }

    /// <summary>True from a failed or overdue lookup, confirmation or read until one succeeds. Responses do not wait for retries.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>
    /// A pending metadata refresh, started because the partition is unknown on this node. Its result is false if the refresh failed.
    /// </summary>
    public Task<bool>? Lookup { get; private set; }

    /// <summary>The partition's segments and high watermark. Null until the fetch offset has been validated.</summary>
    public PartitionTail? Tail { get; private set; }

    /// <summary>True if the fetch offset is valid and no lookup or confirmation is in flight.</summary>
    public bool IsValidated => Tail is not null && _confirming is null && Lookup is null;

    /// <summary>The partition's response if the current request gets an error, a diverging epoch or a redirect for it.</summary>
    public FetchedPartition? Rejection { get; private set; }

    /// <summary>The partition's read that is in flight, or a finished read whose records the current request holds.</summary>
    public PendingRead? Read { get; private set; }

    /// <summary>
    /// The size of the records that the current request has found in this partition, and the offset after the last of them.
    /// </summary>
    public (long Bytes, Offset Next) Found { get; private set; }

    /// <summary>
    /// The end (exclusive) of the records that this consumer may read: the high watermark, or the start of an open transaction for a
    /// read_committed consumer. <see cref="Tail"/> must be set.
    /// </summary>
    public Offset ReadableEnd => _undecided is var (offset, seen) && seen == Tail!.Value.HighWatermark ? offset : Tail!.Value.HighWatermark;

    /// <summary>The last stable offset that the leader has confirmed, unless the high watermark has advanced since.</summary>
    public Offset? ConfirmedStableEnd => _confirmedEnds.HighWatermark == Tail?.HighWatermark ? _confirmedEnds.StableEnd : null;

    /// <summary>This partition's part of the last response. Its records are removed when the request ends.</summary>
    public FetchedPartition? Response { get; private set; }

    /// <summary>Applies a request's fields. Returns true if the partition must be examined.</summary>
    public bool Update(FetchPartition fetch)
    {
        bool isChanged = !IsRequested || fetch != Request;

        // A consumer that left the partition out or has a new leader epoch may have read from another node since its last request here.
        bool mayHaveMoved = !IsRequested || fetch.LeaderEpoch != Request.LeaderEpoch;
        if (mayHaveMoved)
        {
            _isConfirmed = false;
            _isConfirmingTooOld = true;
        }

        if (mayHaveMoved || fetch.Offset > _undecided?.Offset.Value)
        {
            _undecided = null;
        }

        if (!IsRequested)
        {
            Response = null;
        }

        Request = fetch;
        IsRequested = true;
        return isChanged;
    }

    public void Omit() => IsRequested = false;

    public void MoveTo(long order) => Order = order;

    /// <summary>Returns false if the partition is already active, or the client omits it.</summary>
    public bool TryActivate()
    {
        if (IsActive || !IsRequested)
        {
            return false;
        }

        IsActive = true;
        return true;
    }

    /// <summary>Deactivates an active partition if the client omits it. Returns true in that case.</summary>
    public bool DeactivateIfOmitted()
    {
        IsActive = IsRequested;
        return !IsActive;
    }

    public void BeginLookup(Task<bool> lookup) => Lookup = lookup;

    public void EndLookup() => Lookup = null;

    /// <summary>Sets the partition's ID and clears all state, which may belong to a deleted topic with the same name.</summary>
    public void Rebind(PartitionId? id)
    {
        Rewind();
        Id = id;
        Tail = null;
        _confirming = null;
        _isConfirmed = false;
        _logEnd = default;
        _confirmedEnds = default;
        _undecided = null;
    }

    /// <summary>Suspends the partition until its leader has confirmed the high watermark again.</summary>
    public void RequireConfirmation()
    {
        _isConfirmed = false;
        if (_confirming is { IsCompleted: true })
        {
            _confirming = null;
        }
    }

    public void Reject(KafkaError error)
    {
        Rejection = new FetchedPartition(Request.Partition, error);
        HasFailed = error == KafkaError.NotLeader;
    }

    /// <summary>Rejects the partition without the delay that applies to unavailable partitions.</summary>
    public void RejectImmediately(KafkaError error)
    {
        Reject(error);
        HasFailed = false;
    }

    /// <summary>Sends the consumer to another node. <see cref="Tail"/> must be set.</summary>
    public void Redirect(NodeId replica)
    {
        Rewind();
        HasFailed = false;
        _isConfirmed = false;
        _isConfirmingTooOld = true;
        Rejection = new FetchedPartition(Request.Partition, KafkaError.None)
        {
            HighWatermark = Tail!.Value.HighWatermark.Value,
            LogStart = Tail.Value.Metadata.Start.Value,
            PreferredReadReplica = (int)replica.Value,
        };
    }

    /// <summary>
    /// Validates the fetch position, and sets <see cref="Tail"/> or <see cref="Rejection"/>. Sets neither while it must wait for the
    /// leader's confirmation. For <paramref name="fencesStale"/>, see <see cref="Epochs.FencesStale"/>.
    /// </summary>
    public void Validate(PartitionId id, PartitionWatch watch, Func<PartitionId, Task<ConfirmedPartition?>> confirm, bool fencesStale)
    {
        Tail = null;
        while (TakeConfirmation(fencesStale))
        {
            if (watch.Find(id) is not { } tail)
            {
                Reject(KafkaError.NotLeader); // The topic was deleted just now.
                return;
            }

            Offset logEnd = Offset.Max(tail.HighWatermark, _logEnd.Segment == tail.Metadata.Last.Number ? _logEnd.End : Offset.Zero);
            bool isServable = _isConfirmed
                && Check(Request, new ConfirmedPartition(tail.Metadata, tail.HighWatermark, logEnd), fencesStale) is null;
            if (_confirming is not null || (isServable && tail.LeaderFailures == _leaderFailures))
            {
                Tail = isServable ? tail : null;
                return;
            }

            _confirming = confirm(id);
            _confirmingFor = Request;
            _leaderFailures = tail.LeaderFailures;
            _isConfirmingTooOld = false;
        }
    }

    /// <summary>Returns the offset at which to start the partition's next read, or null if no read should start now.</summary>
    public Offset? NextOffset(long earlierBytes)
    {
        if (this is not { Rejection: null, Read: null, Tail: not null }
            || (Found.Bytes >= Request.BytesMax && earlierBytes + Found.Bytes > 0))
        {
            return null;
        }

        Offset from = Found.Bytes > 0 ? Found.Next : new Offset(Request.Offset);
        if (from >= ReadableEnd)
        {
            HasFailed = false;
            return null;
        }

        return from;
    }

    public void BeginRead(PendingRead read) => Read = read;

    /// <summary>
    /// Takes over a read that an earlier request started, or drops it if this request cannot use it. The partition's last segment must be
    /// unchanged, because a failover can truncate the log.
    /// </summary>
    public void ResumeRead(IClusterView view)
    {
        if (Read is not { IsParked: true } parked)
        {
            return;
        }

        if (!parked.TryResume()
            || parked.From.Value != Request.Offset
            || view.State.FindPartition(Id!.Value)?.Last.Number != parked.Metadata.Last.Number)
        {
            DropRead();
        }
    }

    /// <summary>Applies a read that has just finished. If <paramref name="isCounting"/>, keeps only the size of its records.</summary>
    public void CollectRead(bool isCounting)
    {
        if (Read is not { } read || !read.TryFinish())
        {
            return;
        }

        PartitionRead result = read.Result!.Value;
        _undecided = result.Undecided is { } undecided ? (undecided, read.HighWatermark) : null;
        HasFailed = false;
        if (result.Status == PartitionReadStatus.Entries)
        {
            Found = (Found.Bytes + result.Batches.Length, RecordBatches.NextOf(result.Batches.Span));
        }
        else if (result is not { Status: PartitionReadStatus.AtEnd, Undecided: not null })
        {
            Reject(result.Status switch
            {
                PartitionReadStatus.OutOfRange => KafkaError.OffsetOutOfRange,
                PartitionReadStatus.Gone => KafkaError.UnknownTopicOrPartition,
                _ => KafkaError.NotLeader,
            });
        }

        if (isCounting || result.Status != PartitionReadStatus.Entries)
        {
            DropRead();
        }
    }

    /// <summary>Transfers a collected read to the caller, who must release it. Otherwise parks any read and returns null.</summary>
    public PendingRead? TakeOrParkRead(ByteBudget? budget, TimeProvider time)
    {
        if (Read is not { Result: not null } read)
        {
            Read?.Park(budget, time);
            return null;
        }

        Read = null;
        return read;
    }

    /// <summary>Frees the read's buffer. Its records still count in <see cref="Found"/>.</summary>
    public void DropRead()
    {
        Read?.Release();
        Read = null;
    }

    /// <summary>Discards the records found so far, so that the next read starts at the fetch offset.</summary>
    public void Rewind()
    {
        DropRead();
        Found = default;
    }

    /// <summary>Sets <see cref="Response"/>. Returns true if an incremental response must include it.</summary>
    public bool Respond(FetchedPartition response)
    {
        bool isChanged = Rejection is not null || !response.Records.IsEmpty || response != Response;
        Response = response;
        return isChanged;
    }

    public void DropRecords()
    {
        if (Response is { Records.IsEmpty: false })
        {
            Response = Response with { Records = default, Aborted = null };
        }
    }

    /// <summary>Clears the finished request's state. Deactivates the partition and returns true if it is idle.</summary>
    public bool EndRequest()
    {
        bool isIdle = Rejection is null && _confirming is null && Read is null && Tail is not null && ReadableEnd.Value <= Request.Offset;
        DropRecords();
        if (HasFailed)
        {
            _isConfirmingTooOld = true;
        }

        Rejection = null;
        Found = default;
        IsActive = !isIdle;
        return isIdle;
    }

    /// <summary>The response for an offset or epoch that does not match the log. Null when the position is valid.</summary>
    private static FetchedPartition? Check(FetchPartition fetch, ConfirmedPartition known, bool fencesStale)
    {
        PartitionMetadata metadata = known.Metadata;
        (int Epoch, long End)? diverging = null;
        if (Epochs.FindEnd(metadata, fetch.LastEpoch, new Offset(long.MaxValue)) is var (epoch, end)
            && (end.Value < fetch.Offset || epoch < fetch.LastEpoch))
        {
            diverging = (epoch, end.Value);
        }

        // Kafka never returns a diverging epoch for a stale leader epoch. @platformatic/kafka would repeat its request indefinitely.
        KafkaError error = Epochs.Check(metadata, fetch.LeaderEpoch, fencesStale || diverging is not null);
        if (error != KafkaError.None)
        {
            return new FetchedPartition(fetch.Partition, error);
        }

        if (fetch.LastEpoch > Epochs.NumberOf(metadata.Last))
        {
            return new FetchedPartition(fetch.Partition, KafkaError.OffsetOutOfRange);
        }

        if (diverging is not null)
        {
            return WithOffsets(KafkaError.None) with { Diverging = diverging };
        }

        // As in Kafka, the error has no offsets. @platformatic/kafka would reset to them instead of calling ListOffsets.
        return fetch.Offset >= metadata.Start.Value && fetch.Offset <= known.LogEnd.Value
            ? null
            : new FetchedPartition(fetch.Partition, KafkaError.OffsetOutOfRange);

        FetchedPartition WithOffsets(KafkaError code) =>
            new(fetch.Partition, code) { HighWatermark = known.HighWatermark.Value, LogStart = metadata.Start.Value };
    }

    /// <summary>
    /// Applies the leader's response to the offset query, if it has arrived. Returns false if that sets <see cref="Rejection"/>.
    /// </summary>
    private bool TakeConfirmation(bool fencesStale)
    {
        if (_confirming is not { IsCompleted: true } finished)
        {
            return true;
        }

        ConfirmedPartition? result = finished.GetAwaiter().GetResult();
        _confirming = null;
        _isConfirmed = result is not null && !_isConfirmingTooOld;
        if (result is not { } confirmed)
        {
            Reject(KafkaError.NotLeader);
            return false;
        }

        HasFailed = false;
        _logEnd = (confirmed.Metadata.Last.Number, confirmed.LogEnd);
        _confirmedEnds = (confirmed.HighWatermark, confirmed.StableEnd);
        Rejection = _isConfirmed && _confirmingFor == Request ? Check(Request, confirmed, fencesStale) : null;
        return Rejection is null;
    }
}
