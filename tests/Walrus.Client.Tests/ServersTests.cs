using System.Net.Sockets;
using Walrus.Protocol;
using Walrus.Testing.Network;

namespace Walrus.Client.Tests;

/// <summary>A client that knows several nodes of a cluster.</summary>
public sealed class ServersTests
{
    private static readonly TimeSpan ConnectionProbeAfter = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Request_FirstServerCannotBeReached_IsDoneByTheNext()
    {
        await using FakeServer away = new(isListening: false);
        await using FakeServer there = new FakeServer().Serve(static _ => "OK");
        await using WalrusClient client = new(Of(away, there));

        await client.PutAsync("logs", "x").AsTask().Soon();
        await client.ConnectAsync().Soon();
    }

    [Fact]
    public async Task Request_ServerDies_GoesOnAtTheNext()
    {
        FakeServer dies = new FakeServer().Serve(static _ => "OK");
        await using FakeServer stays = new FakeServer().Serve(static _ => "EMPTY");
        await using WalrusClient client = new(Of(dies, stays));
        await client.PutAsync("logs", "x").AsTask().Soon();

        await dies.DisposeAsync();

        // Reading in place may be asked twice, so the client says nothing of the lost connection.
        (await client.FetchAsync("logs", 1, 0).AsTask().Soon()).ShouldBeNull();
    }

    [Fact]
    public async Task Receive_ServerThatIsCutOffFromTheOthers_AsksTheNext()
    {
        await using FakeServer alone = new FakeServer().Serve(static _ => "ERR unavailable: the cluster has no leader at the moment");
        await using FakeServer others = new FakeServer().Serve(static _ => "EMPTY");
        await using WalrusClient client = new(Of(alone, others));

        List<Delivery> deliveries = [];
        await foreach (Delivery delivery in client.ReceiveAsync("logs", "billing"))
        {
            deliveries.Add(delivery);
        }

        deliveries.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("ERR unavailable: the cluster has no leader at the moment")]
    [InlineData("ERR outcome unknown")]
    public async Task Put_AfterAnErrorOfACutOffNode_UsesTheNextServerOnceAllResponsesHaveArrived(string error)
    {
        await using FakeServer alone = new();
        await using FakeServer others = new FakeServer().Serve(static _ => "OK");
        await using WalrusClient client = new(Of(alone, others));
        Task[] inFlight = [client.PutAsync("logs", "a").AsTask(), client.PutAsync("logs", "b").AsTask()];
        using FakePeer peer = await alone.AcceptAsync();
        await peer.ReadAsync(inFlight.Length);
        await peer.AnswerAsync(error);
        await Should.ThrowAsync<WalrusException>(inFlight[0].Soon());

        Task later = client.PutAsync("logs", "c").AsTask();
        await peer.AnswerAsync("OK");

        (await peer.TryReadAsync()).ShouldBeNull();
        await Task.WhenAll(inFlight[1], later).Soon();
    }

    [Fact]
    public async Task Read_FollowerWhoseServerCannotAnswerForAWhile_GoesOn()
    {
        MiniBroker broker = new();
        broker.Put("first");
        int refusals = 0;
        await using FakeServer server =
            new FakeServer().ServeBytes(request => refusals++ < 3 ? "ERR unavailable"u8.ToArray() : broker.Respond(request));
        await using WalrusClient client = new(server.Options);

        await foreach (LogEntry entry in client.ReadAsync("logs", ReadFrom.Start, new ReadOptions { Follow = true }))
        {
            entry.Offset.ShouldBe(0);
            break;
        }

        refusals = 0;
        await Should.ThrowAsync<ServerErrorException>(async () =>
        {
            await foreach (LogEntry entry in client.ReadAsync(
                "logs", ReadFrom.Start, new ReadOptions { Follow = true, RetryFor = TimeSpan.Zero }))
            {
            }
        });
    }

    [Fact]
    public async Task Request_OfATopicThatIsNotThere_FailsWithItsName()
    {
        await using FakeServer server = new FakeServer().Serve(static _ => "ERR unknown topic orders");
        await using WalrusClient client = new(server.Options);

        UnknownTopicException missing =
            await Should.ThrowAsync<UnknownTopicException>(() => client.PutAsync("orders", "x").AsTask().Soon());

        (missing.Topic, missing.IsTransient, missing.Code).ShouldBe(("orders", false, ServerErrorCode.UnknownTopic));
        missing.ShouldBeAssignableTo<ServerErrorException>("programs that caught this before go on");
    }

    [Theory]
    [InlineData("a:1", "a:1")]
    [InlineData("a:1, [::1]:2,c:3", "a:1,[::1]:2,c:3")]
    [InlineData("walrus://a:1,b:2/", "a:1,b:2")]
    public void Address_WithSeveralServers_NamesThemAll(string text, string servers)
    {
        WalrusClientOptions options = new() { Address = text };

        (options.Address, string.Join(',', options.Servers), options.Host, options.Port).ShouldBe((servers, servers, "a", 1));
        options.Port = 9;
        options.Address.ShouldBe("a:9", "who names one server means that one");
    }

    [Theory]
    [InlineData("")]
    [InlineData("a:1,")]
    [InlineData("a:1,b")]
    [InlineData("walrus://a:1?other=1")]
    [InlineData("walrus://a:1?ca=no-such-file")]
    public void Address_ThatIsNone_SaysWhatIsWrong(string text) =>
        Should.Throw<FormatException>(() => new WalrusClientOptions { Address = text }).Message.ShouldNotBeEmpty();

    [Fact]
    public void Address_AWholeConnection_SaysTheLoginAndTls()
    {
        WalrusClientOptions options = new() { Address = "walrus://shop:p%40ss@node1:1,node2:2?tls=true" };
        options.Servers.ShouldBe([new ServerAddress("node1", 1), new ServerAddress("node2", 2)]);
        options.Security.ShouldBe(new ClientSecurity { User = "shop", Password = "p@ss", UseTls = true });
    }

    [Fact]
    public void Servers_MoreThanTheBound_AreRefused()
    {
        ServerAddress[] many = [.. Enumerable.Range(1, ServerAddress.ServersMax + 1).Select(port => new ServerAddress("a", port))];
        Should.Throw<ArgumentException>(() => new WalrusClient(new WalrusClientOptions { Servers = many }));
        new WalrusClient(new WalrusClientOptions { Servers = many[1..] }).Dispose();
    }

    /// <summary>Load balancers forget connections on which nobody speaks.</summary>
    [Fact]
    public void Connection_WithoutAWord_IsProbedBySystem()
    {
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);

        SocketKeepAlive.Set(socket, TimeSpan.FromSeconds(30));

        socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive).ShouldBe(1);
        socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime)
            .ShouldBe((int)SocketKeepAlive.ProbeAfter.TotalSeconds);
        socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval)
            .ShouldBe((int)SocketKeepAlive.ProbeEvery.TotalSeconds);
        (SocketKeepAlive.ProbeAfter < TimeSpan.FromMinutes(4) && ConnectionProbeAfter < TimeSpan.FromMinutes(4))
            .ShouldBeTrue("that is when the first load balancers forget");
    }

    private static WalrusClientOptions Of(params FakeServer[] servers)
    {
        WalrusClientOptions options = servers[0].Options;
        options.Servers = [.. servers.Select(server => new ServerAddress("127.0.0.1", server.Port))];
        return options;
    }
}
