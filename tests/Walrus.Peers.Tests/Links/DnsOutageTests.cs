using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Peers.Tests.Links;

/// <summary>Connections to a peer whose name stops resolving.</summary>
public sealed class DnsOutageTests : IConnectionFactory, IDisposable
{
    private static readonly PeerAddress Name = new("pod-2", 7000);
    private static readonly IPAddress First = IPAddress.Parse("10.0.0.2");
    private static readonly IPAddress Second = IPAddress.Parse("10.0.0.3");

    private readonly MemoryNetwork _memory = new();
    private readonly ManualTime _time = new();
    private readonly TaskCompletionSource<IPAddress[]> _hung = new();
    private readonly HostResolver _resolver;
    private volatile Func<IPAddress[]> _dns = static () => [First];
    private volatile bool _dropsPackets;
    private EndPoint? _dialled;

    public DnsOutageTests()
    {
        _resolver = new HostResolver(_ => _dns());
        _memory.Listen(new IPEndPoint(First, Name.Port), static _ => Task.CompletedTask);
        _memory.Listen(new IPEndPoint(Second, Name.Port), static _ => Task.CompletedTask);
    }

    public void Dispose() => _hung.TrySetResult([]);

    async ValueTask<ConnectionContext> IConnectionFactory.ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken)
    {
        _dialled = endpoint;
        if (_dropsPackets)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, _time, cancellationToken);
        }

        return await _memory.ConnectAsync(endpoint, cancellationToken);
    }

    [Theory]
    [InlineData(SocketError.TryAgain)]
    [InlineData(SocketError.HostNotFound)]
    public async Task Connect_AfterAFailedLookup_UsesTheLastAddress(SocketError error)
    {
        await ConnectAsync();
        _dns = () => throw new SocketException((int)error);

        (await ConnectAsync()).ShouldBe(First);
    }

    [Fact]
    public async Task Connect_WhileTheLookupHangs_UsesTheLastAddressAndThenTheLateResult()
    {
        await ConnectAsync();
        _dns = () => _hung.Task.Result;

        Task<IPAddress> connecting = ConnectAsync();
        _time.Advance(ResolvingConnectionFactory.LookupWaitMax);
        (await connecting).ShouldBe(First);

        Task<HostLookup> late = _resolver.ResolveAsync(Name.Host);
        _hung.SetResult([Second]);
        await late.Soon();
        _dns = static () => [];
        (await ConnectAsync()).ShouldBe(Second);
    }

    [Fact]
    public async Task Connect_AfterTheNameHasMoved_UsesTheNewAddress()
    {
        await ConnectAsync();
        _dns = static () => [Second];

        (await ConnectAsync()).ShouldBe(Second);
    }

    [Fact]
    public async Task Connect_WhenTheFirstAddressRejects_UsesTheNext()
    {
        _dns = static () => [IPAddress.IPv6Loopback, Second];

        (await ConnectAsync()).ShouldBe(Second);
    }

    /// <summary>A socket error starts the failover, and a timeout does not.</summary>
    [Fact]
    public async Task Connect_ToAStoppedContainer_FailsWithTheLookupsError()
    {
        await ConnectAsync();
        _dns = static () => throw new SocketException((int)SocketError.HostNotFound);
        _dropsPackets = true;

        Task<IPAddress> connecting = ConnectAsync();
        await Wait.UntilAsync(() => _time.IsArmedFor(ResolvingConnectionFactory.LastAddressTimeout));
        _time.Advance(ResolvingConnectionFactory.LastAddressTimeout);

        (await Should.ThrowAsync<SocketException>(connecting)).SocketErrorCode.ShouldBe(SocketError.HostNotFound);
    }

    [Fact]
    public async Task Connect_WithoutLastAddresses_FailsWithTheLookup()
    {
        await ConnectAsync();
        _dns = static () => throw new SocketException((int)SocketError.TryAgain);

        (await Should.ThrowAsync<SocketException>(ConnectAsync(usesLastAddresses: false))).SocketErrorCode.ShouldBe(SocketError.TryAgain);
    }

    [Fact]
    public async Task Link_WhoseFirstLookupHangs_TimesOutAndNamesDns()
    {
        _dns = () => _hung.Task.Result;
        Recorder recorder = new();
        await using PeerNetwork network = StartNetwork(recorder);

        network.SetPeer(new NodeId(2), Name);
        var rejected = await Wait.AdvancingAsync(recorder.RefusedAsync(), _time, PeerOptions.HandshakeDefault);

        rejected.Refusal.ShouldBe(HandshakeError.TimedOut);
        rejected.Text.ShouldContain("DNS");
    }

    [Fact]
    public async Task Link_WhoseLastAddressBelongsToAnotherNode_IsRejected()
    {
        await ConnectAsync();
        _dns = static () => [];
        await using TestNode other = TestNode.InMemory(_memory, TestNode.Options(5));
        other.Network.Start();
        _memory.Listen(new IPEndPoint(First, Name.Port), other.Network.AcceptAsync);
        Recorder recorder = new();
        await using PeerNetwork network = StartNetwork(recorder);

        network.SetPeer(new NodeId(2), Name);

        (await recorder.RefusedAsync()).Refusal.ShouldBe(HandshakeError.WrongNode);
    }

    private ResolvingConnectionFactory Factory(bool usesLastAddresses = true) =>
        new(this, _resolver, _time, NullLogger.Instance) { UsesLastAddresses = usesLastAddresses };

    private PeerNetwork StartNetwork(Recorder recorder)
    {
        PeerServices services = new PeerServices().Observe(recorder);
        PeerNetwork network = new(TestNode.Options(1), services, Factory(), new Random(1), _time, NullLoggerFactory.Instance);
        network.Start();
        return network;
    }

    /// <summary>Returns the address that accepted the connection.</summary>
    private async Task<IPAddress> ConnectAsync(bool usesLastAddresses = true)
    {
        await using ConnectionContext connection = await Factory(usesLastAddresses).ConnectAsync(Name.ToEndPoint()).Soon();
        return ((IPEndPoint)_dialled!).Address;
    }
}
