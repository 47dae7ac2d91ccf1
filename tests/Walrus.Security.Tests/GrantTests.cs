using System.Collections.Immutable;

namespace Walrus.Security.Tests;

public sealed class GrantTests
{
    [Theory]
    [InlineData("shop", Operation.Write, "orders", true)]
    [InlineData("shop", Operation.Describe, "orders", true)] // Comes with write.
    [InlineData("shop", Operation.Read, "orders", false)]
    [InlineData("shop", Operation.Write, "orders-old", true)] // By its beginning.
    [InlineData("shop", Operation.Write, "order", false)]
    [InlineData("shop", Operation.Write, "orders-secret", false)] // Denied.
    [InlineData("shop", Operation.Read, "news", true)] // Every user may.
    [InlineData("nemo", Operation.Read, "news", true)]
    [InlineData("nemo", Operation.Write, "orders", false)]
    [InlineData("boss", Operation.Delete, "orders-secret", true)] // An administrator.
    [InlineData("auditor", Operation.Read, "whatever", true)] // All topics.
    [InlineData("auditor", Operation.DescribeConfigs, "whatever", false)]
    [InlineData("tuner", Operation.DescribeConfigs, "orders", true)]
    public void Rules_OfAWholeTable_Decide(string user, Operation operation, string topic, bool isAllowed)
    {
        AccessTable table = Apply(
            AccessTable.Empty,
            new SetUser(new User("boss") { IsAdministrator = true }),
            Topic("shop", Operation.Write, "orders"),
            Topic("shop", Operation.Write, "orders-", NamePattern.Prefix),
            Topic("shop", Operation.All, "orders-secret", isDenied: true),
            Topic("auditor", Operation.Read, Grant.Any),
            Topic("tuner", Operation.AlterConfigs, "orders"),
            Topic(Grant.Any, Operation.Read, "news"));
        table.Rules.Allows(user, "10.0.0.1", operation, ResourceKind.Topic, topic).ShouldBe(isAllowed);
        table.Rules.Allows(user, "10.0.0.1", operation, ResourceKind.Group, topic).ShouldBe(user == "boss");
    }

    [Fact]
    public void Rules_AHostThatIsNamed_HoldsForItAlone()
    {
        AccessTable table = Apply(
            AccessTable.Empty,
            new AddGrant(new Grant("shop", "10.0.0.1", ResourceKind.Topic, "orders", NamePattern.Literal, Operation.Read, false)));
        table.Rules.Allows("shop", "10.0.0.1", Operation.Read, ResourceKind.Topic, "orders").ShouldBeTrue();
        table.Rules.Allows("shop", "10.0.0.2", Operation.Read, ResourceKind.Topic, "orders").ShouldBeFalse();
    }

    [Fact]
    public void Rules_AnyTopic_IsAllowedWhenOneIs()
    {
        AccessTable table = Apply(
            AccessTable.Empty,
            Topic("shop", Operation.Write, "orders"),
            Topic("ghost", Operation.Write, "orders"),
            Topic("ghost", Operation.Write, Grant.Any, isDenied: true));
        table.Rules.AllowsAny("shop", "h", Operation.Write, ResourceKind.Topic).ShouldBeTrue();
        table.Rules.AllowsAny("shop", "h", Operation.Read, ResourceKind.Topic).ShouldBeFalse();
        table.Rules.AllowsAny("ghost", "h", Operation.Write, ResourceKind.Topic).ShouldBeFalse();
    }

    [Fact]
    public void Changes_AreAllOrNothing()
    {
        AccessTable table = Apply(AccessTable.Empty, new SetUser(new User("shop")));
        (AccessTable same, AccessRejection refusal) =
            AccessChanges.Apply(table, table.Version, [new SetUser(new User("other")), new SetUser(new User("bad\n"))]);
        (refusal, ReferenceEquals(same, table)).ShouldBe((AccessRejection.Invalid, true));
        AccessChanges.Apply(table, table.Version - 1, [new SetUser(new User("other"))]).Rejection.ShouldBe(AccessRejection.Changed);
        // A retry finds itself done.
        AccessChanges.Apply(table, table.Version - 1, [new SetUser(new User("shop"))]).ShouldBe((table, AccessRejection.None));
    }

    [Fact]
    public void Changes_ThatWouldLockEverybodyOut_AreRefused()
    {
        AccessChanges.Apply(AccessTable.Empty, 0, [new SetMode(AccessMode.Required)]).Rejection.ShouldBe(AccessRejection.NoAdministrator);
        AccessTable table =
            Apply(AccessTable.Empty, new SetUser(new User("boss") { IsAdministrator = true }), new SetMode(AccessMode.Required));
        AccessChanges.Apply(table, table.Version, [new DropUser("boss")]).Rejection.ShouldBe(AccessRejection.NoAdministrator);
        AccessChanges.Apply(table, table.Version, [new SetUser(new User("boss"))]).Rejection.ShouldBe(AccessRejection.NoAdministrator);
        AccessChanges.Apply(table, table.Version, [new SetUser(new User("next") { IsAdministrator = true }), new DropUser("boss")])
            .Rejection
            .ShouldBe(AccessRejection.None);
    }

    [Fact]
    public void User_ThatGoes_TakesItsGrantsAlong()
    {
        AccessTable table = Apply(
            AccessTable.Empty,
            new SetUser(new User("shop")),
            Topic("shop", Operation.Write, "orders"),
            Topic("other", Operation.Write, "orders"));
        Apply(table, new DropUser("shop")).Grants.ShouldHaveSingleItem().User.ShouldBe("other");
    }

    private static AddGrant Topic(
        string user, Operation operation, string topic, NamePattern pattern = NamePattern.Literal, bool isDenied = false) =>
        new(new Grant(user, Grant.Any, ResourceKind.Topic, topic, pattern, operation, isDenied));

    private static AccessTable Apply(AccessTable table, params ImmutableArray<AccessChange> changes)
    {
        (AccessTable after, AccessRejection refusal) = AccessChanges.Apply(table, table.Version, changes);
        refusal.ShouldBe(AccessRejection.None);
        return after;
    }
}
