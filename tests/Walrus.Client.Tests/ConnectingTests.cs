using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Client.Tests;

public sealed class ConnectingTests
{
    [Fact]
    public async Task Connect_NobodyListens_SaysWhereAndWhatToDo()
    {
        await using FakeServer server = new(isListening: false);
        await using WalrusClient client = new(server.Options);
        ConnectionFailedException failure = await Should.ThrowAsync<ConnectionFailedException>(() => client.ConnectAsync().Soon());
        failure.Address.Port.ShouldBe(server.Port);
        failure.Message.ShouldMention($"127.0.0.1:{server.Port}", "--client-port");
        failure.IsTransient.ShouldBeTrue();
        client.IsConnected.ShouldBeFalse();
    }

    [Fact]
    public async Task Connect_AgainAfterAFailure_DoesNotWaitForThePause()
    {
        await using FakeServer server = new(isListening: false);
        WalrusClientOptions options = server.Options;
        options.TimeProvider = new ManualTime(); // Pauses never end by themselves.
        await using WalrusClient client = new(options);
        await Should.ThrowAsync<ConnectionFailedException>(() => client.ConnectAsync().Soon());
        server.Listen();
        await client.ConnectAsync().Soon();
        client.IsConnected.ShouldBeTrue();
        await client.ConnectAsync().Soon();
    }

    [Fact]
    public async Task Request_BrokerComesUpLater_IsSentThen()
    {
        await using FakeServer server = new(isListening: false);
        ManualTime time = new();
        EventLog log = new();
        WalrusClientOptions options = server.Options;
        options.TimeProvider = time;
        options.LoggerFactory = log;
        await using WalrusClient client = new(options);
        Task put = client.PutAsync("logs", "x").Soon();
        for (int failures = 0; failures < 3; failures++)
        {
            await log.Seen(2);
            // The request's deadline and the pause.
            await time.WaitForArmedAsync(2).Soon();
            if (failures == 2)
            {
                server.Listen();
            }

            time.TryAdvanceToNext().ShouldBeTrue();
        }

        FakePeer peer = await server.AcceptAsync();
        await peer.ReadAsync();
        await peer.AnswerAsync("OK");
        await put;
    }

    [Fact]
    public async Task Request_BrokerNeverComes_FailsAsUnconnected()
    {
        await using FakeServer server = new(isListening: false);
        ManualTime time = new();
        EventLog log = new();
        WalrusClientOptions options = server.Options;
        options.TimeProvider = time;
        options.LoggerFactory = log;
        await using WalrusClient client = new(options);
        Task put = client.PutAsync("logs", "x").Soon();
        await log.Seen(2);
        time.Advance(options.RequestTimeout);
        await Should.ThrowAsync<ConnectionFailedException>(() => put);
    }

    [Fact]
    public async Task Peer_ThatDropsEachConnection_IsNotHammered()
    {
        await using FakeServer server = new();
        ManualTime time = new();
        EventLog log = new();
        WalrusClientOptions options = server.Options;
        options.TimeProvider = time;
        options.LoggerFactory = log;
        await using WalrusClient client = new(options);
        Task<string> state = client.StateJsonAsync("logs").Soon();
        for (int i = 0; i < 3; i++)
        {
            (await server.AcceptAsync()).Dispose();
            await log.Seen(3);
            await time.WaitForArmedAsync(2).Soon();
            state.IsCompleted.ShouldBeFalse();
            time.Advance(TimeSpan.FromMilliseconds(400));
        }

        FakePeer peer = await server.AcceptAsync();
        await peer.ReadAsync();
        await peer.AnswerAsync("{}");
        await state;
    }

    /// <summary>It says so to whoever connects, before anything is asked.</summary>
    [Fact]
    public async Task Broker_ThatIsFull_IsTriedAgainAfterAPause()
    {
        await using FakeServer server = new();
        ManualTime time = new();
        EventLog log = new();
        WalrusClientOptions options = server.Options;
        options.TimeProvider = time;
        options.LoggerFactory = log;
        await using WalrusClient client = new(options);
        await client.ConnectAsync().Soon();
        await (await server.AcceptAsync()).AnswerAsync("ERR too many connections");
        await log.Seen(3); // A lost connection, not a peer that does not speak the protocol.

        Task put = client.PutAsync("logs", "x").Soon();
        await time.WaitForArmedAsync(2).Soon(); // The request's deadline and the pause.
        time.Advance(options.ReconnectDelayMin);
        FakePeer peer = await server.AcceptAsync();
        await peer.ReadAsync();
        await peer.AnswerAsync("OK");
        await put;
    }

    [Fact]
    public async Task Requests_ToABrokerThatIsFull_AllFailAsNotDone()
    {
        await using FakeServer server = new();
        await using WalrusClient client = new(server.Options);
        Task[] requests = [client.PutAsync("logs", "1").Soon(), client.PutAsync("logs", "2").Soon(), client.StateAsync("logs").Soon()];
        using (FakePeer peer = await server.AcceptAsync())
        {
            await peer.ReadAsync(requests.Length);
            await peer.AnswerAsync("ERR too many connections");
        }

        foreach (Task request in requests)
        {
            ServerErrorException full = await Should.ThrowAsync<ServerErrorException>(() => request);
            (full.Code, full.IsTransient).ShouldBe((ServerErrorCode.TooManyConnections, true));
        }
    }

    [Fact]
    public async Task Dispose_FailsWhatWaits()
    {
        await using FakeServer server = new();
        WalrusClientOptions options = server.Options;
        options.MaxInFlight = 1;
        WalrusClient client = new(options);
        Task sent = client.PutAsync("logs", "1").Soon();
        Task waiting = client.PutAsync("logs", "2").Soon();
        FakePeer peer = await server.AcceptAsync();
        await peer.ReadAsync();
        await client.DisposeAsync().Soon();

        await Should.ThrowAsync<OutcomeUnknownException>(() => sent);
        await Should.ThrowAsync<ObjectDisposedException>(() => waiting);
        Should.Throw<ObjectDisposedException>(() => client.PutAsync("logs", "3").Soon());
        Should.Throw<ObjectDisposedException>(() => client.ConnectAsync());
        (await peer.TryReadAsync().Soon()).ShouldBeNull();
        client.IsConnected.ShouldBeFalse();
        await client.DisposeAsync().Soon();
    }

    [Fact]
    public async Task Dispose_WhileConnecting_Ends()
    {
        await using FakeServer server = new(isListening: false);
        EventLog log = new();
        WalrusClientOptions options = server.Options;
        options.TimeProvider = new ManualTime();
        options.LoggerFactory = log;
        WalrusClient client = new(options);
        Task put = client.PutAsync("logs", "1").Soon();
        await log.Seen(2);
        await client.DisposeAsync().Soon();
        await Should.ThrowAsync<ObjectDisposedException>(() => put);
    }
}
