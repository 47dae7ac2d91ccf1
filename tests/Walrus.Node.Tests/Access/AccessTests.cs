using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Walrus.Broker.Configuration;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Access;

/// <summary>A broker that serves only clients that log in.</summary>
public sealed class AccessTests : IAsyncLifetime
{
    private const string Password = "the admin's password";

    private NodeFixture _node = null!;
    private WalrusClient _admin = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await NodeFixture.StartAsync(new NodeOptions { AdminPassword = Password });
        _admin = Connect("admin", Password);
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _node.DisposeAsync();
    }

    [Fact]
    public async Task Client_WithoutALogin_IsToldWhatToDo_AndNothingElse()
    {
        using RawConnection client = await _node.ConnectAsync();
        (await client.AskAllAsync("PUT logs a", "TOPICS", "CLUSTER", "GET nothing"))
            .ForEach(response => response.ShouldBeError(ServerErrorCode.NotAuthenticated));
        (await client.AskAsync("AUTH OTHER")).ShouldBeError(ServerErrorCode.InvalidRequest, "SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN");
        (await client.AskAsync($"AUTH PLAIN {Base64($"\0admin\0{Password}")}")).ShouldBe("OK");
        (await client.AskAsync("PUT logs a")).ShouldBe("OK");
    }

    [Fact]
    public async Task Client_WithAWrongPassword_FailsAtOnce_WithWhateverItAsks()
    {
        await using WalrusClient client = Connect("admin", "wrong");
        LoginFailedException refused = await Should.ThrowAsync<LoginFailedException>(client.PutAsync("logs", "a").AsTask());
        refused.Reason.ShouldBe(AccessErrors.WrongNameOrPassword);
        (await Should.ThrowAsync<LoginFailedException>(client.ConnectAsync())).Reason.ShouldBe(AccessErrors.WrongNameOrPassword);
    }

    [Fact]
    public async Task User_SeesAndDoesWhatItIsGranted_FromThatMomentOn()
    {
        await MakeAsync("shop");
        await using WalrusClient shop = Connect("shop", "shop");
        (await shop.TopicsAsync()).ShouldBeEmpty();
        (await Should.ThrowAsync<ServerErrorException>(shop.PutAsync("logs", "a").AsTask()))
            .ShouldBeError(ServerErrorCode.AccessDenied, "shop", "write", "topic logs");
        // The same for a topic that is not there.
        (await Should.ThrowAsync<ServerErrorException>(shop.PutAsync("none", "a").AsTask()))
            .ShouldBeError(ServerErrorCode.AccessDenied, "shop", "write", "topic none");
        await _admin.ChangeAccessAsync(new AccessPatch { Grants = [new GrantDocument("shop", "write", "topic", "logs")] });
        await shop.PutAsync("logs", "a");
        (await shop.TopicsAsync()).ShouldHaveSingleItem().Name.ShouldBe("logs");
        await Should.ThrowAsync<ServerErrorException>(shop.GetAsync("logs").AsTask());
    }

    [Fact]
    public async Task User_DeletedWhileItWrites_IsRefusedWithItsNextRequest()
    {
        await MakeAsync("shop");
        await _admin.ChangeAccessAsync(new AccessPatch { Grants = [new GrantDocument("shop", "write", "topic", "*")] });
        await using WalrusClient shop = Connect("shop", "shop");
        await shop.PutAsync("logs", "a");
        await _admin.ChangeAccessAsync(new AccessPatch { DropUsers = ["shop"] });
        await Should.ThrowAsync<ServerErrorException>(shop.PutAsync("logs", "a").AsTask());
    }

    [Fact]
    public async Task LastAdministrator_CannotBeDeleted()
    {
        (await Should.ThrowAsync<ServerErrorException>(_admin.ChangeAccessAsync(new AccessPatch { DropUsers = ["admin"] }))).Message
            .ShouldMention("no administrator");
        (await _admin.AccessAsync()).Users.ShouldHaveSingleItem().Name.ShouldBe("admin");
    }

    [Fact]
    public async Task Access_OutlivesARestart()
    {
        await MakeAsync("shop");
        AccessDocument before = await _admin.AccessAsync();
        await _node.RestartAsync();
        await using WalrusClient admin = Connect("admin", Password);
        AccessDocument after = await admin.AccessAsync();
        after.Mode.ShouldBe("required");
        after.Users.Select(user => user.Name).ShouldBe(before.Users.Select(user => user.Name));
    }

    [Fact]
    public async Task Metrics_WantALogin_AndHealthDoesNot()
    {
        (await _node.HttpGetAsync("/readyz")).Status.ShouldBe(HttpStatusCode.OK);
        (await _node.HttpGetAsync("/metrics")).Status.ShouldBe(HttpStatusCode.Unauthorized);
        using HttpClient http = new();
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Base64($"admin:{Password}"));
        (await http.GetAsync(new Uri($"http://{_node.Host.Http}/metrics"))).StatusCode.ShouldBe(HttpStatusCode.OK);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Base64("admin:wrong"));
        (await http.GetAsync(new Uri($"http://{_node.Host.Http}/metrics"))).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
    }

    private WalrusClient Connect(string user, string password) => new(new WalrusClientOptions
    {
        Address = _node.Host.Client.ToString(),
        Security = new ClientSecurity { User = user, Password = password },
        ConnectTimeout = Wait.Timeout,
        RequestTimeout = Wait.Timeout,
    });

    /// <summary>Makes a user whose password is its name.</summary>
    private Task MakeAsync(string user)
    {
        Walrus.Security.ScramCredential stored = Walrus.Security.ScramCredential.Of(Walrus.Security.ScramMechanism.Sha256, user, "salt"u8);
        CredentialDocument credential =
            new("SCRAM-SHA-256", stored.Iterations, [.. stored.Salt], [.. stored.StoredKey], [.. stored.ServerKey]);
        return _admin.ChangeAccessAsync(new AccessPatch { Users = [new UserPatch(user) { IsNew = true, Credentials = [credential] }] });
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
