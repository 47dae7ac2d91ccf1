using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

/// <summary>
/// The next message for a follower. An empty message either requests the follower's log end offset or updates its high watermark.
/// </summary>
internal readonly record struct SendPlan(long Attempt, Offset From, bool IsEmpty, Offset Committed);

internal enum FollowerResponseOutcome
{
    /// <summary>The response was processed normally.</summary>
    Noted = 0,

    /// <summary>The response was ignored: the follower sent it before a restart, or replication to that follower has stopped.</summary>
    Ignored = 1,

    /// <summary>The follower rejects this leader, because a failover has fenced its replica.</summary>
    Rejected = 2,

    /// <summary>The follower reports more records than the leader has, which is impossible.</summary>
    Contradiction = 3,
}

/// <summary>
/// The leader's replication state machine: follower progress, the next message to send, and the high watermark. No I/O; not thread-safe.
/// </summary>
/// <remarks>
/// The high watermark is the highest offset that is durable on an ack quorum, counting the leader. A follower's progress is reset when it
/// restarts.
/// </remarks>
internal sealed class LeaderReplica(NodeId own, ReplicaSet replicas, Offset start, ReplicationInvariants? invariants = null)
{
    private readonly Offset _start = start;
    private readonly int _ackQuorum = replicas.AckQuorum;

    /// <summary>All replicas except the leader.</summary>
    public IReadOnlyList<FollowerProgress> Followers { get; } =
        [.. replicas.Nodes.Where(node => node != own).Select(node => new FollowerProgress(node, start))];

    /// <summary>The end of the leader's own log.</summary>
    public Offset Written { get; private set; } = start;

    /// <summary>The leader's durable end offset under its fsync policy.</summary>
    public Offset Durable { get; private set; } = start;

    /// <summary>The high watermark. Never decreases.</summary>
    public Offset Committed
    {
        get;
        private set
        {
            Require(value >= field, "the high watermark never falls");
            Require(value <= Written, "the high watermark never passes the log end");
            field = value;
        }
    } = start;

    /// <summary>True if too few followers can store records to form an ack quorum. Clears when a retransmission succeeds.</summary>
    public bool IsStuck
    {
        get
        {
            int able = 1;
            for (int index = 0; index < Followers.Count; index++)
            {
                able += Followers[index].LacksRoom ? 0 : 1;
            }

            return able < _ackQuorum;
        }
    }

    /// <summary>Advances the leader's log end. Returns true if the high watermark advanced.</summary>
    public bool Grow(Offset written, Offset durable)
    {
        Durable = Offset.Max(Durable, durable);
        Written = Offset.Max(Written, Offset.Max(written, Durable));
        return Commit();
    }

    /// <summary>Returns the node's index in <see cref="Followers"/>, or -1.</summary>
    public int Find(NodeId node)
    {
        for (int index = 0; index < Followers.Count; index++)
        {
            if (Followers[index].Node == node)
            {
                return index;
            }
        }

        return -1;
    }

    /// <summary>
    /// Starts replication to a follower that has connected, by asking for its log end offset. A new segment (<paramref name="isNew"/>)
    /// skips that step, because all its replicas are empty.
    /// </summary>
    public void LinkUp(int follower, bool isNew = false)
    {
        FollowerProgress progress = Followers[follower];
        if (isNew && progress.Attempt == 1)
        {
            progress.BeginStreaming();
        }
        else
        {
            progress.Probe();
        }
    }

    public void LinkLost(int follower) => Followers[follower].Leave();

    /// <summary>Processes a follower's response. <paramref name="hasCommitted"/> is true if the high watermark advanced.</summary>
    public FollowerResponseOutcome Answered(
        int follower, Incarnation incarnation, in FollowerResponse response, TimeSpan now, out bool hasCommitted)
    {
        hasCommitted = false;
        FollowerProgress progress = Followers[follower];
        if (incarnation < progress.Incarnation || progress.State == FollowerState.Stopped)
        {
            return FollowerResponseOutcome.Ignored;
        }

        if (response.Durable > Written || response.Expected > Written)
        {
            progress.Stop();
            return FollowerResponseOutcome.Contradiction;
        }

        if (incarnation > progress.Incarnation)
        {
            progress.BeginIncarnation(incarnation, _start);
        }

        if (response.Status is FollowerResponseStatus.Taken or FollowerResponseStatus.OffsetMismatch)
        {
            progress.Hold(response.Durable);
        }

        hasCommitted = Commit();
        if (response.Status == FollowerResponseStatus.Sealed)
        {
            progress.Stop();
            return FollowerResponseOutcome.Rejected;
        }

        if (response.Attempt == progress.Attempt)
        {
            Follow(progress, response, now);
        }

        return FollowerResponseOutcome.Noted;
    }

