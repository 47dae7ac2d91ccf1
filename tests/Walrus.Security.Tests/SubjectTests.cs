using System.Security.Cryptography.X509Certificates;

namespace Walrus.Security.Tests;

public sealed class SubjectTests
{
    [Theory]
    [InlineData("CN=app, OU=Pay Roll, O=Acme, S=Bavaria, C=DE", "CN=app,OU=Pay Roll,O=Acme,ST=Bavaria,C=DE")]
    [InlineData("CN=\"admin,OU=Kafka\", O=Acme", @"CN=admin\,OU\=Kafka,O=Acme")]
    [InlineData("E=a@b, CN=app", "1.2.840.113549.1.9.1=#1603614062,CN=app")]
    public void Subject_Formatted_FollowsRfc2253(string subject, string expected) =>
        SubjectName.Format(new X500DistinguishedName(subject)).ShouldBe(expected);

    [Theory]
    [InlineData("RULE:CN=([^,]+),O=Acme/$1/", "App")]
    [InlineData("RULE:^CN=(.*?),O=(.*)$/$1@$2/L", "app@acme")]
    [InlineData(@"RULE:CN=x/x/, RULE:CN=(\w+),.*/svc\/$1/U, DEFAULT", "SVC/APP")]
    [InlineData("RULE:CN=x/x/,DEFAULT", "CN=App,O=Acme")]
    [InlineData("RULE:CN=App|O=Acme/x/", null)]
    [InlineData("NONE", null)]
    public void Rules_MapByTheFirstMatchOfTheWholeSubject(string text, string? user)
    {
        SubjectRules.TryParse(text, out SubjectRules? rules).ShouldBeTrue();
        rules!.Map("CN=App,O=Acme").ShouldBe(user);
    }

    [Theory]
    [InlineData("")]
    [InlineData("CN=(.*)")]
    [InlineData("RULE:(/x/")]
    [InlineData("DEFAULT,RULE:a/b/X")]
    public void Rules_Malformed_AreRejected(string text) => SubjectRules.TryParse(text, out _).ShouldBeFalse();

    [Fact]
    public void Parsers_OnMutatedInput_NeverThrow()
    {
        Random random = new(9);
        for (int round = 0; round < 2000; round++)
        {
            byte[] subject = new X500DistinguishedName("CN=app, O=Acme").RawData;
            subject[random.Next(subject.Length)] = (byte)random.Next(256);
            char[] text = [.. @"RULE:CN=([^,]+),O=\w+/$1/L,DEFAULT"];
            text[random.Next(text.Length)] = text[random.Next(text.Length)];

            string formatted = SubjectName.Format(new X500DistinguishedName(subject)) ?? "";
            _ = SubjectName.Normalize(new string(text));
            _ = SubjectRules.TryParse(new string(text), out SubjectRules? rules) ? rules.Map(formatted) : null;
        }
    }

    [Theory]
    [InlineData("cn=app, o=Acme", "*", true, true)]
    [InlineData("CN=app", "*", false, true)]
    [InlineData("O=Acme,CN=app", "*", false, true)]
    [InlineData("CN=app,O=Other", "*", false, false)]
    [InlineData("app", "0:0:0:0:0:0:0:1", true, true)]
    public void Grant_InKafkasSpelling_Applies(string principal, string host, bool allows, bool denies)
    {
        Grant grant = new(principal, host, ResourceKind.Topic, "t", NamePattern.Literal, Operation.Read, IsDenied: false);
        Allows(grant).ShouldBe(allows);
        Allows(grant with { IsDenied = true }, grant with { User = "*", Host = "*" }).ShouldBe(!denies);

        static bool Allows(params Grant[] grants) => (AccessTable.Empty with { Grants = [.. grants] })
            .Rules.Allows("app", "CN=app,O=Acme", "::1", Operation.Read, ResourceKind.Topic, "t");
    }
}
