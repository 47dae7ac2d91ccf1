namespace Walrus.Cluster.Replication;

/// <summary>The leader's replication mode for one follower.</summary>
internal enum FollowerState
{
    /// <summary>The follower is disconnected.</summary>
    Away = 0,

    /// <summary>The leader sends one empty message to learn the follower's log end.</summary>
    Probing = 1,

    /// <summary>The leader pipelines messages within the send window.</summary>
    Streaming = 2,

    /// <summary>The leader backs off after a failure.</summary>
    Paused = 3,

    /// <summary>
    /// Replication has stopped permanently: the follower rejects this leader, or reported more records than the leader has.
    /// </summary>
    Stopped = 4,
}

/// <summary>The leader's replication state for one follower of a segment.</summary>
internal sealed class FollowerProgress(NodeId node, Offset start)
{
    /// <summary>Target unacknowledged bytes per segment and follower: a 20 ms round trip at 200 MB/s.</summary>
    public const int ReplicationWindowBytes = 4 * 1024 * 1024;

    /// <summary>Maximum unacknowledged messages per segment and follower.</summary>
    public const int ReplicationWindowMessages = 64;

    /// <summary>Replication response timeout, after which the leader probes the follower's end offset.</summary>
    public static readonly TimeSpan ReplicationAnswerPatience = TimeSpan.FromSeconds(2);

    /// <summary>Initial backoff before a leader resends to a follower that reported an unknown segment or a full disk.</summary>
    public static readonly TimeSpan ReplicationPauseMin = TimeSpan.FromMilliseconds(20);

    /// <summary>Maximum backoff before a leader resends to a follower that reported an error.</summary>
    public static readonly TimeSpan ReplicationPauseMax = TimeSpan.FromSeconds(1);

    private readonly Queue<(Offset End, int Bytes, TimeSpan SentAt)> _window = new();
    private TimeSpan _pause = ReplicationPauseMin;
    private FollowerLag _lag;

    public NodeId Node { get; } = node;

    public FollowerState State { get; private set; }

    /// <summary>
    /// The follower's incarnation (start counter) when it reported <see cref="Durable"/>, or 0 before its first response.
    /// </summary>
    public Incarnation Incarnation { get; private set; }

    /// <summary>The offset up to which the follower has reported records as durable since it last started.</summary>
    public Offset Durable { get; private set; } = start;

    /// <summary>The next offset to send.</summary>
    public Offset Next { get; private set; } = start;

    /// <summary>Incremented whenever the send position is reset, so that stale responses can be ignored.</summary>
    public long Attempt { get; private set; } = 1;

    /// <summary>The high watermark in the last message.</summary>
    public Offset CommittedSent { get; private set; } = start;

    /// <summary>Bytes sent and not acknowledged.</summary>
    public long WindowBytes { get; private set; }

    /// <summary>True from a failed write on the follower until its next successful write.</summary>
    public bool LacksRoom { get; private set; }

    /// <summary>
    /// While replication is paused, the time at which the backoff ends. While probing for the follower's log end, the time at which the
    /// probe was sent.
    /// </summary>
    public TimeSpan Since { get; private set; }

    /// <summary>True while the leader awaits the response to the empty message that asks for the follower's log end offset.</summary>
    public bool IsAsked { get; private set; }

    /// <summary>True if the send window is not full.</summary>
    public bool HasRoom => WindowBytes < ReplicationWindowBytes && _window.Count < ReplicationWindowMessages;

    /// <summary>The time at which the backoff or response timeout expires, or null.</summary>
    public TimeSpan? Due => State switch
    {
        FollowerState.Paused => Since,
        FollowerState.Probing when IsAsked => Since + ReplicationAnswerPatience,
        FollowerState.Streaming when _window.Count > 0 => _window.Peek().SentAt + ReplicationAnswerPatience,
        _ => null,
    };

    /// <summary>
    /// Starts sending records without first requesting the follower's log end offset, because a new segment is empty on all replicas.
    /// </summary>
    public void BeginStreaming() => State = FollowerState.Streaming;

    /// <summary>Switches to requesting the follower's log end offset with an empty message, before sending more records.</summary>
    public void Probe() => Restart(Durable, FollowerState.Probing);

    /// <summary>Discards the in-flight messages after a disconnect.</summary>
    public void Leave() => Restart(Durable, FollowerState.Away);

    /// <summary>
    /// Resumes sending records from <paramref name="next"/>. Does not reset the retry delay, because a follower with a full disk still
    /// reports its log end although it cannot store records.
    /// </summary>
    public void MoveTo(Offset next) => Restart(next, FollowerState.Streaming);

    /// <summary>Pauses replication to this follower, with exponential backoff.</summary>
    public void Pause(TimeSpan now)
    {
        Restart(Durable, FollowerState.Paused);
        Since = now + _pause;
        _pause = _pause * 2 > ReplicationPauseMax ? ReplicationPauseMax : _pause * 2;
    }

    /// <summary>Backs off after the follower failed to store records.</summary>
    public void Reject(TimeSpan now)
    {
        LacksRoom = true;
        Pause(now);
    }

    /// <summary>Stops replication permanently.</summary>
    public void Stop() => Restart(Durable, FollowerState.Stopped);

    /// <summary>
    /// Records the follower's new incarnation (start counter), and discards the progress that it reported before it restarted.
    /// </summary>
    public void BeginIncarnation(Incarnation incarnation, Offset start)
    {
        bool isFirst = Incarnation.Value == 0;
        Incarnation = incarnation;
        LacksRoom = false;
        if (!isFirst)
        {
            Durable = start;
            if (State is FollowerState.Streaming or FollowerState.Paused)
            {
                Probe();
            }
        }
    }

    /// <summary>Records an acknowledgement up to <paramref name="durable"/> and frees window capacity.</summary>
    public void Hold(Offset durable)
    {
        if (durable > Durable)
        {
            Durable = durable;
            LacksRoom = false;
            _pause = ReplicationPauseMin;
            Next = Offset.Max(Next, durable);
        }

        while (_window.TryPeek(out (Offset End, int Bytes, TimeSpan SentAt) first) && first.End <= Durable)
        {
            _ = _window.Dequeue();
            WindowBytes -= first.Bytes;
        }
    }

    /// <summary>Records a sent message.</summary>
    public void Sent(Offset next, int bytes, Offset committed, TimeSpan now)
    {
        CommittedSent = committed;
        if (State == FollowerState.Probing)
        {
            IsAsked = true;
            Since = now;
        }
        else if (bytes > 0)
        {
            _window.Enqueue((next, bytes, now));
            WindowBytes += bytes;
            Next = next;
        }
    }

    /// <inheritdoc cref="FollowerLag.Sample"/>
    public void SampleLag(Offset committed, TimeSpan now) => _lag.Sample(Durable, committed, now);

    /// <summary>True if the follower lacks committed records, and has rejected them or is late.</summary>
    public bool IsLagging(Offset committed, TimeSpan now) => Durable < committed && (LacksRoom || _lag.IsLate(now));

    /// <summary>Resets the send position and window. Does nothing once stopped.</summary>
    private void Restart(Offset next, FollowerState state)
    {
        if (State == FollowerState.Stopped)
        {
            return;
        }

        Attempt++;
        State = state;
        Next = next;
        CommittedSent = Offset.Zero;
        IsAsked = false;
        WindowBytes = 0;
        _window.Clear();
    }
}
