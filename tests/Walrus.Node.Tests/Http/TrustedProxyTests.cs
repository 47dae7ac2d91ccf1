using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http;
using Walrus.Broker.Security;
using Walrus.Node.Options;
using Walrus.Node.Tests.Access;

namespace Walrus.Node.Tests.Http;

public sealed class TrustedProxyTests
{
    [Theory]
    [InlineData("10.1.2.3", null, true, false)]
    [InlineData("10.1.2.3", "https", true, true)]
    [InlineData("::ffff:10.1.2.3", "HTTPS, https", true, true)]
    [InlineData("fd00::1", "https", true, true)]
    [InlineData("10.1.2.3", "http", false, false)]
    [InlineData("10.1.2.3", "https, http", false, false)]
    [InlineData("192.0.2.1", "https", false, false)]
    public void Request_ByAddressAndForwardedScheme_MayCarryAPassword(string address, string? scheme, bool isSecure, bool isHttps)
    {
        DefaultHttpContext context = new() { Connection = { RemoteIpAddress = IPAddress.Parse(address) } };
        context.Request.Headers["X-Forwarded-Proto"] = scheme;
        context.Request.Headers["X-Forwarded-For"] = "127.0.0.1";

        ProxiedRequest.Mark(context, Trusting("10.0.0.0/8, fd00::1").HttpTrustedProxies);

        ClientSession session = HttpLogin.Anonymous(context);
        (session.IsSecure, context.Request.IsHttps, session.IsLocal).ShouldBe((isSecure, isHttps, false));
        address.ShouldEndWith(session.Host);
    }

    [Theory]
    [InlineData("proxy.example")]
    [InlineData("1")]
    [InlineData("010.0.0.1")]
    [InlineData("10.0.0.0/33")]
    [InlineData("10.1.2.3/8")]
    public void Flag_WithAnInvalidRange_IsRejected(string range) =>
        Parse(range).ShouldBeOfType<OptionsOutcome.UsageError>().Line.ShouldMention("--http-trusted-proxy", range);

    [Fact]
    public async Task ProxyOnTheLoopback_WithoutLogins_GetsNeitherTheConsoleNorTheRegistry()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(Trusting("127.0.0.1"));

        (await node.HttpGetAsync("/api/v1/topics")).Status.ShouldBe(HttpStatusCode.Forbidden);
        (await node.HttpGetAsync("/subjects")).Status.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Theory]
    [InlineData("X-Forwarded-For", "1.1")]
    [InlineData("Forwarded", "1.1")]
    [InlineData("Via", "1.1")]
    [InlineData("Accept-Language", "1.0")]
    public async Task ProxyOnTheLoopback_ThatIsNotListed_IsNotLocal(string header, string version)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using HttpClient http = new() { DefaultRequestVersion = Version.Parse(version) };
        http.DefaultRequestHeaders.TryAddWithoutValidation(header, "any").ShouldBeTrue();

        foreach (string path in (string[])["api/v1/topics", "subjects"])
        {
            using HttpResponseMessage response = await http.GetAsync(new Uri($"http://{node.Host.Http}/{path}"));
            response.StatusCode.ShouldBe(HttpStatusCode.Forbidden, path);
        }
    }

    [Fact]
    public async Task TcpForwarderOnTheLoopback_ThatABrowserReachesAtAnotherAddress_IsNotLocal()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using HttpClient http = new() { DefaultRequestHeaders = { Host = "192.0.2.7:8081" } };

        using HttpResponseMessage response = await http.GetAsync(new Uri($"http://{node.Host.Http}/api/v1/topics"));

        response.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Theory]
    [InlineData("127.0.0.1", "https", true)]
    [InlineData("127.0.0.1", "http", false)]
    [InlineData("10.0.0.1", "https", false)]
    public void Request_OfAnUnlistedProxyOnThisMachine_NeedsTheLoopbackAndHttpsForAPassword(string address, string scheme, bool isSecure)
    {
        IPAddress own = IPAddress.Parse(address);
        DefaultHttpContext context = new() { Connection = { RemoteIpAddress = own, LocalIpAddress = own } };
        context.Request.Headers["X-Forwarded-Proto"] = scheme;

        ProxiedRequest.Mark(context, []);

        ClientSession session = HttpLogin.Anonymous(context);
        (session.IsSecure, session.IsLocal).ShouldBe((isSecure, false));
    }

    [Fact]
    public async Task ProxyOnTheLoopback_WhileAccessIsRecovered_NeedsALoginAndAGrant()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(
            Trusting("127.0.0.1") with { AdminPassword = "admin", RecoversAccess = true, IsConsoleSet = true, IsSchemaRegistrySet = true });
        await node.ChangeAsync(new() { Users = [SecuredNode.User("guest")] });

        foreach (string path in (string[])["api/v1/topics", "subjects", "metrics"])
        {
            (await node.HttpGetAsync("/" + path)).Status.ShouldBe(HttpStatusCode.Unauthorized, path);
            (await node.StatusAsync(SecuredNode.Basic("admin"), path)).ShouldBe(HttpStatusCode.OK, path);
        }

        (await node.StatusAsync(SecuredNode.Basic("guest"), "metrics")).ShouldBe(HttpStatusCode.Forbidden);
        using HttpClient http = new() { DefaultRequestHeaders = { { "X-Forwarded-Proto", "https" } } };
        using HttpResponseMessage login =
            await http.PostAsJsonAsync($"http://{node.Host.Http}/api/v1/login", new { user = "admin", password = "admin" });
        login.Headers.GetValues("Set-Cookie").ShouldHaveSingleItem().ShouldContain("; secure");
    }

    private static OptionsOutcome Parse(string proxies) =>
        CommandLine.Parse(["--http-trusted-proxy", proxies], new Dictionary<string, string>(), "test");

    private static NodeOptions Trusting(string proxies) => Parse(proxies).ShouldBeOfType<OptionsOutcome.Run>().Options;
}
