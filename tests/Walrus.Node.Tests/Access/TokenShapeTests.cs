using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Configuration;
using Walrus.Broker.Security;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Security;
using Walrus.Testing;

namespace Walrus.Node.Tests.Access;

/// <summary>Locally minted tokens with the claims of Keycloak, Entra ID, Okta and Auth0.</summary>
public sealed class TokenShapeTests : IAsyncLifetime
{
    private const string Keycloak = """
        'aud':['walrus','account'],'sub':'7f3a','typ':'Bearer','azp':'app','scope':'openid walrus','preferred_username':'operator1',
        'groups':['/Data Team','/platform/ops'],'realm_access':{'roles':['viewer']},
        'resource_access':{'walrus':{'roles':['wrong']},'walrus.prod':{'roles':['operator']}}
        """;

    private const string EntraTwo =
        "'ver':'2.0','oid':'7f3a','sub':'x','azp':'app','scp':'walrus','preferred_username':'operator1','roles':['Walrus.Operator']";

    private const string EntraOne = "'ver':'1.0','oid':'7f3a','sub':'x','appid':'app','scp':'walrus','upn':'operator1','groups':['91c2']";

    private const string Okta =
        "'ver':1,'sub':'7f3a','uid':'00u1','cid':'app','scp':['openid','walrus'],'name':'operator1','groups':['ops']";

    private const string Auth0 = "'sub':'7f3a','azp':'app','scope':'openid walrus','name':'operator1','permissions':['operator']";

    private TestIssuer _issuer = null!;
    private ClusterMetadata _state = ClusterMetadata.Empty;

    private TokenOptions Strict => _issuer.Options with { GroupsClaims = ["groups"], Clients = ["app"], RequiredScope = "walrus" };

    public async ValueTask InitializeAsync() => _issuer = await TestIssuer.StartAsync();

    public async ValueTask DisposeAsync() => await _issuer.DisposeAsync();

    [Theory]
    [InlineData(Keycloak, "sub", "groups", "/Data Team,/platform/ops")]
    [InlineData(Keycloak, "sub", "realm_access.roles,resource_access.walrus.prod.roles", "operator,viewer")]
    [InlineData(Okta, "sub", "groups", "ops")]
    [InlineData(Auth0, "sub", "permissions", "operator")]
    [InlineData(EntraOne, "oid", "groups", "91c2")]
    [InlineData(EntraTwo + ",'hasgroups':true", "oid", "roles", "Walrus.Operator")]
    [InlineData(EntraTwo + ",'https://acme.example/team':'a b'", "oid", "https://acme.example/team,absent", "a b")]
    public async Task Token_OfAProvider_HasItsUserAndGroups(string claims, string userClaim, string groupsClaims, string groups)
    {
        TokenOptions options = Strict with { UserClaim = userClaim, GroupsClaims = groupsClaims.Split(',') };

        ValidatedToken token = (await CheckAsync(claims, options)).Token.ShouldNotBeNull();

        (token.User, token.DisplayName).ShouldBe(("7f3a", "operator1"));
        token.Groups.ShouldBe(groups.Split(','), ignoreOrder: true);
    }

    [Theory]
    [InlineData(EntraTwo + ",'_claim_names':{'groups':'src1'}", "too many groups")]
    [InlineData(EntraTwo + ",'hasgroups':true", "too many groups")]
    [InlineData(EntraTwo + ",'groups':{'a':1}", "not a string or an array")]
    [InlineData(EntraOne + ",'iss':'https://sts.windows.net/t/','aud':'api://walrus'", "requestedAccessTokenVersion")]
    [InlineData("'sub':'a','aud':'account'", "audience is 'account', but --token-audience requires 'walrus'")]
    [InlineData("'sub':'a','azp':'wiki'", "client is 'wiki', but --token-client allows only 'app'")]
    [InlineData("'sub':'a','cid':'wiki'", "client is 'wiki'")]
    [InlineData("'sub':'a','azp':'wiki','cid':'app'", "client is 'wiki'")]
    [InlineData("'sub':'a','azp':'app','scope':'walrus.read'", "scopes are 'walrus.read', but --token-scope requires 'walrus'")]
    public async Task Token_WithAWrongClaim_IsRejectedWithTheReason(string claims, string reason) =>
        (await CheckAsync(claims, Strict)).Failure.ShouldNotBeNull().Reason.ShouldContain(reason);

