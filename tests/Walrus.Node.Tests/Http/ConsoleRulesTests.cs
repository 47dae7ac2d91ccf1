using System.Collections.Immutable;
using Walrus.Broker.Frontends.Http.Api;
using Walrus.Broker.Frontends.Http.Pages;

namespace Walrus.Node.Tests.Http;

/// <summary>Who may come in to the console, and how a browser's login is recognised.</summary>
public sealed class ConsoleRulesTests
{
    private static readonly HashSet<string> Names = new(StringComparer.OrdinalIgnoreCase) { "node1.example" };

    [Theory]
    [InlineData(true, true, "localhost", "same-origin", 0)]
    [InlineData(true, true, "127.0.0.1", "", 0)]
    [InlineData(true, true, "[::1]", "none", 0)]
    [InlineData(true, true, "NODE1.example", "same-origin", 0)]
    [InlineData(true, true, "evil.example", "same-origin", 421)] // A name of somebody else that was made to lead here.
    [InlineData(false, true, "evil.example", "same-origin", 0)] // It has no login to send along.
    [InlineData(true, false, "10.0.0.1", "", 403)]
    [InlineData(false, false, "10.0.0.1", "", 0)]
    [InlineData(true, true, "localhost", "cross-site", 403)]
    [InlineData(false, true, "localhost", "same-site", 403)]
    public void Refuse_ByWhereARequestComesFrom_Decides(bool isFree, bool isLocal, string host, string fetchSite, int status) =>
        Status(new ConsoleRequest { IsFree = isFree, IsLocal = isLocal, Host = host, FetchSite = fetchSite, IsApi = true })
            .ShouldBe(status);

    [Fact]
    public void Refuse_OtherMachines_WhenTheConsoleWasAskedFor_LetsThemIn() =>
        ConsoleRules.Reject(new ConsoleRequest { IsFree = true, Host = "10.0.0.1", FetchSite = "" }, Names, servesAll: true).ShouldBeNull();

    [Fact]
    public void Refuse_OtherMachinesAtAnOpenRegistry_NamesItsFlag() =>
        (ConsoleRules.Reject(new ConsoleRequest { IsFree = true, IsRegistry = true }, Names, servesAll: false)?.Reason)
            .ShouldNotBeNull().ShouldContain("--schema-registry on");

    [Fact]
    public void Reject_OtherMachinesDuringAccessRecovery_NamesThatFlag() =>
        (ConsoleRules.Reject(new ConsoleRequest { IsFree = true, RecoversAccess = true }, Names, servesAll: false)?.Reason)
            .ShouldNotBeNull().ShouldContain("--recover-access");

    [Theory]
    [InlineData("application/json", 0)]
    [InlineData("application/json; charset=utf-8", 0)]
    [InlineData("text/plain", 415)] // What a form of another page could send.
    [InlineData(null, 415)]
    public void Refuse_AChange_ThatIsNotJson_IsRefused(string? type, int status) =>
        Status(new ConsoleRequest { IsLocal = true, Host = "localhost", FetchSite = "", IsApi = true, IsChange = true, ContentType = type })
            .ShouldBe(status);

    [Fact]
    public void Cookie_OfALogin_HoldsUntilItsEndOrUntilThePasswordChanges()
    {
        DateTimeOffset now = DateTimeOffset.UnixEpoch.AddYears(50);
        ImmutableArray<byte> key = [1, 2, 3];
        string cookie = LoginCookie.Write("тема.a", now.AddHours(1), key);

        LoginCookie.Read(cookie, now, user => user == "тема.a" ? key : null).ShouldBe(("тема.a", now.AddHours(1)));
        LoginCookie.Read(cookie, now.AddHours(1), _ => key).ShouldBeNull();
        LoginCookie.Read(cookie, now, _ => [1, 2, 4]).ShouldBeNull();
        LoginCookie.Read(cookie, now, _ => null).ShouldBeNull();
        for (int index = 0; index < cookie.Length; index++)
        {
            string other = $"{cookie[..index]}{(cookie[index] == 'x' ? 'y' : 'x')}{cookie[(index + 1)..]}";
            LoginCookie.Read(other, now, _ => key).ShouldBeNull();
            LoginCookie.Read(cookie[..index], now, _ => key).ShouldBeNull();
        }

        LoginCookie.Read(null, now, _ => key).ShouldBeNull();
    }

    [Theory]
    [InlineData("topics", "topics", "")]
    [InlineData("topics/a%2Fb/entries?from=-5&contains=%3F", "topics|a/b|entries", "from=-5&contains=%3F")]
    [InlineData("topics/%D1%82%D0%B5%D0%BC%D0%B0", "topics|тема", "")]
    public void Parse_OfAPath_KeepsNamesWhole(string target, string parts, string query)
    {
        (string[] path, string rest) = ApiPaths.Parse(target);
        path.ShouldBe(parts.Split('|'));
        rest.ShouldBe(query);
    }

    private static int Status(ConsoleRequest visit) => ConsoleRules.Reject(visit, Names, servesAll: false)?.Status ?? 0;
}
