using System.Net;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Broker.Configuration;
using Walrus.Client;
using Walrus.Kafka;
using Walrus.Protocol;
using static Walrus.Node.Tests.Access.SecuredNode;

namespace Walrus.Node.Tests.Access;

/// <summary>Deleting users and changing their credentials, as seen from each front end.</summary>
public sealed class CredentialTests : IAsyncLifetime
{
    private NodeFixture _node = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await NodeFixture.StartAsync(new NodeOptions { AdminPassword = "admin", AllowsOpenAccess = true });
        await _node.ChangeAsync(new AccessPatch { Users = [User("app")], Grants = [new("*", "write", "topic", "*")] });
    }

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Theory]
    [InlineData("required", false)]
    [InlineData("required", true)]
    [InlineData("open", false)]
    public async Task Connections_OfADeletedUser_LoseAllAccess(string mode, bool isCreatedAgain)
    {
        using RawConnection native = await _node.ConnectAsync();
        using SaslConnection kafka = await SaslConnection.OpenAsync(_node, "app");
        (await native.AskAllAsync(Auth("app"), "PUT logs a")).ShouldBe(["OK", "OK"]);

        await _node.ChangeAsync(new AccessPatch { DropUsers = ["app"], Mode = mode });
        if (isCreatedAgain)
        {
            await _node.ChangeAsync(new AccessPatch { Users = [User("app", "another") with { IsAdministrator = true }] });
        }

        (await native.AskAllAsync("PUT logs b", "TOPICS")).ShouldAllBe(response => response == "ERR " + AccessErrors.LogIn);
        await Should.ThrowAsync<IOException>(kafka.ListGroupsAsync());
    }

    [Fact]
    public async Task Client_WhoseUserIsCreatedAgainWithItsPassword_LogsInAgain()
    {
        await using WalrusClient app = _node.ClientOf("app");
        await app.PutAsync("logs", "a");
        await _node.ChangeAsync(new AccessPatch { DropUsers = ["app"] });
        await _node.ChangeAsync(new AccessPatch { Users = [User("app")] });

        await Should.ThrowAsync<ServerErrorException>(app.PutAsync("logs", "b").AsTask());
        await app.PutAsync("logs", "c");
    }

    [Fact]
    public async Task Password_Changed_AppliesToTheNextHttpRequest_AndKeepsConnections()
    {
        using RawConnection native = await _node.ConnectAsync();
        (await native.AskAsync(Auth("app"))).ShouldBe("OK");
        (await _node.StatusAsync(Basic("app"))).ShouldBe(HttpStatusCode.OK);

        await _node.ChangeAsync(new AccessPatch { Users = [User("app", "new")] });

        (await _node.StatusAsync(Basic("app"))).ShouldBe(HttpStatusCode.Unauthorized);
        (await _node.StatusAsync(Basic("app", "new"))).ShouldBe(HttpStatusCode.OK);
        (await native.AskAsync("PUT logs a")).ShouldBe("OK");
    }

    [Fact]
    public async Task Reauthentication_AsAnotherUser_IsRejected()
    {
        using RawConnection native = await _node.ConnectAsync();
        (await native.AskAllAsync(Auth("app"), Auth("app"), Auth("admin"), "ACCESS")).Select(response => response![..2])
            .ShouldBe(["OK", "OK", "ER", "ER"]);

        using SaslConnection kafka = await SaslConnection.OpenAsync(_node, "app");
        (await kafka.LogInAsync("app", "app")).ShouldBe(KafkaError.None);
        (await kafka.LogInAsync("admin", "admin")).ShouldBe(KafkaError.SaslAuthenticationFailed);
        await Should.ThrowAsync<IOException>(kafka.ListGroupsAsync());
    }

    [Fact]
    public async Task Mechanisms_BothDeletedInOneRequest_EndThePassword()
    {
        using SaslConnection open = await SaslConnection.OpenAsync(_node, "app");
        using IAdminClient admin = _node.KafkaAdminOf("admin");

        await admin.AlterUserScramCredentialsAsync(DeleteBoth("app"));

        (await _node.StatusAsync(Basic("app"))).ShouldBe(HttpStatusCode.Unauthorized);
        await using WalrusClient scram = _node.ClientOf("app");
        await Should.ThrowAsync<LoginFailedException>(scram.ConnectAsync());
        await Should.ThrowAsync<IOException>(open.ListGroupsAsync());
    }

    [Theory]
    [InlineData(ScramMechanism.ScramSha256)]
    [InlineData(ScramMechanism.ScramSha512)]
    public async Task Plain_AfterOneMechanismChanged_AcceptsOnlyTheNewPassword(ScramMechanism mechanism)
    {
        using (IAdminClient admin = _node.KafkaAdminOf("admin"))
        {
            ScramCredentialInfo info = new() { Mechanism = mechanism, Iterations = 4096 };
            await admin.AlterUserScramCredentialsAsync(
                [new UserScramCredentialUpsertion { User = "app", ScramCredentialInfo = info, Password = [.. "new"u8] }]);
        }

        await _node.RestartAsync();
        using RawConnection native = await _node.ConnectAsync();
        (await native.AskAllAsync(Auth("app"), Auth("app", "new"))).ShouldBe(["ERR " + AccessErrors.WrongNameOrPassword, "OK"]);
    }

    [Fact]
    public async Task Credentials_OfTheLastAdministrator_CannotBeDeleted()
    {
        using IAdminClient admin = _node.KafkaAdminOf("admin");
        (await Should.ThrowAsync<AlterUserScramCredentialsException>(admin.AlterUserScramCredentialsAsync(DeleteBoth("admin"))))
            .Results.ShouldHaveSingleItem().Error.Code.ShouldBe(ErrorCode.PolicyViolation);
        await Should.ThrowAsync<ServerErrorException>(_node.ChangeAsync(new AccessPatch { Users = [new("admin") { Credentials = [] }] }));
        await Should.ThrowAsync<ServerErrorException>(
            _node.ChangeAsync(new AccessPatch { Users = [new("nobody") { IsAdministrator = true }], DropUsers = ["admin"] }));

        await _node.ChangeAsync(new AccessPatch { Users = [new("app") { IsAdministrator = true }] });
        await admin.AlterUserScramCredentialsAsync(DeleteBoth("admin"));
    }

    [Fact]
    public async Task DescribeUserScramCredentials_WithAnEmptyList_ReturnsAllUsers()
    {
        using IAdminClient admin = _node.KafkaAdminOf("admin");
        (await admin.DescribeUserScramCredentialsAsync([])).UserScramCredentialsDescriptions.Select(user => user.User)
            .ShouldBe(["admin", "app"]);
    }

    private static UserScramCredentialAlteration[] DeleteBoth(string user) =>
    [
        new UserScramCredentialDeletion { User = user, Mechanism = ScramMechanism.ScramSha256 },
        new UserScramCredentialDeletion { User = user, Mechanism = ScramMechanism.ScramSha512 },
    ];
}
