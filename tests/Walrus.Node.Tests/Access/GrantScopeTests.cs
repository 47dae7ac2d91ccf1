using Walrus.Broker.Configuration;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Node.Tests.Access;

/// <summary>A grant allows only what its arguments name.</summary>
public sealed class GrantScopeTests : IAsyncLifetime
{
    private NodeFixture _node = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await NodeFixture.StartAsync(new NodeOptions { AdminPassword = "admin" });
        await _node.ChangeAsync(new() { Users = [SecuredNode.User("billing")] });
    }

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Theory]
    [InlineData("billing consume --group billing", "names no topic")]
    [InlineData("billing produce", "names no topic")]
    [InlineData("billing read --on group", "names no group")]
    [InlineData("billing consume billing --on group", "applies to topics")]
    [InlineData("billing all orders --on cluster", "cannot be limited")]
    [InlineData("billing describe orders --group shop", "--on group")]
    [InlineData("billing read orders --deny --from host.example", "matches no client")]
    [InlineData("admin read orders --deny", "administrator")]
    public async Task GrantsAdd_ThatWouldAllowMoreThanItNames_AddsNothing(string arguments, string reason)
    {
        (int code, _, string errors) = await AddAsync(arguments);

        code.ShouldNotBe(0);
        errors.ShouldContain(reason);
        await using WalrusClient admin = _node.ClientOf("admin");
        (await admin.AccessAsync()).Grants.ShouldBeEmpty();
    }

    [Fact]
    public async Task Get_WithReadOnTheTopicAlone_LeavesTheRecordToOthers()
    {
        await using WalrusClient admin = _node.ClientOf("admin");
        await using WalrusClient billing = _node.ClientOf("billing");
        await admin.PutAsync("logs", "a");
        (await AddAsync("billing consume logs --group billing")).Code.ShouldBe(0);

        (await Should.ThrowAsync<ServerErrorException>(billing.GetAsync("logs").AsTask()))
            .ShouldBeError(ServerErrorCode.AccessDenied, "shared cursor", "group shared");

        (await AddAsync("billing consume logs --group shared")).Code.ShouldBe(0);
        (await billing.GetAsync("logs")).ShouldNotBeNull().ToArray().ShouldBe("a"u8.ToArray());
    }

    private Task<(int Code, string Output, string Errors)> AddAsync(string arguments) =>
        WalrusCli.EndAsync(default, ["grants", "add", .. arguments.Split(' '), "--addr", $"walrus://admin:admin@{_node.Host.Client}"]);
}
