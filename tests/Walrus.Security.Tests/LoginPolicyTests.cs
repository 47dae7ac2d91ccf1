namespace Walrus.Security.Tests;

public sealed class LoginPolicyTests
{
    private const string Name = "shop";
    private const string Subject = "CN=shop,O=Acme";

    [Theory]
    [InlineData(LoginBy.Password, true, "", false, false)]
    [InlineData(LoginBy.Password, false, "", false, false)]
    [InlineData(LoginBy.Password, true, "rules", true, false)]
    [InlineData(LoginBy.Password, false, "rules allow", true, false)]
    [InlineData(LoginBy.Password, true, "chosen allow", false, true)]
    [InlineData(LoginBy.Certificate, true, "allow", true, false)]
    [InlineData(LoginBy.Certificate, false, "", true, false)]
    [InlineData(LoginBy.Token, false, "rules chosen", false, true)]
    [InlineData(LoginBy.Token, true, "", false, true)]
    [InlineData(LoginBy.Token, true, "chosen", false, false)]
    [InlineData(LoginBy.Token, true, "chosen allow", false, true)]
    public void StoredUser_ByItsKindAndTheFlags_AdmitsOnlyWhatWasChosen(
        LoginBy kind, bool hasPassword, string flags, bool admitsCertificate, bool admitsToken)
    {
        User user = new(Name) { LoginBy = kind };
        user = hasPassword ? user.With(ScramCredential.Of(ScramMechanism.Sha256, "password", "salt"u8)) : user;
        AccessTable table = AccessTable.Empty with { Users = AccessTable.Empty.Users.Add(Name, user) };
        LoginPolicy policy = PolicyOf($"issuer {flags}");

        (policy.CheckCertificate(table, Name, Subject) is null).ShouldBe(admitsCertificate);
        (policy.CheckToken(table, Name) is null).ShouldBe(admitsToken);
    }

    [Theory]
    [InlineData(Name, Name, "", true)]
    [InlineData(Name, "cn=shop, O=Acme", "", true)]
    [InlineData(Name, "CN=shop,O=Other", "", false)]
    [InlineData(Name, "*", "", false)]
    [InlineData("*", "*", "", false)]
    [InlineData(Name, "*", "rules", true)]
    [InlineData(Name, Name, "issuer", false)]
    [InlineData(Name, Name, "issuer rules", true)]
    [InlineData(Name, Name, "issuer rules chosen", false)]
    [InlineData(Subject, Subject, "issuer rules chosen", true)]
    [InlineData("system:shop", "*", "issuer rules chosen", true)]
    public void Certificate_WithoutAUser_LogsInOnlyIfItsNameIsMeantForIt(string name, string granted, string flags, bool logsIn)
    {
        AccessTable table = AccessTable.Empty with
        {
            Grants = [new(granted, Grant.Any, ResourceKind.Topic, "orders", NamePattern.Literal, Operation.Read, IsDenied: false)],
        };

        (PolicyOf(flags).CheckCertificate(table, name, Subject) is null).ShouldBe(logsIn);
    }

    private static LoginPolicy PolicyOf(string flags) => new()
    {
        AcceptsTokens = flags.Contains("issuer", StringComparison.Ordinal),
        HasCertificateRules = flags.Contains("rules", StringComparison.Ordinal),
        HasChosenTokenNames = flags.Contains("chosen", StringComparison.Ordinal),
        AllowsPasswordUsers = flags.Contains("allow", StringComparison.Ordinal),
    };
}