    [Theory]
    [InlineData("sub", "'sub':'a','typ':'ID'", "IdTokens")]
    [InlineData("email", "'email':'a@acme.example','email_verified':false", "UnverifiedEmail")]
    public async Task RiskyToken_ByDefault_NeedsTheFlag(string userClaim, string claims, string risk)
    {
        TokenOptions options = _issuer.Options with { UserClaim = userClaim };
        TokenRisks allowed = Enum.Parse<TokenRisks>(risk);

        (await CheckAsync(claims, options with { AllowedRisks = ~allowed })).Failure!.Reason.ShouldContain("--token-allow");
        (await CheckAsync(claims, options with { AllowedRisks = allowed })).Failure.ShouldBeNull();
    }

    [Fact]
    public async Task Token_WithoutGroupsFromAnyClient_CannotAvoidAGroupDeny()
    {
        Grant deny = new("interns", "*", ResourceKind.Topic, "*", NamePattern.Literal, Operation.All, true) { IsGroup = true };
        _state = _state with { Access = _state.Access with { Grants = [deny] } };

        (await CheckAsync(EntraTwo, Strict)).Failure.ShouldBeNull();
        (await CheckAsync(EntraTwo, _issuer.Options with { GroupsClaims = ["groups"] })).Failure!.Reason.ShouldContain("--token-client");
        (await CheckAsync(EntraOne, _issuer.Options)).Failure!.Reason.ShouldContain("--token-groups-claim");
    }

    [Fact]
    public async Task Token_WithClaimsOfRandomTypes_HasEitherAUserOrAReason()
    {
        string[] names = ["sub", "groups", "azp", "scp", "typ", "name", "_claim_names", "aud", "iss", "exp", "nbf"];
        string[] values = ["null", "''", "'app'", "-1", "1e99", "253402300799", "true", "[]", "[null,{}]", "{'groups':[1]}"];
        Random random = new(1);
        Authenticator authenticator = Create(_issuer.Options with { GroupsClaims = ["groups", "name.groups", ".", "a."] });
        for (int run = 0; run < 200; run++)
        {
            IEnumerable<string> claims = random.GetItems(names, 2).Union(["sub"])
                .Select((name, index) => $"'{name}':{(index < 2 ? values[random.Next(values.Length)] : "'a'")}");

            (ValidatedToken? token, LoginFailure? failure) = await authenticator.CheckAsync(_issuer.Sign(string.Join(',', claims)));

            (token is null).ShouldBe(failure is not null);
        }
    }

    [Fact]
    public async Task Keys_AfterARestartInAnOutage_ComeFromTheCacheOfTheSameIssuer()
    {
        using TempDirectory folder = new();
        (await RestartAsync(_issuer.Options)).ShouldBeNull();

        _issuer.IsDown = true;

        (await RestartAsync(_issuer.Options)).ShouldBeNull();
        (await RestartAsync(_issuer.Options with { Issuer = new(_issuer.Options.Issuer, "other") }))!.IsTransient.ShouldBeTrue();

        async Task<LoginFailure?> RestartAsync(TokenOptions options) =>
            (await Create(options, folder.File("keys")).CheckAsync(_issuer.Make("shop", issuer: options.Issuer.OriginalString))).Failure;
    }

    private ValueTask<(ValidatedToken? Token, LoginFailure? Failure)> CheckAsync(string claims, TokenOptions options) =>
        Create(options).CheckAsync(_issuer.Sign(claims));

    private Authenticator Create(TokenOptions options, string? cacheFile = null) => new(
        () => _state,
        Broker.Hosting.TokenKeys.Prepare(options, TimeProvider.System, cacheFile)(NullLoggerFactory.Instance),
        new AuditLog(NullLoggerFactory.Instance),
        TimeProvider.System);
}
