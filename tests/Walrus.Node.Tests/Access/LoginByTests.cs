using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Walrus.Broker.Configuration;
using Walrus.Broker.Security;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Security;
using Walrus.Testing;
using Walrus.Testing.Network;
using Walrus.Testing.Programs;

namespace Walrus.Node.Tests.Access;

/// <summary>A user whose name both a certificate and a token can have.</summary>
public sealed class LoginByTests : IAsyncLifetime
{
    private const string Deployer = "deployer";
    private const string Subject = "CN=deployer";

    private readonly TestAuthority _authority = new("root");
    private TestIssuer _issuer = null!;
    private NodeFixture _node = null!;

    private ClientSecurity ByToken => TokenOf(Deployer);

    public async ValueTask InitializeAsync()
    {
        _issuer = await TestIssuer.StartAsync();
        _node = await StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _issuer.DisposeAsync();
        _authority.Dispose();
    }

    [Theory]
    [InlineData("certificate", "token")]
    [InlineData("token", "certificate")]
    public async Task Kind_OfAUser_AppliesToOpenAndNewConnections(string before, string after)
    {
        await CliAsync(_node, "users", "create", Deployer, "--no-password", "--role", "admin", "--login-by", before);
        await using WalrusClient open = _node.ClientOf(By(before));
        (await IsAdministratorAsync(open)).ShouldBeTrue();
        (await IsAdministratorAsync(_node, By(after))).ShouldBeFalse();

        await CliAsync(_node, "users", "login-by", Deployer, after);

        (await IsAdministratorAsync(open)).ShouldBeFalse();
        (await IsAdministratorAsync(_node, By(before))).ShouldBeFalse();
        (await IsAdministratorAsync(_node, By(after))).ShouldBeTrue();
    }

    [Theory]
    [InlineData("certificate", true)]
    [InlineData("certificate", false)]
    [InlineData("token", true)]
    [InlineData("token", false)]
    public async Task User_StoredWithoutAKind_LogsInOnlyAfterTheStepThatTheErrorNames(string kind, bool hasPassword)
    {
        await using NodeFixture node = await StartAsync("sub");
        UserPatch user = hasPassword ? SecuredNode.User(Deployer) : new(Deployer);
        await node.ChangeAsync(new() { Users = [user with { IsAdministrator = true }] });
        await using WalrusClient rejected = node.ClientOf(By(kind, "sub"));
        (await Should.ThrowAsync<WalrusException>(rejected.AccessAsync())).Message.ShouldContain($"users login-by {Deployer} {kind}");

        await CliAsync(node, "users", "login-by", Deployer, kind);

        (await IsAdministratorAsync(node, By(kind, "sub"))).ShouldBeTrue();
    }

    [Theory]
    [InlineData("certificate")]
    [InlineData("token")]
    public async Task Login_FromBeforeAPasswordUserTookItsName_DoesNotBecomeThatUser(string kind)
    {
        await using NodeFixture node = await StartAsync("sub", "RULE:CN=(.+)/$1/");
        await using WalrusClient early = node.ClientOf(By(kind, "sub"));
        (await early.GetIdentityAsync()).User.ShouldBe(Deployer);
        string other = kind == "token" ? "certificate" : "token";

        await CliAsync(node, "users", "create", Deployer, "--generate", "--role", "admin", "--login-by", other);

        (await IsAdministratorAsync(early)).ShouldBeFalse();
    }

    [Fact]
    public async Task Name_WithOnlyGrants_BelongsToTokensOnANodeWithAnIssuer()
    {
        await CliAsync(_node, "grants", "add", Deployer, "all", "--on", "cluster");
        await using WalrusClient certificate = _node.ClientOf(IssueCertificate());

        (await Should.ThrowAsync<ServerErrorException>(certificate.AccessAsync())).Message.ShouldContain("--login-by certificate");
        (await IsAdministratorAsync(_node, ByToken)).ShouldBeTrue();
    }

    [Fact]
    public async Task LoginByPassword_AfterACertificateWasAllowed_LeavesOnlyThePassword()
    {
        await _node.ChangeAsync(new() { Users = [SecuredNode.User(Deployer) with { IsAdministrator = true, LoginBy = "certificate" }] });

        await CliAsync(_node, "users", "login-by", Deployer, "password");

        (await IsAdministratorAsync(_node, IssueCertificate())).ShouldBeFalse();
        (await IsAdministratorAsync(_node, IssueCertificate() with { User = Deployer, Password = Deployer })).ShouldBeTrue();
    }

    [Fact]
    public async Task TokenLogin_FromBeforeTheUserExisted_DoesNotBecomeTheAdministrator()
    {
        await using WalrusClient early = _node.ClientOf(ByToken);
        (await early.GetIdentityAsync()).User.ShouldBe(Deployer);

        await CliAsync(_node, "users", "create", Deployer, "--no-password", "--role", "admin", "--login-by", "certificate");

        (await IsAdministratorAsync(early)).ShouldBeFalse();
    }

