using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Frontends.Http;
using Walrus.Broker.Security;
using Walrus.Cluster.Metadata;
using Walrus.Security;

namespace Walrus.Node.Tests.Http;

public sealed class MetricsLoginTests
{
    [Theory]
    [InlineData("http", "only over TLS")]
    [InlineData("https", "describe permission")]
    public async Task Metrics_ForARemoteClientWithoutALogin_NameTheCause(string scheme, string cause)
    {
        AccessTable table = AccessTable.Empty with { Mode = AccessMode.Required };
        SecurityContext open =
            SecurityContext.Of(() => ClusterMetadata.Empty, false, null, NullLoggerFactory.Instance, TimeProvider.System);
        HttpLogin login = new(open with { Authorizer = new(() => table, recovers: false, open.Audit) }, TimeProvider.System);
        DefaultHttpContext request =
            new() { Connection = { RemoteIpAddress = IPAddress.Parse("192.0.2.1") }, Request = { Scheme = scheme } };

        (await login.AuthorizeMetricsAsync(request)).ShouldNotBeNull().ShouldContain(cause);
        request.Response.StatusCode.ShouldBe(401);
    }

    [Theory]
    [InlineData("rebound.example", HttpStatusCode.MisdirectedRequest)]
    [InlineData("walrus.example", HttpStatusCode.OK)]
    [InlineData("10.0.0.1", HttpStatusCode.OK)]
    public async Task Metrics_WithoutLogins_AreServedOnlyUnderTheNodesNames(string host, HttpStatusCode expected)
    {
        await using NodeFixture node = await NodeFixture.StartAsync(new() { HttpAllowedHosts = ["walrus.example"] });
        using HttpClient http = new() { DefaultRequestHeaders = { Host = host } };

        using HttpResponseMessage response = await http.GetAsync(new Uri($"http://{node.Host.Http}/metrics"));

        response.StatusCode.ShouldBe(expected);
    }
}
