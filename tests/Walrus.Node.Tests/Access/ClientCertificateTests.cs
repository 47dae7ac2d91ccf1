using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Walrus.Broker.Configuration;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Access;

/// <summary>Client certificates of a CA that also signs for others.</summary>
public sealed class ClientCertificateTests : IDisposable
{
    private readonly TestAuthority _root = new("company");

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task Subject_OutsideTheRules_IsNoLogin_ButMayUseAPassword()
    {
        await using NodeFixture node = await StartAsync("RULE:CN=([^,]+),OU=Kafka,O=Acme/$1/L");
        ClientSecurity member = Certificate("Admin,OU=Kafka,O=Acme");
        ClientSecurity outsider = Certificate("admin,OU=Sales,O=Acme");

        (await PutAsync(node, member)).ShouldBeNull();
        (await PutAsync(node, outsider)).ShouldBe(AccessErrors.LogIn);
        (await PutAsync(node, outsider with { User = "admin", Password = "admin" })).ShouldBeNull();
        (await MetricsAsync(node, member)).ShouldBe(HttpStatusCode.OK);
        (await MetricsAsync(node, outsider)).ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task Certificate_NamedLikeAUserWithAPassword_IsNoLoginOnAnyFrontEnd()
    {
        await using NodeFixture node = await StartAsync();
        TestCertificate files = _root.Issue("admin,OU=Printers", "client");
        ClientSecurity printer = Load(files);

        (await PutAsync(node, printer)).ShouldNotBeNull().ShouldContain("users login-by admin certificate");
        (await PutAsync(node, printer with { User = "admin", Password = "admin" })).ShouldBeNull();
        foreach (string path in (string[])["metrics", "subjects", "api/v1/topics"])
        {
            (HttpStatusCode status, string body) = await GetAsync(node, printer, path);
            status.ShouldBe(HttpStatusCode.Unauthorized, path);
            body.ShouldContain("users login-by admin certificate");
        }

        using TcpClient socket = new();
        await socket.ConnectAsync(node.Host.Client);
        await using SslStream kafka = new(socket.GetStream());
        await kafka.AuthenticateAsClientAsync(TlsOf(printer));
        await kafka.WriteAsync(Convert.FromHexString("0000000A" + "0010" + "0000" + "00000001" + "FFFF")); // ListGroups v0
        (await Record.ExceptionAsync(() => kafka.ReadExactlyAsync(new byte[1]).AsTask())).ShouldBeAssignableTo<IOException>();
    }

    [Fact]
    public async Task Grants_ThatNameASubject_AllowAndDeny()
    {
        await using NodeFixture node = await StartAsync();
        await node.ChangeAsync(new AccessPatch { Grants = [new("CN=app,O=Acme", "write", "topic", "*")] });
        (await PutAsync(node, Certificate("app,O=Acme"))).ShouldBeNull();
        (await PutAsync(node, Certificate("app,O=Other"))).ShouldNotBeNull();

        await node.ChangeAsync(new AccessPatch { Grants = [new("CN=app", "write", "topic", "logs", IsDenied: true)] });
        (await PutAsync(node, Certificate("app,O=Acme"))).ShouldNotBeNull();
    }

    [Fact]
    public async Task Certificate_OfADeletedUser_IsRejected_UntilTheUserIsCreatedAgain()
    {
        await using NodeFixture node = await StartAsync();
        ClientSecurity app = Certificate("app");
        UserPatch user = new("app") { LoginBy = "certificate" };
        await node.ChangeAsync(new AccessPatch { Users = [user], Grants = [new("*", "write", "topic", "*")] });
        await node.ChangeAsync(new AccessPatch { DropUsers = ["app"] });
        await node.RestartAsync();
        (await PutAsync(node, app)).ShouldBe(AccessErrors.LogIn);
        (await MetricsAsync(node, app)).ShouldBe(HttpStatusCode.Unauthorized);

        await node.ChangeAsync(new AccessPatch { Users = [user] });
        (await PutAsync(node, app)).ShouldBeNull();
    }

    [Fact]
    public async Task Intermediate_IsSentByTheClient_AndNeverDownloadedByTheNode()
    {
        using TcpListener web = new(IPAddress.Loopback, 0);
        web.Start();
        string[] urls = [$"http://{web.LocalEndpoint}/ca"];
        using TestAuthority intermediate = new("intermediate", _root);
        TestCertificate own = intermediate.Issue("admin", "client", extension: new X509AuthorityInformationAccessExtension(urls, urls));
        await using NodeFixture node = await StartAsync();
        await node.ChangeAsync(new AccessPatch { Users = [new("admin") { LoginBy = "certificate" }] });

        (await MetricsAsync(node, Load(own))).ShouldBe(HttpStatusCode.Unauthorized);
        await File.AppendAllTextAsync(own.Certificate, intermediate.Pem);
        (await PutAsync(node, Load(own))).ShouldBeNull();
        web.Pending().ShouldBeFalse();
    }

    /// <summary>Returns the node's error; null on success.</summary>
    private static async Task<string?> PutAsync(NodeFixture node, ClientSecurity security)
    {
        await using WalrusClient client = node.ClientOf(security);
        Exception? failure = await Record.ExceptionAsync(() => client.PutAsync("logs", "a").AsTask());
        return failure?.ShouldBeOfType<ServerErrorException>().Message;
    }

    private static async Task<HttpStatusCode> MetricsAsync(NodeFixture node, ClientSecurity security) =>
        (await GetAsync(node, security, "metrics")).Status;

    private static async Task<(HttpStatusCode Status, string Body)> GetAsync(NodeFixture node, ClientSecurity security, string path)
    {
        using SocketsHttpHandler handler = new() { SslOptions = TlsOf(security) };
        using HttpClient http = new(handler);
        using HttpResponseMessage response = await http.GetAsync(new Uri($"https://{node.Host.Http}/{path}"));
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private static SslClientAuthenticationOptions TlsOf(ClientSecurity security) => new()
    {
        TargetHost = "127.0.0.1",
        ClientCertificateContext = SslStreamCertificateContext.Create(security.Certificate!, null, offline: true),
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { security.Authorities![0] },
        },
    };

    private ClientSecurity Certificate(string name) => Load(_root.Issue(name, "client"));

    private ClientSecurity Load(TestCertificate own) => ClientSecurity.None.WithFiles(_root.File, own.Certificate, own.Key);

    private Task<NodeFixture> StartAsync(string rules = "")
    {
        TestCertificate own = _root.Issue("node", "127.0.0.1");
        return NodeFixture.StartAsync(new NodeOptions
        {
            AdminPassword = "admin",
            ClientTls = new PeerTlsFiles(own.Certificate, own.Key, _root.File),
            ClientTlsTakesPlain = true,
            ClientCertificates = ClientCertificateOptions.TryParse(rules, out ClientCertificateOptions? parsed) ? parsed : null,
        });
    }
}
