using System.Net;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Console.Tests.SignIn;

/// <summary>The cases that need oidc-provider's settings, some of them behind nginx.</summary>
[Trait("Run", "long")]
[Trait("Part", "sign-in")]
[Trait("Native", "yes")]
public sealed class OidcProviderTests(OidcProviderCluster cluster) : IClassFixture<OidcProviderCluster>
{
    private const string Orders = "api/v1/topics/orders";

    private readonly OidcProvider _provider = cluster.Reset();

    [Fact]
    public async Task AccessToken_ThatIsOpaque_IsRejectedWithTheFix()
    {
        using TempDirectory home = new();
        using UserAgent agent = new(cluster.Consoles[0]);
        _provider.IssuesOpaqueTokens = true;

        (await agent.ExpectAsync(HttpStatusCode.Forbidden, await agent.AuthorizeAsync())).ShouldContain("--sign-in-parameter");
        Finished login = await cluster.RunCliAsync(home, ["login"], codes: 1);

        login.Errors.ShouldMention("another account", "--sign-in-parameter");
    }

    [Theory]
    [InlineData(2_000, false)]
    [InlineData(8_000, true)]
    public async Task Session_BehindNginx_StartsRefreshesStreamsAndEnds(int refreshTokenChars, bool hasTheManualsBuffers)
    {
        await using Nginx nginx = await StartNginxAsync(hasTheManualsBuffers);
        using UserAgent agent = new(nginx.Root, nginx.Certificate);
        _provider.RefreshTokenChars = refreshTokenChars;
        _provider.ExpiresAtOnce = true;

        (await agent.SignInAsync()).ShouldBe("/");
        _provider.ExpiresAtOnce = false;
        await agent.ExpectAsync(HttpStatusCode.OK, Orders);
        using StreamReader events = await agent.OpenStreamAsync("api/v1/live?of=topics");
        await Wait.UntilAsync(async () => (await events.ReadLineAsync())!.Contains("orders", StringComparison.Ordinal));

        (await agent.ExpectAsync(HttpStatusCode.OK, "api/v1/logout", body: new { })).ShouldContain("id_token_hint=");
        await agent.ExpectAsync(HttpStatusCode.Unauthorized, Orders);
    }

    [Fact]
    public async Task SignIn_TooLargeForNginxsDefaults_LogsTheSetting()
    {
        await using Nginx nginx = await StartNginxAsync(hasTheManualsBuffers: false);
        using UserAgent agent = new(nginx.Root, nginx.Certificate);
        _provider.RefreshTokenChars = 3_000;

        await agent.ExpectAsync(HttpStatusCode.BadGateway, await agent.AuthorizeAsync("sign-in?prompt=consent"));

        await Wait.UntilAsync(() => cluster.Nodes.Any(static node => node.Log.Contains("proxy_buffer_size", StringComparison.Ordinal)));
    }

    private async Task<Nginx> StartNginxAsync(bool hasTheManualsBuffers)
    {
        Skip.IfMissing(Nginx.Missing);
        Nginx nginx = await Nginx.StartAsync(cluster.Nodes[0].Http, cluster.Nodes[1].Http, hasTheManualsBuffers);
        await _provider.RegisterAsync("console", "first", [.. cluster.Consoles, nginx.Root]);
        return nginx;
    }
}
