namespace Walrus.Security.Tests;

public sealed class DeletionTests
{
    private static readonly Grant Everyone = new("*", "*", ResourceKind.Topic, "*", NamePattern.Literal, Operation.Read, IsDenied: false);
    private static readonly Grant Denial = Everyone with { User = "app", Name = "secret", IsDenied = true };

    [Fact]
    public void User_Deleted_LosesItsAccess_AndKeepsItsDenials()
    {
        AccessTable table = Apply(AccessTable.Empty, new SetUser(new User("app")), new AddGrant(Everyone), new AddGrant(Denial));
        LoginTerms open = LoginTerms.At(table, "app");

        table = Apply(table, new RevokeUser("app"));

        table.Grants.ShouldContain(Denial);
        open.HoldIn(table, "app").ShouldBeFalse();
        bool logsIn = LoginTerms.At(table, "app").HoldIn(table, "app");
        (logsIn && table.Rules.Allows("app", "host", Operation.Read, ResourceKind.Topic, "news")).ShouldBeFalse();

        table = Apply(table, new SetUser(new User("app")));
        open.HoldIn(table, "app").ShouldBeFalse();
        LoginTerms.At(table, "app").HoldIn(table, "app").ShouldBeTrue();
    }

    [Theory]
    [InlineData("app", true)]
    [InlineData("system:app", false)]
    public void Grant_ForADeletedName_EnablesItOnlyIfNoUserCanHaveThatName(string name, bool isRevoked) =>
        Apply(AccessTable.Empty, new RevokeUser(name), new AddGrant(Everyone with { User = name })).IsRevoked(name).ShouldBe(isRevoked);

    [Fact]
    public void ScramExchange_WhoseCredentialIsDeletedHalfway_Fails()
    {
        ScramCredential? stored = ScramCredential.Of(ScramMechanism.Sha256, "password", "salt"u8);
        ScramServer server = new(ScramMechanism.Sha256, (_, _) => stored, "server", [1]);
        ScramClient client = new(ScramMechanism.Sha256, "app", "password", "client");
        byte[]? proof = client.Prove(server.Next(client.First).Token);
        stored = null;
        server.Next(proof).State.ShouldBe(LoginState.Failed);
    }

    private static AccessTable Apply(AccessTable table, params IEnumerable<AccessChange> changes) =>
        AccessChanges.Apply(table, table.Version, [.. changes]).Table;
}
