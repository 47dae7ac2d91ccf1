namespace Walrus.Consensus;

/// <summary>
/// A snapshot on its way to one follower, a piece at a time. The follower says which piece comes next, so a lost piece, a lost answer and a
/// restarted follower all end the same way: with the piece that it wants.
/// </summary>
/// <remarks>
/// A piece that is late looks like one that is lost, and is sent again. On a slow link such copies must not add up: they would fill it, and each piece would
/// wait behind all of them.
/// </remarks>
internal sealed class SnapshotTransfer(Snapshot snapshot)
{
    /// <summary>How many times the first patience is the longest: enough for links of 32 KB/s, and a lost piece is still sent again within seconds.</summary>
    private const int PatienceMax = 16;

    private int _patience = 1;
    private int _ticksWaited;
    private int _unanswered;

    /// <summary>What is sent.</summary>
    public Snapshot Snapshot => snapshot;

    /// <summary>Where the next piece begins.</summary>
    public long Next { get; private set; }

    /// <summary>True while a piece is on its way.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>A piece was sent.</summary>
    public void Sent()
    {
        IsWaiting = true;
        _ticksWaited = 0;
        _unanswered++;
    }

    /// <summary>The follower wants the piece at <paramref name="position"/>. An answer that names another snapshot says nothing.</summary>
    public void Wanted(LogPosition of, long position)
    {
        if (of != snapshot.Position || position > snapshot.Bytes)
        {
            return;
        }

        _unanswered = Math.Max(0, _unanswered - 1);
        if (IsWaiting && position == Next && _unanswered > 0)
        {
            return; // That piece is on its way: this answers another copy of the one before.
        }

        Next = position;
        IsWaiting = false;
    }

    /// <summary>The link lost what was on its way, so it was not merely slow.</summary>
    public void Lost() => _patience = 1;

    /// <summary>
    /// One tick has passed; a piece that stays unanswered for <paramref name="ticks"/>, and longer each time that this happens, is sent again.
    /// </summary>
    public void Tick(int ticks)
    {
        _ticksWaited++;
        if (IsWaiting && _ticksWaited >= ticks * _patience)
        {
            IsWaiting = false;
            _patience = Math.Min(2 * _patience, PatienceMax);
        }
    }
}
