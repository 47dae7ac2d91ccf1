namespace Walrus.Consensus;

/// <summary>
/// Tracks a leadership transfer (Raft thesis 3.10). The leader rejects proposals until the transfer completes or times out.
/// </summary>
internal sealed class LeadershipTransfer
{
    private bool _isTold;
    private int _ticks;

    /// <summary>The transfer target, or none if no transfer is in progress.</summary>
    public NodeId To { get; private set; }

    public bool IsUnderWay => !To.IsNone;

    /// <summary>Begins a transfer, or restarts it with another target.</summary>
    public void Begin(NodeId to)
    {
        To = to;
        _isTold = false;
        _ticks = 0;
    }

    /// <summary>
    /// Returns true if <paramref name="node"/> is the transfer target and has caught up with the leader's log. Returns true only once per
    /// transfer.
    /// </summary>
    public bool IsReady(NodeId node, LogIndex matched, LogIndex last)
    {
        bool isReady = node == To && !_isTold && matched == last;
        _isTold |= isReady;
        return isReady;
    }

    /// <summary>Aborts the transfer after <paramref name="ticksMax"/> ticks.</summary>
    public void Tick(int ticksMax)
    {
        _ticks++;
        if (_ticks >= ticksMax)
        {
            To = NodeId.None;
        }
    }
}