    [Fact]
    public async Task Limit_AfterOtherChangesAndARestore_StillRejectsTheToken()
    {
        using TempDirectory folder = new();
        await CliAsync(_node, "users", "create", Deployer, "--no-password", "--role", "admin", "--login-by", "certificate");
        await CliAsync(_node, "users", "limit", Deployer, "--send", "1000");
        await CliAsync(_node, "backup", folder.File("backup"));
        await using NodeFixture restored = await StartAsync();

        await CliAsync(restored, "restore", folder.File("backup"));

        await using WalrusClient client = restored.ClientOf(ByToken);
        (await Should.ThrowAsync<LoginFailedException>(client.ConnectAsync())).Reason.ShouldMention(Deployer, "with a token");
    }

    [Fact]
    public async Task SubjectGrant_OfALimitedUser_AppliesToTheCertificateAlone()
    {
        await using WalrusClient early = _node.ClientOf(TokenOf(Subject));
        await early.ConnectAsync();
        await CliAsync(_node, "users", "create", Deployer, "--no-password", "--login-by", "certificate");
        await CliAsync(_node, "grants", "add", $"User:{Subject}", "all", "--on", "cluster");
        (await IsAdministratorAsync(early)).ShouldBeFalse();

        await CliAsync(_node, "users", "create", Subject, "--no-password", "--login-by", "certificate");

        await using WalrusClient certificate = _node.ClientOf(IssueCertificate());
        (await IsAdministratorAsync(certificate)).ShouldBeTrue();
    }

    [Theory]
    [InlineData("deployer", Subject, false)]
    [InlineData("Doe, Jo", @"cn=Doe\, Jo, O=Acme", false)]
    [InlineData("deployer", "CN=ann,OU=deployer", true)]
    public void SubjectGrant_WithoutACertificate_AppliesUnlessItsUserIsLimited(string limited, string name, bool applies)
    {
        AccessTable table = AccessTable.Empty with
        {
            Users = AccessTable.Empty.Users.Add(limited, new User(limited) { LoginBy = LoginBy.Certificate }),
            Grants = [new(name, Grant.Any, ResourceKind.Topic, "orders", NamePattern.Literal, Operation.Read, IsDenied: false)],
        };

        table.Rules.Allows(name, "::1", Operation.Read, ResourceKind.Topic, "orders").ShouldBe(applies);
    }

    [Fact]
    public async Task Token_NamedLikeAGrantedSubject_IsRejectedUntilThatIsAUser()
    {
        await CliAsync(_node, "grants", "add", $"User:{Subject}", "all", "--on", "cluster");
        await using WalrusClient rejected = _node.ClientOf(TokenOf(Subject));
        (await Should.ThrowAsync<LoginFailedException>(rejected.ConnectAsync())).Reason.ShouldMention(Subject, "--login-by token");

        await CliAsync(_node, "users", "create", Subject, "--no-password", "--login-by", "token");

        await using WalrusClient accepted = _node.ClientOf(TokenOf(Subject));
        (await IsAdministratorAsync(accepted)).ShouldBeTrue();
    }

    [Fact]
    public async Task Token_LoggedInBeforeItsNameIsGrantedAsASubject_DoesNotGetTheGrant()
    {
        await using WalrusClient early = _node.ClientOf(TokenOf(Subject));
        await early.ConnectAsync();

        await CliAsync(_node, "grants", "add", $"User:{Subject}", "all", "--on", "cluster");

        (await IsAdministratorAsync(early)).ShouldBeFalse();
    }

    [Theory]
    [InlineData("preferred_username")]
    [InlineData("sub")]
    public async Task SubjectGrant_OfAUserThatTheRulesName_AppliesToTheCertificateAlone(string claim)
    {
        const string granted = "cn = deployer";
        await using NodeFixture node = await StartAsync(claim, "RULE:CN=(.+)/service-$1/");
        ClientSecurity byToken = TokenOf(granted, claim);
        await using WalrusClient early = node.ClientOf(byToken);
        await early.ConnectAsync();

        await CliAsync(node, "users", "create", $"service-{Deployer}", "--no-password", "--login-by", "certificate");
        await CliAsync(node, "grants", "add", $"User:{granted}", "all", "--on", "cluster");

        await using WalrusClient late = node.ClientOf(byToken);
        await using WalrusClient certificate = node.ClientOf(IssueCertificate());
        (await IsAdministratorAsync(early)).ShouldBeFalse();
        (await Should.ThrowAsync<LoginFailedException>(late.ConnectAsync())).Reason.ShouldContain("a certificate subject");
        (await IsAdministratorAsync(certificate)).ShouldBeTrue();
    }

    [Theory]
    [InlineData("sub", Subject)]
    [InlineData("preferred_username", "YW5uZQ==")]
    public void Token_OfAnEarlierSetup_KeepsItsGrantedName(string claim, string name)
    {
        AccessTable table = AccessTable.Empty with
        {
            Grants = [new(name, Grant.Any, ResourceKind.Topic, "orders", NamePattern.Literal, Operation.Read, IsDenied: false)],
        };
        ValidatedToken token = new(name, DateTimeOffset.MaxValue, new HashSet<string>(StringComparer.Ordinal));

        TokenPolicy.FindProblem(token, table, _issuer.Options with { UserClaim = claim }).ShouldBeNull();
    }

