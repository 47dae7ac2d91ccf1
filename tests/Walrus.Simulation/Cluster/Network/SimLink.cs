using System.IO.Pipelines;

namespace Walrus.Simulation.Cluster;

/// <summary>A bidirectional connection between two nodes.</summary>
#pragma warning disable CA1001 // The source has no timer or other resource, and both ends may reset at any time.
internal sealed class SimLink
#pragma warning restore CA1001
{
    private static readonly TimeSpan LastWords = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenSource _closed = new();
    private readonly SimNetwork _network;
    private readonly SimWire _out;
    private readonly SimWire _back;

    public SimLink(SimNetwork network, (int Node, SimScheduler Scheduler) caller, (int Node, SimScheduler Scheduler) called)
    {
        _network = network;
        _out = new SimWire(network, caller.Node, called.Node, new SimPipeScheduler(called.Scheduler));
        _back = new SimWire(network, called.Node, caller.Node, new SimPipeScheduler(caller.Scheduler));
        Dialled = new SimConnection(this, _back.Reader, _out);
        Accepted = new SimConnection(this, _out.Reader, _back);
    }

    /// <summary>The client's end.</summary>
    public SimConnection Dialled { get; }

    /// <summary>The server's end.</summary>
    public SimConnection Accepted { get; }

    public CancellationToken Closed => _closed.Token;

    /// <summary>Whether one end is at this node.</summary>
    public bool Touches(int node) => _out.From == node || _out.To == node;

    /// <summary>Whether the connection is between these two nodes.</summary>
    public bool IsBetween(int one, int other) => Touches(one) && Touches(other);

    /// <summary>Closes one end. The network decides whether the data in flight still arrives.</summary>
    public void Close()
    {
        if (_network.HearsLastWords)
        {
            _network.Loop.After(LastWords, _network.Scheduler, Reset);
        }
        else
        {
            Reset();
        }
    }

    /// <summary>Breaks the connection for both ends, and discards the data in flight.</summary>
    public void Reset()
    {
        if (_network.Forget(this))
        {
            _out.Break();
            _back.Break();
            _ = _closed.CancelAsync();
        }
    }

    /// <summary>Resumes delivery after a direction was blocked.</summary>
    public void Resume()
    {
        _out.Resume();
        _back.Resume();
    }
}
