namespace Walrus.Consensus;

/// <summary>
/// Sends a snapshot to one follower, one chunk at a time. The follower reports the next offset it needs, which handles lost messages and
/// restarts alike.
/// </summary>
/// <remarks>The retransmission timeout backs off exponentially, so that duplicate chunks do not saturate a slow link.</remarks>
internal sealed class SnapshotTransfer(Snapshot snapshot)
{
    /// <summary>
    /// The largest multiplier of the retransmission timeout. It is high enough for links as slow as 32 KB/s, and low enough that a lost
    /// chunk is retransmitted within seconds.
    /// </summary>
    private const int TimeoutFactorMax = 16;

    private int _timeoutFactor = 1;
    private int _ticksWaited;
    private int _unanswered;

    public Snapshot Snapshot => snapshot;

    /// <summary>The byte offset of the next chunk.</summary>
    public long Next { get; private set; }

    /// <summary>True while a chunk is in flight.</summary>
    public bool IsWaiting { get; private set; }

    public void Sent()
    {
        IsWaiting = true;
        _ticksWaited = 0;
        _unanswered++;
    }

    /// <summary>Records the offset that the follower needs next. Ignores responses for other snapshots.</summary>
    public void Wanted(LogPosition of, long position)
    {
        if (of != snapshot.Position || position > snapshot.Bytes)
        {
            return;
        }

        _unanswered = Math.Max(0, _unanswered - 1);
        if (IsWaiting && position == Next && _unanswered > 0)
        {
            return; // A duplicate response to the previous chunk. The requested chunk is already in flight.
        }

        Next = position;
        IsWaiting = false;
    }

    /// <summary>
    /// Resets the retransmission backoff. Called when a chunk is known to be lost, so that the delay does not indicate a slow link.
    /// </summary>
    public void Lost() => _timeoutFactor = 1;

    /// <summary>Schedules a retransmission, and doubles the timeout, when the in-flight chunk times out.</summary>
    public void Tick(int ticks)
    {
        _ticksWaited++;
        if (IsWaiting && _ticksWaited >= ticks * _timeoutFactor)
        {
            IsWaiting = false;
            _timeoutFactor = Math.Min(2 * _timeoutFactor, TimeoutFactorMax);
        }
    }
}
