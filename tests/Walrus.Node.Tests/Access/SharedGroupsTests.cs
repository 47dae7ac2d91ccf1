using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Security;
using Walrus.Cluster.Metadata;
using Walrus.Security;
using Walrus.Testing;

namespace Walrus.Node.Tests.Access;

/// <summary>Connections share the groups of their tokens.</summary>
public sealed class SharedGroupsTests
{
    private static readonly AccessTable Table = AccessTable.Empty with
    {
        Grants = [new Grant("ops", "*", ResourceKind.Topic, "*", NamePattern.Literal, Operation.Read, IsDenied: false) { IsGroup = true }],
    };

    private readonly Authenticator _authenticator = new(
        static () => ClusterMetadata.Empty with { Access = Table }, null, new AuditLog(NullLoggerFactory.Instance), new ManualTime());

    [Fact]
    public async Task Logins_WithEqualGroups_ShareTheGroupsAndTheGrantedGroups()
    {
        ClientSession first = await LogInAsync("ops", "dev");
        ClientSession second = await LogInAsync("dev", "ops");

        second.Terms.Groups.ShouldBeSameAs(first.Terms.Groups);
        second.GrantedGroups.ShouldBe(["ops"]);
        second.GrantedGroups.ShouldBeSameAs(first.GrantedGroups);
    }

    [Fact]
    public async Task Logins_WithDifferentGroups_KeepTheirOwnGroupsAndShareTheNames()
    {
        ClientSession first = await LogInAsync("ops", "a", "b");
        for (int other = 0; other < 200; other++)
        {
            await LogInAsync($"team-{other}");
        }

        ClientSession second = await LogInAsync("ops", "ab");

        first.Terms.Groups.ShouldBe(["ops", "a", "b"], ignoreOrder: true);
        second.Terms.Groups.ShouldBe(["ops", "ab"], ignoreOrder: true);
        second.Terms.Groups!.Single(static name => name == "ops").ShouldBeSameAs(first.Terms.Groups!.Single(static name => name == "ops"));
    }

    private async Task<ClientSession> LogInAsync(params string[] groups)
    {
        HashSet<string> parsed = [.. groups.Select(static name => new string(name.AsSpan()))];
        ClientSession session = new("127.0.0.1", isSecure: true);
        ValidatedToken token = new("worker", DateTimeOffset.MaxValue, parsed);
        (await _authenticator.LogInAsync(session, OAuthBearerMessage.Mechanism, token)).ShouldBeTrue();
        session.NeedsLogin(Table).ShouldBeFalse();
        return session;
    }
}