    /// <summary>Returns the next message for the follower, or null.</summary>
    public SendPlan? Plan(int follower)
    {
        FollowerProgress progress = Followers[follower];
        return progress.State switch
        {
            FollowerState.Probing when !progress.IsAsked => new SendPlan(progress.Attempt, progress.Next, IsEmpty: true, Committed),
            FollowerState.Streaming when progress.Next < Written && progress.HasRoom =>
                new SendPlan(progress.Attempt, progress.Next, IsEmpty: false, Committed),
            FollowerState.Streaming when progress.Next >= Written && progress.CommittedSent < Committed =>
                new SendPlan(progress.Attempt, progress.Next, IsEmpty: true, Committed),
            _ => null,
        };
    }

    /// <summary>Records a planned message as sent. Returns false if the plan is stale and must not be sent.</summary>
    public bool TrySend(int follower, in SendPlan plan, Offset next, int bytes, TimeSpan now)
    {
        FollowerProgress progress = Followers[follower];
        if (progress.Attempt != plan.Attempt || progress.Next != plan.From)
        {
            return false;
        }

        Require(next >= plan.From, "a message never ends before its start");
        Require(plan.Committed <= Committed, "a follower never learns a high watermark that the leader does not have");
        Written = Offset.Max(Written, next); // Records may have been read from the log before Grow was called with the new log end.
        progress.Sent(next, bytes, plan.Committed, now);
        return true;
    }

    /// <summary>Backs off after the follower's missing records could not be read.</summary>
    public void Pause(int follower, TimeSpan now) => Followers[follower].Pause(now);

    /// <summary>
    /// Requests the log end offset again from each follower whose backoff or response timeout has expired. Returns true if there were any.
    /// </summary>
    public bool Tick(TimeSpan now)
    {
        bool any = false;
        foreach (FollowerProgress progress in Followers)
        {
            progress.SampleLag(Committed, now);
            if (progress.Due <= now)
            {
                progress.Probe();
                any = true;
            }
        }

        return any;
    }

    /// <summary>True if any follower has a backoff or response timeout running.</summary>
    public bool WaitsForTime => Followers.Any(static progress => progress.Due is not null);

    private static void Follow(FollowerProgress progress, in FollowerResponse response, TimeSpan now)
    {
        switch (response.Status)
        {
            case FollowerResponseStatus.Taken when progress.State == FollowerState.Probing:
            case FollowerResponseStatus.OffsetMismatch when progress.State is FollowerState.Probing or FollowerState.Streaming:
                progress.MoveTo(Offset.Max(response.Expected, progress.Durable));
                break;
            case FollowerResponseStatus.Unknown:
                progress.Pause(now);
                break;
            case FollowerResponseStatus.NoRoom:
                progress.Reject(now);
                break;
        }
    }

    private bool Commit()
    {
        // The high watermark is the highest offset that a majority of the replicas has stored durably.
        Span<long> ends = stackalloc long[NodeId.ReplicationFactorMax];
        ends[0] = Durable.Value;
        int count = 1;
        for (int index = 0; index < Followers.Count; index++) // Hot path: foreach would allocate an enumerator.
        {
            ends[count++] = Followers[index].Durable.Value;
        }

        ends = ends[..count];
        ends.Sort();
        Offset reached = new(ends[count - _ackQuorum]);
        if (reached <= Committed)
        {
            return false;
        }

        Committed = reached;
        return true;
    }

    private void Require(bool condition, string invariant) => ReplicationInvariants.Require(invariants, condition, invariant);
}
