namespace Walrus.Security.Tests;

public sealed class PrefixGrantTests
{
    [Theory]
    [InlineData(NamePattern.Literal, true)]
    [InlineData(NamePattern.Prefix, false)]
    public void PrefixGrant_WithADenyOfTheSameName_StillAllowsLongerNamesOnlyIfThatIsLiteral(NamePattern denied, bool expected)
    {
        Grant allow = new("shop", Grant.Any, ResourceKind.Topic, "orders", NamePattern.Prefix, Operation.Write, IsDenied: false);
        AccessTable table = AccessTable.Empty with { Grants = [allow, allow with { Pattern = denied, IsDenied = true }] };

        table.Rules.AllowsAny("shop", "10.0.0.1", Operation.Write, ResourceKind.Topic).ShouldBe(expected);
    }
}
