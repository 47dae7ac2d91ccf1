using System.Net;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Console.Tests.SignIn;

/// <summary>A provider as a company runs Keycloak: with a private CA, and perhaps without offline access.</summary>
[Trait("Native", "yes")]
public sealed class PrivateCaTests(PrivateCaCluster cluster) : IClassFixture<PrivateCaCluster>, IDisposable
{
    private readonly OpenIddictProvider _provider = (OpenIddictProvider)cluster.Reset();
    private readonly UserAgent _person = new(cluster.Consoles[0], cluster.Certificate);
    private readonly TempDirectory _home = new();

    public void Dispose()
    {
        _provider.ForbidsOfflineAccess = false;
        _person.Dispose();
        _home.Dispose();
    }

    [Fact]
    public async Task Console_WithTheCa_SignsInAndRefreshes()
    {
        _provider.ExpiresAtOnce = true;
        await _person.SignInAsync();
        int before = _provider.Refreshes;

        await _person.ExpectAsync(HttpStatusCode.OK, "api/v1/topics/orders");

        _provider.Refreshes.ShouldBe(before + 1);
    }

    [Fact]
    public async Task Cli_WithTheCaAtItsLogin_RefreshesAndLogsInWithoutTheFlag()
    {
        _provider.ExpiresAtOnce = true;
        (await cluster.RunCliAsync(_home, ["login"])).Errors.ShouldContain("--token-ca");

        await cluster.RunCliAsync(_home, ["login", "--token-ca", cluster.Authority.File], codes: 1, person: _person);

        (await cluster.RunCliAsync(_home, ["topics"])).Output.ShouldContain("orders");
        (await cluster.RunCliAsync(_home, ["login"], codes: 1, person: _person)).Output.ShouldStartWith("User:7f3a");
    }

    [Theory]
    [InlineData(2)]
    [InlineData(1, "--no-offline-access")]
    public async Task Cli_OfAPersonWithoutOfflineAccess_LogsIn(int codes, params string[] flags)
    {
        _provider.ForbidsOfflineAccess = true;

        Finished login = await cluster.RunCliAsync(_home, ["login", "--token-ca", cluster.Authority.File, .. flags], 0, codes, _person);

        login.Output.ShouldStartWith("User:7f3a");
    }
}
