using System.Collections.Immutable;

namespace Walrus.Peers;

/// <summary>
/// Tracks a node's established connections. Checks their timeouts every <see cref="Limits.PeerSweepIntervalMax"/>, or sooner if a deadline
/// is due.
/// </summary>
internal sealed class LiveConnections : IDisposable
{
    private readonly Lock _sweeping = new();
    private readonly TimeProvider _time;
    private readonly ITimer _regular;
    private readonly ITimer _between;
    private ImmutableList<FrameConnection> _all = [];
    private long _sweptAt;

    public LiveConnections(TimeProvider time)
    {
        _time = time;
        _sweptAt = time.GetTimestamp();
        _between = time.CreateTimer(
            static state => ((LiveConnections)state!).Sweep(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _regular = time.CreateTimer(
            static state => ((LiveConnections)state!).Sweep(), this, Limits.PeerSweepIntervalMax, Limits.PeerSweepIntervalMax);
    }

    /// <summary>Outbound and inbound connections, oldest first.</summary>
    public ImmutableList<FrameConnection> All => Volatile.Read(ref _all);

    /// <summary>Starts tracking a connection. The connection removes itself from this list when it is disposed.</summary>
    public void Add(FrameConnection connection) => ImmutableInterlocked.Update(ref _all, all => all.Add(connection));

    public void Remove(FrameConnection connection) => ImmutableInterlocked.Update(ref _all, all => all.Remove(connection));

    public bool IsConnected(NodeId node) => All.Exists(connection => connection.Peer.Node == node);

    /// <summary>Closes the connections that match <paramref name="which"/>. Outbound connections are then reopened automatically.</summary>
    public void Close(LinkEndReason reason, Predicate<FrameConnection> which) =>
        All.FindAll(which).ForEach(connection => connection.Close(reason));

    /// <summary>Closes the connections to a node that date from before its latest restart (an older incarnation).</summary>
    public void Outdate(PeerIdentity newest) =>
        Close(
            LinkEndReason.Replaced, connection => connection.Peer.Node == newest.Node && connection.Peer.Incarnation < newest.Incarnation);

    public void Dispose()
    {
        _regular.Dispose();
        _between.Dispose();
    }

    private void Sweep()
    {
        lock (_sweeping)
        {
            long now = _time.GetTimestamp();
            TimeSpan until = _time.GetElapsedTime(now, Sweep(now));
            if (until < Limits.PeerSweepIntervalMax)
            {
                _between.Change(until > Limits.PeerSweepInterval ? until : Limits.PeerSweepInterval, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>Checks every connection's timeouts and returns the earliest deadline.</summary>
    private long Sweep(long now)
    {
        TimeSpan passed = _time.GetElapsedTime(_sweptAt, now);
        bool hasPaused = passed - Limits.PeerSweepIntervalMax > Limits.PeerPauseMin;
        _sweptAt = now;
        long next = long.MaxValue;
        foreach (FrameConnection connection in All)
        {
            if (hasPaused)
            {
                connection.Excuse(passed - Limits.PeerSweepInterval);
            }

            next = Math.Min(next, connection.Sweep(now));
        }

        return next;
    }
}
