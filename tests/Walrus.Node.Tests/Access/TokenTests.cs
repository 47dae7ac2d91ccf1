using System.Net;
using System.Net.Http.Headers;
using Confluent.Kafka;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Configuration;
using Walrus.Broker.Security;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Node.Tests.Access;

/// <summary>Clients that log in with a token of a service.</summary>
public sealed class TokenTests : IAsyncLifetime
{
    private readonly NodeClock _time = new();
    private TestIssuer _issuer = null!;
    private NodeFixture _node = null!;

    public async ValueTask InitializeAsync()
    {
        _issuer = await TestIssuer.StartAsync();
        _node = await NodeFixture.StartAsync(new NodeOptions { AdminPassword = "admin", Tokens = _issuer.Options }, _time);
        await using WalrusClient admin = new(new WalrusClientOptions
        {
            Address = _node.Host.Client.ToString(),
            Security = new ClientSecurity { User = "admin", Password = "admin" },
            ConnectTimeout = Wait.Timeout,
        });
        await admin.ChangeAccessAsync(new AccessPatch
        {
            Grants =
            [
                new GrantDocument("shop", "write", "topic", "logs"),
                new GrantDocument("shop", "describe", "cluster", "kafka-cluster"),
            ],
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _issuer.DisposeAsync();
    }

    [Fact]
    public async Task Client_WithAToken_DoesWhatItsUserIsGranted()
    {
        await using WalrusClient shop = Connect(() => _issuer.Make("shop"));
        await shop.PutAsync("logs", "a");
        (await Should.ThrowAsync<ServerErrorException>(shop.GetAsync("logs").AsTask()))
            .ShouldBeError(ServerErrorCode.AccessDenied, "shop", "read", "topic logs");
    }

    [Theory]
    [InlineData("for another audience")]
    [InlineData("of another issuer")]
    [InlineData("with another key")]
    [InlineData("that has ended")]
    [InlineData("without a user")]
    [InlineData("that is none")]
    public async Task Client_WithATokenThatIsNotGood_IsRefused(string fault)
    {
        string token = fault switch
        {
            "for another audience" => _issuer.Make("shop", audience: "kafka"),
            "of another issuer" => _issuer.Make("shop", issuer: "http://127.0.0.1:1"),
            "with another key" => _issuer.Make("shop", key: TestIssuer.SecondKey),
            "that has ended" => _issuer.Make("shop", ends: DateTime.UtcNow.AddHours(-1)),
            "without a user" => _issuer.Make("shop", claim: "name"),
            _ => "shop",
        };
        await using WalrusClient client = Connect(() => token);
        (await Should.ThrowAsync<LoginFailedException>(client.ConnectAsync())).Reason.ShouldStartWith("invalid_token: ");
    }

    [Fact]
    public async Task KafkaClient_WithAToken_DoesWhatItsUserIsGranted()
    {
        using IProducer<Null, string> shop = new ProducerBuilder<Null, string>(new ProducerConfig
        {
            BootstrapServers = _node.Host.Client.ToString(),
            SecurityProtocol = SecurityProtocol.SaslPlaintext,
            SaslMechanism = SaslMechanism.OAuthBearer,
        })
            .SetOAuthBearerTokenRefreshHandler((client, _) =>
                client.OAuthBearerSetToken(_issuer.Make("shop"), DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds(), "shop"))
            .Build();
        (await shop.ProduceAsync("logs", new Message<Null, string> { Value = "a" })).Offset.Value.ShouldBe(0);
        (await Should.ThrowAsync<ProduceException<Null, string>>(shop.ProduceAsync("salaries", new Message<Null, string> { Value = "1" })))
            .Error.Code.ShouldBe(ErrorCode.TopicAuthorizationFailed);
    }

    [Fact]
    public async Task Client_WhoseTokenEnds_GoesOnWithANewOne()
    {
        int made = 0;
        await using WalrusClient shop = Connect(() => _issuer.Make("shop", ends: DateTime.UtcNow.AddHours(++made * 2)));
        await shop.PutAsync("logs", "a");
        _time.Shift = TimeSpan.FromHours(3);
        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => shop.PutAsync("logs", "b").AsTask()));
        made.ShouldBe(2);
    }

