using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

internal enum TakeOutcome
{
    /// <summary>
    /// The caller must append the records before handling another message, then call <see cref="FollowerReplica.Stored"/> or
    /// <see cref="FollowerReplica.Failed"/>.
    /// </summary>
    Append = 0,

    /// <summary>Respond without appending.</summary>
    Answer = 1,

    /// <summary>Do not respond: the message only updates the high watermark, is from another leader, or follows a failed append.</summary>
    Drop = 2,
}

/// <summary>
/// The header of a replication message. It covers the offsets from <paramref name="Base"/> to <paramref name="Next"/> (exclusive), and
/// carries the leader's high watermark in <paramref name="Committed"/>.
/// </summary>
internal readonly record struct LeaderMessage(
    NodeIncarnation From, SegmentEpoch Epoch, long Attempt, Offset Base, Offset Next, Offset Committed);

/// <summary>
/// The follower's replication state machine. Accepts the leader's batches in order until a failover fences it, and reports its log end. The
/// existing records, up to <paramref name="end"/>, must already be durable. No I/O; not thread-safe.
/// </summary>
internal sealed class FollowerReplica(
    NodeIncarnation leader, SegmentEpoch epoch, Offset start, Offset end, ReplicationInvariants? invariants = null)
{
    private int _inFlight;
    private bool _isBroken;
    private FollowerResponseStatus _status;
    private long _attempt;

    public NodeIncarnation Leader { get; } = leader;

    public SegmentEpoch Epoch { get; } = epoch;

    /// <summary>The offset at which the next message must start. Includes writes in flight.</summary>
    public Offset Expected { get; private set; } = end;

    /// <summary>The durable end offset (exclusive).</summary>
    public Offset Durable
    {
        get;
        private set
        {
            Require(value >= field, "a follower never takes back an acknowledgement");
            Require(value <= Expected, "a follower acknowledges only what it has accepted");
            field = value;
        }
    } = end;

    /// <summary>The leader's high watermark. May exceed the local log end.</summary>
    public Offset Committed
    {
        get;
        private set
        {
            Require(value >= field, "the high watermark never falls");
            field = value;
        }
    } = start;

    /// <summary>The highest epoch at which a failover fenced this replica (made it reject the old leader), or 0.</summary>
    public SegmentEpoch Promised { get; private set; }

    /// <summary>True once the replica rejects all appends.</summary>
    public bool IsSealed { get; private set; }

    /// <summary>True if a response is pending.</summary>
    public bool HasPendingResponse { get; private set; }

    /// <summary>
    /// Makes this follower reject all further appends from its leader. <paramref name="promised"/> is the epoch of the failover that
    /// requires this, if any.
    /// </summary>
    public void Seal(SegmentEpoch promised)
    {
        IsSealed = true;
        Promised = promised > Promised ? promised : Promised;
    }

    public TakeOutcome Take(in LeaderMessage message)
    {
        if (message.From != Leader || message.Epoch != Epoch)
        {
            // Do not respond to a stale leader's message, because the response would go to the current leader.
            return TakeOutcome.Drop;
        }

        if (IsSealed)
        {
            return Owe(FollowerResponseStatus.Sealed, message.Attempt);
        }

        Committed = Offset.Max(Committed, message.Committed);
        if (_isBroken)
        {
            return TakeOutcome.Drop;
        }

        if (message.Next == message.Base && message.Base == Expected && message.Attempt <= _attempt)
        {
            // This empty message only updates the high watermark, so it needs no response. An empty message that requests the follower's
            // log end offset would have a new attempt number.
            return TakeOutcome.Drop;
        }

        if (message.Next == message.Base ? message.Base == Expected : message.Next <= Expected)
        {
            return Owe(FollowerResponseStatus.Taken, message.Attempt);
        }

        if (message.Base != Expected)
        {
            return Owe(FollowerResponseStatus.OffsetMismatch, message.Attempt);
        }

        _attempt = Math.Max(_attempt, message.Attempt);
        Expected = message.Next;
        _inFlight++;
        return TakeOutcome.Append;
    }

    /// <summary>Records a successful local write: the records up to <paramref name="end"/> are now durable.</summary>
    public void Stored(Offset end)
    {
        EndWrite();
        Durable = Offset.Max(Durable, end);
        if (_isBroken)
        {
            ResetAfterFailure();
        }
        else
        {
            _ = Owe(FollowerResponseStatus.Taken, _attempt);
        }
    }

    /// <summary>
    /// Records a failed local write. The other writes in flight will fail too, so the leader's messages are dropped until those writes have
    /// completed.
    /// </summary>
    public void Failed()
    {
        EndWrite();
        _isBroken = true;
        ResetAfterFailure();
    }

    /// <summary>Returns and clears the pending response.</summary>
    public FollowerResponse TakeAnswer()
    {
        HasPendingResponse = false;
        FollowerResponse response = new(_status, _attempt, Durable, Expected, Promised);
        _status = FollowerResponseStatus.Taken;
        return response;
    }

    private void EndWrite()
    {
        Require(_inFlight > 0, "each local write of a follower ends once");
        _inFlight--;
    }

    private void ResetAfterFailure()
    {
        if (_inFlight == 0)
        {
            _isBroken = false;
            Expected = Durable;
            _ = Owe(FollowerResponseStatus.NoRoom, _attempt);
        }
    }

    /// <summary>
    /// Schedules a response to the leader, merging it with one that is not sent yet. The status for the leader's latest attempt number is
    /// kept, and for the same attempt an error replaces a success.
    /// </summary>
    private TakeOutcome Owe(FollowerResponseStatus status, long attempt)
    {
        if (attempt > _attempt || !HasPendingResponse)
        {
            _status = FollowerResponseStatus.Taken;
        }

        if (attempt >= _attempt && status != FollowerResponseStatus.Taken)
        {
            _status = status;
        }

        _attempt = Math.Max(_attempt, attempt);
        HasPendingResponse = true;
        return TakeOutcome.Answer;
    }

    private void Require(bool condition, string invariant) => ReplicationInvariants.Require(invariants, condition, invariant);
}
