using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;

namespace Walrus.Testing;

/// <summary>
/// The network between the node processes of a local cluster. Each peer port has a proxy, which identifies the connecting node by its hello
/// (docs/internals/formats/peer-frames.md, without TLS). A node listens on 127.0.0.1 and must advertise <see cref="Host"/>, where its proxy
/// listens on the same port.
/// </summary>
public sealed class PeerRoads : IAsyncDisposable
{
    /// <summary>The proxies' address. On Linux, all of 127.0.0.0/8 is the loopback.</summary>
    public const string Host = "127.0.0.2";

    private const int FrameHeaderBytes = 28;
    private const int NodePosition = FrameHeaderBytes + 22;
    private const int IntroductionBytes = NodePosition + sizeof(long);

    private readonly ConcurrentDictionary<(long Dialler, long Called), ProxyRoad> _roads = new();
    private readonly ConcurrentDictionary<long, FaultyProxy> _proxies = new();

    /// <summary>Starts the proxy of a node.</summary>
    public void Add(long node, int port) => _proxies[node] = new FaultyProxy(
        new IPEndPoint(IPAddress.Parse(Host), port),
        new IPEndPoint(IPAddress.Loopback, port),
        IntroductionBytes,
        hello => Road(BinaryPrimitives.ReadInt64LittleEndian(hello.Span[NodePosition..]), node));

    /// <summary>
    /// Holds all bytes that <paramref name="from"/> sends to <paramref name="to"/>, whichever of them has connected. The other direction is
    /// unchanged.
    /// </summary>
    public void Cut(long from, long to) => Set(from, to, ProxyFault.Hold);

    /// <summary>Delivers the held and the new bytes that <paramref name="from"/> sends to <paramref name="to"/>.</summary>
    public void Heal(long from, long to) => Set(from, to, ProxyFault.None);

    /// <summary>Delays each direction between the nodes that have been added.</summary>
    public void SetLatency(TimeSpan latency)
    {
        foreach (FaultyProxy proxy in _proxies.Values)
        {
            proxy.Latency = latency;
        }
    }

    /// <summary>Ends all network partitions.</summary>
    public void Heal()
    {
        foreach (ProxyRoad road in _roads.Values)
        {
            road.Set(ProxyFault.None, ProxyFault.None);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (FaultyProxy proxy in _proxies.Values)
        {
            await proxy.DisposeAsync();
        }
    }

    private void Set(long from, long to, ProxyFault fault)
    {
        Road(from, to).SetToTarget(fault);
        Road(to, from).SetFromTarget(fault);
    }

    private ProxyRoad Road(long dialler, long called) => _roads.GetOrAdd((dialler, called), static _ => new ProxyRoad());
}
