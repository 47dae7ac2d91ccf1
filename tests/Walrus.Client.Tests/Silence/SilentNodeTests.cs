using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Client.Tests.Silence;

/// <summary>No request or connection attempt times out in these tests, so only the probes can make a client leave its node.</summary>
public sealed class SilentNodeTests
{
    private static readonly TimeSpan Tick = WalrusClientOptions.DefaultSilenceTimeout / SilencePolicy.TicksPerTimeout;
    private static readonly TimeSpan Never = TimeSpan.FromDays(20);

    private readonly ManualTime _time = new();
    private int _lookups;

    [Fact]
    public async Task Requests_NodeFreezes_IdempotentOnesContinueAtAnotherNode()
    {
        await using FreezableNode first = new(static _ => "OK");
        await using FreezableNode alsoFrozen = new(static _ => "OK");
        await using FreezableNode live = new(static _ => "{}");
        await using WalrusClient client = new(Options(first, alsoFrozen, live));
        await client.PutAsync("logs", "before").Soon();
        first.Freeze();
        alsoFrozen.Freeze();

        Task put = client.PutAsync("logs", "lost").AsTask();
        await TickUntilAsync(client.StateJsonAsync("logs"));

        (await Should.ThrowAsync<OutcomeUnknownException>(put.Soon())).Message.ShouldMention($"{first.Address}", $"{live.Address}");
        live.Requests.ShouldBe(["STATE logs"]);
        alsoFrozen.Requests.ShouldBeEmpty();
    }

