using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Peers.Tests;

/// <summary>A node of a test: its network, what observes it, and where it listens, in memory or on a port.</summary>
internal sealed class TestNode : IAsyncDisposable
{
    public static readonly ClusterId Cluster = new(new Guid("0f3a6f0e-1111-2222-3333-444455556666"));

    private readonly ManualTime? _time;
    private PeerListener? _listener;

    private TestNode(PeerNetwork network, PeerServices services, Recorder recorder, TimeProvider time)
    {
        _time = time as ManualTime;
        Network = network;
        Services = services;
        Recorder = recorder;
    }

    public PeerNetwork Network { get; }

    public PeerServices Services { get; }

    public Recorder Recorder { get; }

    public NodeId Id => Network.Options.Identity.Node;

    public PeerAddress Address =>
        _listener is null ? Network.Options.Identity.Advertised : new PeerAddress("127.0.0.1", _listener.EndPoint.Port);

    public static PeerOptions Options(int node, int incarnation = 1) => new()
    {
        Identity = new PeerIdentity(Cluster, new NodeId(node), new Incarnation(incarnation), new PeerAddress("10.0.0." + node, 7000)),
    };

    /// <summary>A node in memory; it listens, and is not started.</summary>
    public static TestNode InMemory(MemoryNetwork memory, PeerOptions options, TimeProvider? time = null, int seed = 1)
    {
        TestNode node = Create(memory, options, time ?? TimeProvider.System, seed);
        memory.Listen(options.Identity.Advertised.ToEndPoint(), node.Network.AcceptAsync);
        return node;
    }

    /// <summary>A node on a free port of this machine; it listens, and is not started.</summary>
    public static TestNode OnSockets(PeerOptions options, TimeProvider? time = null)
    {
        TestNode node = Create(new LoopbackOnly(), options, time ?? TimeProvider.System, 1);
        node._listener = new PeerListener(new IPEndPoint(IPAddress.Loopback, 0), time ?? TimeProvider.System, NullLoggerFactory.Instance);
        node._listener.Serve(node.Network);
        return node;
    }

    /// <summary>Dials another node; the task completes when all lanes are connected.</summary>
    public async Task<PeerLink> DialAsync(TestNode other)
    {
        PeerLink link = Network.SetPeer(other.Id, other.Address);
        foreach (PeerLane lane in Enum.GetValues<PeerLane>())
        {
            await link.WaitConnectedAsync(lane, CancellationToken.None).Soon();
        }

        return link;
    }

    /// <summary>
    /// After its disposal: completes when no connection and no payload is left. Its bounds go by the test's clock, which may have passed
    /// them before threads came to their ends.
    /// </summary>
    public Task EmptyAsync() => Wait.UntilAsync(() => Network.Counts == (0, 0, 0));

    public async ValueTask DisposeAsync()
    {
        // What a failed test leaves in flight ends when time passes, and nobody else lets it pass any more.
        Task disposing = Network.DisposeAsync().AsTask();
        await (_time is null ? disposing.Soon() : Wait.AdvancingAsync(disposing, _time, PeerOptions.DrainMax / 10));
        if (_listener is not null)
        {
            await _listener.DisposeAsync();
        }

    }

    /// <summary>
    /// By the machine's clock nothing times out that the test did not choose: a busy machine may take longer than any time that is right
    /// for nodes.
    /// </summary>
    private static TestNode Create(IConnectionFactory connections, PeerOptions options, TimeProvider time, int seed)
    {
        if (ReferenceEquals(time, TimeProvider.System))
        {
            options = options with
            {
                IdleTimeout = options.IdleTimeout == PeerOptions.IdleDefault ? PeerOptions.WaitMax : options.IdleTimeout,
                HandshakeTimeout = options.HandshakeTimeout == PeerOptions.HandshakeDefault
                    ? PeerOptions.WaitMax
                    : options.HandshakeTimeout,
            };
        }

        Recorder recorder = new();
        PeerServices services = new PeerServices().Observe(recorder);
        return new TestNode(
            new PeerNetwork(options, services, connections, new Random(seed), time, NullLoggerFactory.Instance), services, recorder, time);
    }

    /// <summary>
    /// A node calls back where its caller says that it is, and tests make those addresses up: no name is looked up, and nothing leaves this
    /// machine.
    /// </summary>
    private sealed class LoopbackOnly : IConnectionFactory
    {
        public ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
            endpoint is IPEndPoint known && IPAddress.IsLoopback(known.Address)
                ? new SocketConnectionFactory().ConnectAsync(endpoint, cancellationToken)
                : ValueTask.FromException<ConnectionContext>(new SocketException((int)SocketError.HostUnreachable));
    }
}
