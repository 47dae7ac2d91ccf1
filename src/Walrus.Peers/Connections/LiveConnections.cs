using System.Collections.Immutable;

namespace Walrus.Peers;

/// <summary>
/// Tracks a node's established connections. Checks their timeouts every <see cref="PeerOptions.SweepIntervalMax"/>, or sooner if a deadline
/// is due.
/// </summary>
internal sealed class LiveConnections : IDisposable
{
    /// <summary>
    /// If the periodic timeout check runs more than this late, the node assumes that its own process was paused. The pause then does not
    /// count toward peers' idle timeouts.
    /// </summary>
    public static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);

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
            static state => ((LiveConnections)state!).Sweep(), this, PeerOptions.SweepIntervalMax, PeerOptions.SweepIntervalMax);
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
            if (until < PeerOptions.SweepIntervalMax)
            {
                _between.Change(until > PeerOptions.SweepInterval ? until : PeerOptions.SweepInterval, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>Checks every connection's timeouts and returns the earliest deadline.</summary>
    private long Sweep(long now)
    {
        TimeSpan passed = _time.GetElapsedTime(_sweptAt, now);
        bool hasPaused = passed - PeerOptions.SweepIntervalMax > PauseMin;
        _sweptAt = now;
        long next = long.MaxValue;
        foreach (FrameConnection connection in All)
        {
            if (hasPaused)
            {
                connection.Excuse(passed - PeerOptions.SweepInterval);
            }

            next = Math.Min(next, connection.Sweep(now));
        }

        return next;
    }
}