    [Fact]
    public async Task Receive_NodeFreezesDuringALongPoll_ContinuesAtAnotherNode()
    {
        await using FreezableNode frozen = new(static _ => "EMPTY");
        await using FreezableNode live = new(static _ => "ERR unknown topic logs");
        await using WalrusClient client = new(Options(frozen, live));
        await client.ConnectAsync().Soon();
        frozen.Freeze();

        Task receiving = client.ReceiveAsync("logs", "billing", new GroupOptions { Follow = true }).FirstAsync().AsTask();

        await Should.ThrowAsync<UnknownTopicException>(TickUntilAsync(receiving));
        live.Requests.ShouldBe(["RECEIVE logs billing 30000 16 1000"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Producer_NodeFreezes_StoresEachRecordOnceThroughAnotherNode(bool freezesBeforeTheLookup)
    {
        ProducerBroker broker = new();
        await using FreezableNode first = new(broker.Answer);
        await using FreezableNode live = new(broker.Answer);
        await using WalrusProducer producer = new(new WalrusProducerOptions
        {
            Servers = [first.Address, live.Address],
            RequestTimeout = Never,
            ConnectTimeout = Never,
            DeliveryTimeout = WalrusProducerOptions.DeliveryMax,
            TimeProvider = _time,
        });
        if (freezesBeforeTheLookup)
        {
            first.Freeze();
        }

        await TickUntilAsync(producer.PutAsync("logs", "a"u8.ToArray()));
        first.Freeze();
        await TickUntilAsync(producer.PutAsync("logs", "b"u8.ToArray()));

        broker.Entries().ShouldBe(["a", "b"]);
    }

    [Fact]
    public async Task Connect_NodeIsFrozenDuringTheLogin_LogsInAtAnotherNode()
    {
        await using FreezableNode frozen = new(static _ => "OK");
        await using FreezableNode live = new(static _ => "OK");
        WalrusClientOptions options = Options(frozen, live);
        options.Security = new ClientSecurity { Token = static _ => ValueTask.FromResult("token") };
        await using WalrusClient client = new(options);
        frozen.Freeze();

        await TickUntilAsync(client.ConnectAsync());

        live.Requests.ShouldHaveSingleItem().ShouldStartWith("AUTH");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Put_NodeIsFrozenBeforeTheConnection_IsSentOnlyToAnotherNode(bool hasOneName)
    {
        await using FreezableNode frozen = new(static _ => "OK");
        await using FreezableNode live = new(static _ => "OK");
        await using WalrusClient client = new(hasOneName ? OptionsOfOneName(frozen, live) : Options(frozen, live));
        frozen.Freeze();

        await TickUntilAsync(client.PutAsync("logs", "x").AsTask());

        frozen.Requests.ShouldBeEmpty();
        live.Requests.ShouldBe(["PUT logs x"]);
    }

    [Theory]
    [InlineData(FakePeer.CurrentGreeting, 1)]
    [InlineData("ERR unknown command", 1)]
    [InlineData("ERR too many connections", 2)]
    [InlineData(null, 2)]
    public async Task Put_NodeReactsToTheGreeting_IsSentToThatNode(string? probeResponse, int connections)
    {
        await using FreezableNode first = new(static _ => "OK") { ProbeResponse = probeResponse };
        await using FreezableNode other = new(static _ => "OK");
        await using WalrusClient client = new(Options(first, other));

        await client.PutAsync("logs", "x").Soon();

        first.Requests.ShouldBe(["PUT logs x"]);
        first.Accepted.ShouldBe(connections);
    }

    [Fact]
    public async Task Connect_FirstAddressOfANameIsFrozen_SearchesLongBeforeTheConnectTimeout()
    {
        await using FreezableNode frozen = new(static _ => "OK");
        await using FreezableNode live = new(static _ => "OK");
        await using WalrusClient client = new(OptionsOfOneName(frozen, live));
        frozen.Freeze();
        Task connecting = client.ConnectAsync();
        await Wait.UntilAsync(() => frozen.Accepted > 0);

        await TickAsync(3);

        await Wait.UntilAsync(() => live.Accepted > 0);
        await TickUntilAsync(connecting);
    }

    [Fact]
    public async Task Connect_OnlyNodeIsFrozen_FailsAtTheConnectTimeout()
    {
        await using FreezableNode only = new(static _ => "OK");
        WalrusClientOptions options = Options(only);
        options.ConnectTimeout = Tick;
        await using WalrusClient client = new(options);
        only.Freeze();

        await Should.ThrowAsync<ConnectionFailedException>(TickUntilAsync(client.ConnectAsync()));
    }

    [Fact]
    public async Task Request_DnsHangsWhenTheNodeFreezes_ContinuesAtAnAddressResolvedEarlier()
    {
        await using FreezableNode first = new(static _ => "{}");
        await using FreezableNode live = new(static _ => "{}");
        bool hangs = false;
        await using WalrusClient client = new(OptionsOfNames(_ => hangs, first, live));
        await client.ConnectAsync().Soon();
        hangs = true;
        first.Freeze();

        await TickUntilAsync(client.StateJsonAsync("logs"));

        live.Requests.ShouldBe(["STATE logs"]);
    }

    [Fact]
    public async Task Put_LookupOfTheFirstNameHangs_IsSentToAnotherNode()
    {
        await using FreezableNode first = new(static _ => "OK");
        await using FreezableNode live = new(static _ => "OK");
        await using WalrusClient client = new(OptionsOfNames(node => node == first, first, live));

        await TickUntilAsync(client.PutAsync("logs", "x").AsTask());

        live.Requests.ShouldBe(["PUT logs x"]);
    }

    [Fact]
    public async Task Connect_LookupOfTheOnlyNameHangs_FailsAtTheConnectTimeout()
    {
        await using FreezableNode only = new(static _ => "OK");
        WalrusClientOptions options = OptionsOfNames(static _ => true, only);
        options.ConnectTimeout = Tick;
        await using WalrusClient client = new(options);

        await Should.ThrowAsync<ConnectionFailedException>(TickUntilAsync(client.ConnectAsync()));
    }

    [Fact]
    public async Task Resolve_LookupFails_UsesTheLastAddressesUntilTheNameIsRemoved()
    {
        IPEndPoint[] endpoints = [new(IPAddress.Loopback, 1)];
        Task<IPEndPoint[]> lookup = Task.FromResult(endpoints);
        ServerName name = new(() => lookup, _time);
        name.Prefetch();
        Task<IPEndPoint[]> unavailable = Task.FromException<IPEndPoint[]>(new SocketException((int)SocketError.TryAgain));

        lookup = unavailable;
        (await name.ResolveAsync(default)).ShouldBe(endpoints);
        lookup = Task.FromException<IPEndPoint[]>(new SocketException((int)SocketError.HostNotFound));
        await Should.ThrowAsync<SocketException>(name.ResolveAsync(default));
        lookup = unavailable;
        await Should.ThrowAsync<SocketException>(name.ResolveAsync(default));
    }

    [Fact]
    public async Task Request_OneNameForSeveralNodes_ContinuesAtAnotherOfItsAddresses()
    {
        await using FreezableNode frozen = new(static _ => "{}");
        await using FreezableNode live = new(static _ => "{}");
        await using WalrusClient client = new(OptionsOfOneName(frozen, live));
        frozen.Freeze();

        await TickUntilAsync(client.StateJsonAsync("logs"));

        live.Requests.ShouldBe(["STATE logs"]);
    }

    [Fact]
    public async Task Connect_FirstAddressOfANameTimesOut_StartsWithTheOtherNextTime()
    {
        await using FreezableNode frozen = new(static _ => "OK");
        await using FreezableNode live = new(static _ => "OK");
        WalrusClientOptions options = OptionsOfOneName(frozen, live);
        options.Security = new ClientSecurity { Token = static _ => ValueTask.FromResult("token") };
        options.ConnectTimeout = Tick;
        await using WalrusClient client = new(options);
        frozen.Freeze();
        Task connecting = client.ConnectAsync();
        await Wait.UntilAsync(() => frozen.Probes > 0);
        _time.Advance(options.ConnectTimeout);
        await Should.ThrowAsync<ConnectionFailedException>(connecting.Soon());

        await client.ConnectAsync().Soon();
    }

    [Fact]
    public async Task Request_NodeBehindALoadBalancerFreezes_ContinuesAtTheSameAddress()
    {
        await using FreezableNode balancer = new(static _ => "{}");
        await using WalrusClient client = new(Options(balancer));
        await client.ConnectAsync().Soon();
        balancer.Freeze(connections: 3); // The client's, its probe, and one of the search.

        await TickUntilAsync(client.StateJsonAsync("logs"));

        balancer.Requests.ShouldBe(["STATE logs", "STATE logs"]);
    }

    [Theory]
    [InlineData(FakePeer.CurrentGreeting)]
    [InlineData("ERR unknown command")]
    [InlineData("ERR too many connections")]
    [InlineData(null)]
    public async Task Put_SlowOnANodeThatReactsToProbes_KeepsItsConnection(string? probeResponse)
    {
        TaskCompletionSource<string> response = new();
        await using FreezableNode slow = new(_ => response.Task) { ProbeResponse = probeResponse };
        await using FreezableNode other = new(static _ => "OK");
        await using WalrusClient client = new(Options(slow, other));
        Task put = await SendPutAsync(client, slow);

        for (int probes = 1; probes <= SilencePolicy.TicksPerTimeout; probes++)
        {
            await TickAsync(4);
            await Wait.UntilAsync(() => slow.Closed >= probes && slow.Closed == slow.Accepted - 1);
        }

        response.SetResult("OK");
        await put.Soon();
        other.Requests.ShouldBeEmpty();
    }

    [Fact]
    public async Task Put_OnlyNodeIsPaused_SucceedsWhenItResumes()
    {
        await using FreezableNode only = new(static _ => "OK");
        await using FreezableNode full = new(static _ => "OK") { ProbeResponse = "ERR too many connections" };
        await using WalrusClient client = new(Options(only, full));
        await client.ConnectAsync().Soon();
        only.Freeze();
        Task put = await SendPutAsync(client, only);

        await TickAsync(3 * SilencePolicy.TicksPerTimeout);
        only.Resume();

        await put.Soon();
        only.Requests.ShouldBe(["PUT logs x"]);
    }

    [Fact]
    public async Task Put_ClientProcessIsPaused_CountsThePauseAsOneTick()
    {
        await using FreezableNode first = new(static _ => "OK");
        await using FreezableNode other = new(static _ => "OK");
        await using WalrusClient client = new(OptionsOfOneName(first, other));
        await client.ConnectAsync().Soon();
        first.Freeze();
        Task put = await SendPutAsync(client, first);
        await TickAsync(4);

        _time.Stall(TimeSpan.FromMinutes(10));
        await TickAsync(1);

        _lookups.ShouldBe(1, "a search would resolve the name again");
        first.Resume();
        await put.Soon();
    }

    [Fact]
    public async Task Requests_WhileResponsesArrive_OpenNoOtherConnection()
    {
        await using FreezableNode node = new(static _ => "OK");
        await using WalrusClient client = new(Options(node));

        for (int tick = 0; tick < 3 * SilencePolicy.TicksPerTimeout; tick++)
        {
            await client.PutAsync("logs", "x").Soon();
            _time.Advance(Tick);
        }

        node.Accepted.ShouldBe(1);
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task TcpStatus_PeerDoesNotRead_ShowsTheBacklog()
    {
        using Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4_096 };
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        using Socket sender = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await sender.ConnectAsync(listener.LocalEndPoint!).Soon();
        sender.Blocking = false;

        int written = sender.Send(new byte[1024 * 1024], SocketFlags.None, out _);

        TcpStatus status = TcpStatus.Of(sender);
        status.BytesWritten.ShouldBe(written);
        status.BytesAcknowledged.ShouldBeInRange(1, written - 1);
    }

    [Fact]
    public void Options_SilenceTimeoutBelowOneSecond_IsRejected()
    {
        WalrusClientOptions options = new() { SilenceTimeout = TimeSpan.FromMilliseconds(999) };
        Should.Throw<ArgumentException>(() => new WalrusClient(options)).ParamName.ShouldBe(nameof(options.SilenceTimeout));
    }

    private static async Task<Task> SendPutAsync(WalrusClient client, FreezableNode node)
    {
        Task put = client.PutAsync("logs", "x").AsTask();
        await Wait.UntilAsync(() => !node.Requests.IsEmpty);
        return put;
    }

    private WalrusClientOptions Options(params FreezableNode[] nodes) => new()
    {
        Servers = [.. nodes.Select(static node => node.Address)],
        RequestTimeout = Never,
        ConnectTimeout = Never,
        TimeProvider = _time,
    };

    private WalrusClientOptions OptionsOfOneName(params FreezableNode[] nodes)
    {
        WalrusClientOptions options = Options();
        options.Address = "walrus.invalid:8080";
        options.Endpoints = new ServerEndpoints(_time)
        {
            Lookup = _ =>
            {
                Interlocked.Increment(ref _lookups);
                return Task.FromResult(nodes.Select(static node => node.Endpoint).ToArray());
            },
        };
        return options;
    }

    private WalrusClientOptions OptionsOfNames(Predicate<FreezableNode> lookupHangs, params FreezableNode[] nodes)
    {
        WalrusClientOptions options = Options();
        options.Servers = [.. nodes.Select(static node => new ServerAddress("walrus.invalid", node.Address.Port))];
        options.Endpoints = new ServerEndpoints(_time)
        {
            Lookup = address =>
            {
                FreezableNode node = nodes.Single(candidate => candidate.Address.Port == address.Port);
                return lookupHangs(node) ? new TaskCompletionSource<IPEndPoint[]>().Task : Task.FromResult<IPEndPoint[]>([node.Endpoint]);
            },
        };
        return options;
    }

    /// <summary>Returns when the client has processed the ticks.</summary>
    private async Task TickAsync(int count)
    {
        for (int tick = 0; tick < count; tick++)
        {
            await Wait.UntilAsync(() => _time.IsArmedFor(Tick));
            _time.Advance(Tick);
        }

        await Wait.UntilAsync(() => _time.IsArmedFor(Tick));
    }

    private async Task TickUntilAsync(Task task)
    {
        await Wait.UntilAsync(() =>
        {
            _time.Advance(Tick);
            return task.IsCompleted;
        });
        await task;
    }
}