    [Fact]
    public async Task Metrics_WithAToken_AreShown()
    {
        using HttpClient http = new();
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", _issuer.Make("shop"));
        (await http.GetAsync(new Uri($"http://{_node.Host.Http}/metrics"))).StatusCode.ShouldBe(HttpStatusCode.OK);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", _issuer.Make("shop", audience: "kafka"));
        (await http.GetAsync(new Uri($"http://{_node.Host.Http}/metrics"))).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task Keys_FromAFile_AreTakenToo()
    {
        using TempDirectory folder = new();
        string keys = folder.File("keys.json");
        await File.WriteAllTextAsync(keys, _issuer.Keys);
        JwtValidator desk =
            Broker.Hosting.TokenKeys.Prepare(_issuer.Options with { KeysFile = keys }, _time)(NullLoggerFactory.Instance)!;
        (await desk.CheckAsync(_issuer.Make("shop"))).Token!.Value.User.ShouldBe("shop");
    }

    [Theory]
    [InlineData("one")]
    [InlineData("two")]
    public async Task Token_SignedWithTheIssuersNewKey_WorksAtTheFirstTry(string keyId)
    {
        (await _node.StatusAsync(Bearer())).ShouldBe(HttpStatusCode.OK);
        _issuer.Rotate(keyId);
        (await _node.StatusAsync(Bearer())).ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task IssuerKeys_UnderManyReloads_ShareOneFetch_AndDropAWithdrawnKeyInTime()
    {
        ManualTime time = new();
        IssuerKeys keys = new(_issuer.Options, time, NullLogger<IssuerKeys>.Instance);
        await keys.GetAsync(reload: false);
        Task<TokenKeySet>[] reloads = [.. Enumerable.Range(0, 100).Select(_ => keys.GetAsync(reload: true).AsTask())];
        (await keys.GetAsync(reload: false)).Keys.Single().KeyId.ShouldBe("one");
        time.Advance(IssuerKeys.FetchInterval);
        (await Task.WhenAll(reloads)).Distinct().ShouldHaveSingleItem();

        _issuer.Rotate("two");
        time.Advance(IssuerKeys.MaxAge);
        (await keys.GetAsync(reload: false)).Keys.Single().KeyId.ShouldBe("two");
    }

    [Fact]
    public async Task IssuerKeys_KeptFresh_NeverMakeALoginWait_AndDropAWithdrawnKey()
    {
        ManualTime time = new();
        using CancellationTokenSource stop = new();
        IssuerKeys keys = new(_issuer.Options, time, NullLogger<IssuerKeys>.Instance);
        Task refreshing = keys.KeepFreshAsync(stop.Token);
        await time.WaitForArmedAsync(1);
        _issuer.Rotate("two");

        foreach (bool isDown in (bool[])[false, true, true])
        {
            _issuer.IsDown = isDown;
            time.Advance(IssuerKeys.RefreshInterval);
            keys.GetAsync(reload: false).AsTask().IsCompleted.ShouldBeTrue();
            await time.WaitForArmedAsync(1);
            (await keys.GetAsync(reload: false)).Keys.Single().KeyId.ShouldBe("two");
        }

        await stop.CancelAsync();
        await refreshing.Soon();
    }

    [Fact]
    public async Task Request_AfterItsTokenExpired_IsRejectedButNotAuditedAsADenial()
    {
        using LogRecorder log = new();
        ClientSession session = new("127.0.0.1", isSecure: true);
        session.Enter("shop", new() { Expires = _time.GetUtcNow() }, _time);

        new Authorizer(static () => Security.AccessTable.Empty, recovers: false, new AuditLog(log))
            .Authorize(session, RequestKind.Topics).ShouldNotBeNull();

        await log.UntilAsync("The login of shop at 127.0.0.1 has expired");
    }

    [Fact]
    public async Task KeyFile_Rewritten_IsReloaded_UnlessItIsBroken()
    {
        using TempDirectory folder = new();
        string file = folder.File("keys.json");
        await File.WriteAllTextAsync(file, _issuer.Keys);
        JwtValidator desk = Broker.Hosting.TokenKeys.Prepare(_issuer.Options with { KeysFile = file }, _time)(NullLoggerFactory.Instance)!;
        string old = _issuer.Make("shop");
        await File.WriteAllTextAsync(file, "{\"keys\":[");
        (await desk.CheckAsync(old)).Token.ShouldNotBeNull();

        _issuer.Rotate("two");
        await File.WriteAllTextAsync(file, _issuer.Keys);

        (await desk.CheckAsync(old)).Token.ShouldBeNull();
        (await desk.CheckAsync(_issuer.Make("shop"))).Token.ShouldNotBeNull();
    }

    [Fact]
    public async Task Token_OfADeletedUser_IsRejected()
    {
        await _node.ChangeAsync(new AccessPatch { DropUsers = ["shop"] });
        (await _node.StatusAsync(Bearer())).ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Theory]
    [InlineData("expired")]
    [InlineData("deleted")]
    [InlineData("new password")]
    public async Task LiveStream_WhoseLoginEnds_IsClosed(string cause)
    {
        using HttpClient http = new();
        http.DefaultRequestHeaders.Authorization = cause == "new password" ? SecuredNode.Basic("admin") : Bearer();
        using StreamReader events = new(await http.GetStreamAsync(new Uri($"http://{_node.Host.Http}/api/v1/live?of=topics")));

        if (cause == "expired")
        {
            _time.Shift = TimeSpan.FromHours(2);
        }
        else
        {
            await _node.ChangeAsync(
                cause == "deleted" ? new() { DropUsers = ["shop"] } : new() { Users = [SecuredNode.User("admin", "new")] });
        }

        await events.ReadToEndAsync().WaitAsync(Wait.Timeout);
    }

    private AuthenticationHeaderValue Bearer() => new("Bearer", _issuer.Make("shop"));

    private WalrusClient Connect(Func<string> token) => new(new WalrusClientOptions
    {
        Address = _node.Host.Client.ToString(),
        Security = new ClientSecurity { Token = _ => ValueTask.FromResult(token()) },
        ConnectTimeout = Wait.Timeout,
        RequestTimeout = Wait.Timeout,
    });
}
