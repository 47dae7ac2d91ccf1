using Walrus.Broker;
using Walrus.Broker.Configuration;
using Walrus.Client;
using Walrus.Node.Options;
using Walrus.Testing;

namespace Walrus.Node.Tests.Access;

/// <summary>A node with an administrator's password serves an open cluster only if the operator allows that.</summary>
public sealed class OpenClusterTests
{
    private const string Flag = "--allow-open-access";

    [Theory]
    [InlineData("a long password")]
    [InlineData("")]
    public async Task Broker_WithAPasswordOnAnOpenStore_StartsOnlyWithTheOption(string password)
    {
        using TempDirectory folder = new();
        await (await WalrusBroker.StartAsync(new() { DataDirectory = folder.Path, Topics = [new("payroll")] })).DisposeAsync();
        WalrusBrokerOptions options = new() { DataDirectory = folder.Path, AdminPassword = password };

        (await Should.ThrowAsync<Exception>(() => WalrusBroker.StartAsync(options))).Message.ShouldMention(Flag, "access required");

        await using WalrusBroker broker = await WalrusBroker.StartAsync(options with { AllowOpenAccess = true });
        await using WalrusClient anonymous = new(new WalrusClientOptions { Address = broker.Address });
        (await anonymous.TopicsAsync()).ShouldContain(static topic => topic.Name == "payroll");
    }

    [Fact]
    public async Task Node_WithAPassword_DoesNotJoinAnOpenClusterAndLeavesItWritable()
    {
        await using WalrusBroker first = await WalrusBroker.StartAsync();

        Exception rejected = await Should.ThrowAsync<Exception>(
            () => WalrusBroker.StartAsync(new() { NodeId = 2, Join = first.NodeAddress, AdminPassword = "a long password" }));

        rejected.Message.ShouldContain(Flag);
        await using WalrusClient client = new(new WalrusClientOptions { Address = first.Address });
        await client.RegisterAsync("orders");
        await client.PutAsync("orders", "a");
    }

    [Fact]
    public async Task AccessOpen_OnANodeThatWouldNotStartAgain_IsRejected()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(new NodeOptions { AdminPassword = "admin" });

        (await Should.ThrowAsync<ServerErrorException>(node.ChangeAsync(new() { Mode = "open" }))).Message.ShouldContain(Flag);

        await node.RestartAsync();
    }

    [Fact]
    public async Task NewCluster_WithAPasswordAndTheVariable_StillRequiresLogins()
    {
        Dictionary<string, string> variables = new() { ["WALRUS_ADMIN_PASSWORD"] = "admin", ["WALRUS_ALLOW_OPEN_ACCESS"] = "true" };
        NodeOptions options = CommandLine.Parse([], variables, "test").ShouldBeOfType<OptionsOutcome.Run>().Options;

        await using NodeFixture node = await NodeFixture.StartAsync(options);

        await using WalrusClient admin = node.ClientOf("admin");
        (await admin.AccessAsync()).Mode.ShouldBe("required");
        await admin.ChangeAccessAsync(new() { Mode = "open" });
    }
}
