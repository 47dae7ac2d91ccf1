using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Frontends.Http.SignIn;
using Walrus.Broker.Hosting;
using Walrus.Broker.Security;
using Walrus.Node.SignIn;

namespace Walrus.Node.Tests.Access;

public sealed class SignInProviderTests
{
    private const string Body = "client_id=console&client_secret=a%3Ab%2B";
    private const string Header = "Basic Y29uc29sZTphJTNBYiUyQg=="; // console:a%3Ab%2B

    [Theory]
    [InlineData("['client_secret_basic']", Header, Header)]
    [InlineData("['client_secret_post']", Header, Body)]
    [InlineData("['client_secret_basic','client_secret_post']", Body, Body)]
    [InlineData("['client_secret_basic','client_secret_post']", Header, Body, Header)]
    [InlineData("null", Header, Body, Header)]
    [InlineData("['private_key_jwt']", Header)]
    public async Task Secret_ForAProvider_IsSentOnlyInTheWaysThatItLists(string listed, string accepted, params string[] sent)
    {
        await using TestIssuer issuer = await TestIssuer.StartAsync();
        issuer.AuthMethods = listed.Replace('\'', '"');
        issuer.AcceptedCredentials = accepted;
        SignInProvider provider = new(
            new("console", static () => "a:b+", PublicUrl: null, new OpenIdConnectFlow()),
            TokenKeys.Prepare(issuer.Options, TimeProvider.System)(NullLoggerFactory.Instance)!,
            new AuditLog(NullLoggerFactory.Instance));

        OAuthResponse response = await provider.PostAsync("token_endpoint", ("code", "c"));

        issuer.SentCredentials.ShouldBe(sent);
        (response.Problem is null).ShouldBe(sent.Contains(accepted), response.Problem);
    }

    [Fact]
    public async Task Secret_WhoseFileIsGone_StaysInUseAndIsLoggedOnce()
    {
        await using TestIssuer issuer = await TestIssuer.StartAsync();
        issuer.AcceptedCredentials = Body;
        using EventLog log = new();
        SignInProvider provider = new(
            new("console", static () => "a:b+", PublicUrl: null, new OpenIdConnectFlow()) { FindSecretProblem = static () => "Gone." },
            TokenKeys.Prepare(issuer.Options, TimeProvider.System)(NullLoggerFactory.Instance)!,
            new AuditLog(log));

        (await provider.PostAsync("token_endpoint", ("code", "c"))).Problem.ShouldBeNull();
        (await provider.PostAsync("token_endpoint", ("code", "c"))).Problem.ShouldBeNull();

        log.Events.ShouldBe([1725]);
    }
}