    [Theory]
    [InlineData(null)]
    [InlineData("token")]
    public async Task Restore_OverAnExistingUser_GivesItsTokenNoRightsOfTheCertificate(string? present)
    {
        using TempDirectory folder = new();
        await CliAsync(_node, "users", "create", Deployer, "--no-password", "--login-by", "certificate");
        await CliAsync(_node, "grants", "add", Deployer, "all", "--on", "cluster");
        await CliAsync(_node, "backup", folder.File("backup"));
        await using NodeFixture restored = await StartAsync();
        await restored.ChangeAsync(new() { Users = [new(Deployer) { LoginBy = present }] });

        string notes = await CliAsync(restored, "restore", folder.File("backup"));

        await using WalrusClient client = restored.ClientOf(ByToken);
        (await IsAdministratorAsync(client)).ShouldBeFalse();
        notes.ShouldMention($"users login-by {Deployer} certificate");
    }

    [Fact]
    public async Task Session_OfARejectedCertificate_HasTheReasonAndNoUser()
    {
        await CliAsync(_node, "users", "create", Deployer, "--no-password", "--login-by", "token");
        ClientSecurity security = IssueCertificate();
        using SocketsHttpHandler handler = new();
        handler.SslOptions.ClientCertificateContext = SslStreamCertificateContext.Create(security.Certificate!, null, offline: true);
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { security.Authorities![0] },
        };
        using HttpClient http = new(handler);

        JsonNode session = JsonNode.Parse(await http.GetStringAsync(new Uri($"https://{_node.Host.Http}/api/v1/session")))!;

        session["user"].ShouldBeNull();
        session["problem"]!.GetValue<string>().ShouldMention(Deployer, "with a certificate");
    }

    [Fact]
    public void Limit_OfAnUnknownUser_AdvisesToCreateIt()
    {
        AccessPatch patch = new() { Users = [new(Deployer) { IsNew = false, LoginBy = "token" }] };

        AccessMapper.Read(patch, AccessTable.Empty).Problem.ShouldNotBeNull().ShouldContain("--no-password");
    }

    [Fact]
    public void Limit_OfANameThatNoUserCanHave_AdvisesToMapIt()
    {
        AccessPatch patch = new() { Users = [new("a:b") { IsNew = false, LoginBy = "certificate" }] };

        AccessMapper.Read(patch, AccessTable.Empty).Problem.ShouldNotBeNull().ShouldContain("--client-cert-rules");
    }

    [Theory]
    [InlineData("any", "certificate, token or password")]
    [InlineData("password", "has no password")]
    public void Limit_ThatCannotBeStored_IsRejected(string kind, string reason) =>
        AccessMapper.Read(new AccessPatch { Users = [new(Deployer) { LoginBy = kind }] }, AccessTable.Empty)
            .Problem.ShouldNotBeNull().ShouldContain(reason);

    private static async Task<bool> IsAdministratorAsync(WalrusClient client)
    {
        try
        {
            return (await client.AccessAsync()).Users.Count > 0;
        }
        catch (Exception rejected) when (rejected is LoginFailedException or ServerErrorException)
        {
            return false;
        }
    }

    private static async Task<bool> IsAdministratorAsync(NodeFixture node, ClientSecurity security)
    {
        await using WalrusClient client = node.ClientOf(security);
        return await IsAdministratorAsync(client);
    }

    private ClientSecurity By(string kind, string claim = "preferred_username") =>
        kind == "token" ? TokenOf(Deployer, claim) : IssueCertificate();

    private ClientSecurity TokenOf(string user, string claim = "preferred_username") =>
        ClientSecurity.None.WithFiles(_authority.File) with { Token = _ => new(_issuer.Make(user, claim: claim)) };

    private ClientSecurity IssueCertificate()
    {
        TestCertificate own = _authority.Issue(Deployer, "unused.example");
        return ClientSecurity.None.WithFiles(_authority.File, own.Certificate, own.Key);
    }

    private Task<NodeFixture> StartAsync(string claim = "preferred_username", string? rules = null)
    {
        ClientCertificateOptions? certificates = null;
        (rules is null || ClientCertificateOptions.TryParse(rules, out certificates)).ShouldBeTrue();
        TestCertificate own = _authority.Issue("node", IPAddress.Loopback.ToString());
        return NodeFixture.StartAsync(new NodeOptions
        {
            AdminPassword = "admin",
            Tokens = _issuer.Options with { UserClaim = claim },
            ClientCertificates = certificates,
            ClientTls = new PeerTlsFiles(own.Certificate, own.Key, _authority.File),
            ClientTlsTakesPlain = true,
        });
    }

    /// <summary>Returns the command's warnings.</summary>
    private async Task<string> CliAsync(NodeFixture node, params string[] words)
    {
        (int code, _, string errors) =
            await WalrusCli.EndAsync(default, [.. words, "--addr", $"walrus://admin:admin@{node.Host.Client}", "--ca", _authority.File]);
        code.ShouldBe(0, errors);
        return errors;
    }
}
