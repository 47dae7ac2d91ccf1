using Walrus.Client;
using Walrus.Testing;

namespace Walrus.Broker.Tests;

public sealed class JoinAccessTests
{
    private const string Password = "a long password";

    [Theory]
    [InlineData(null)]
    [InlineData("a wrong password")]
    public async Task Join_WithoutTheAdministratorsPassword_RegistersNoNode(string? password)
    {
        await using WalrusBroker first = await WalrusBroker.StartAsync(new() { AdminPassword = Password });

        Exception rejected = await Should.ThrowAsync<Exception>(JoinAsync(first, new() { AdminPassword = password }));

        rejected.Message.ShouldContain("--admin-password-file");
        (await NodesAsync(first)).ShouldBe([1]);
    }

    [Fact]
    public async Task Join_WithThePassword_Succeeds_AndARestartNeedsNoPassword()
    {
        using TempDirectory data = new();
        await using WalrusBroker first = await WalrusBroker.StartAsync(new() { AdminPassword = Password });
        await (await JoinAsync(first, new() { DataDirectory = data.Path, AdminPassword = Password })).DisposeAsync();

        await using WalrusBroker second = await JoinAsync(first, new() { DataDirectory = data.Path });

        (await NodesAsync(second)).ShouldBe([1, 2]);
    }

    [Fact]
    public async Task Join_OverTls_NeedsTheCertificateOfThatNodeId()
    {
        using TempDirectory files = new();
        string certificates = files.File("certs");
        await WalrusCli.RunAsync("certs", "new", certificates, "--node", "1=localhost", "--node", "2=localhost", "--node", "3=localhost");
        await WalrusCli.RunAsync("certs", "client", certificates, "walrus-node-2");
        string user = Directory.CreateDirectory(Path.Combine(certificates, "user")).FullName;
        File.Copy(Path.Combine(certificates, "ca.crt"), Path.Combine(user, "ca.crt"));
        foreach (string file in Directory.GetFiles(certificates, "*walrus-node-2.*", SearchOption.AllDirectories))
        {
            File.Copy(file, Path.Combine(user, "node" + Path.GetExtension(file)));
        }

        WalrusBrokerOptions With(string folder) => new() { CertificatesDirectory = Path.Combine(certificates, folder) };
        await using WalrusBroker first = await WalrusBroker.StartAsync(With("node-1") with { AdminPassword = Password });
        string authority = Path.Combine(certificates, "ca.crt");

        (await Should.ThrowAsync<Exception>(JoinAsync(first, With("user")))).Message.ShouldContain("DNS name walrus-node-2");
        (await Should.ThrowAsync<Exception>(JoinAsync(first, With("node-3")))).Message.ShouldContain("DNS name walrus-node-2");
        (await NodesAsync(first, authority)).ShouldBe([1]);

        await using WalrusBroker second = await JoinAsync(first, With("node-2"));
        (await NodesAsync(first, authority)).ShouldBe([1, 2]);
    }

    private static Task<WalrusBroker> JoinAsync(WalrusBroker member, WalrusBrokerOptions options) =>
        WalrusBroker.StartAsync(options with { NodeId = 2, Join = member.NodeAddress });

    private static async Task<IEnumerable<long>> NodesAsync(WalrusBroker broker, string? authority = null)
    {
        ClientSecurity admin = new() { User = "admin", Password = Password };
        await using WalrusClient client = new(new WalrusClientOptions
        {
            Address = broker.Address,
            Security = authority is null ? admin : admin.WithFiles(authority),
        });
        return (await client.ClusterAsync()).Nodes.Select(static node => node.Id);
    }
}
