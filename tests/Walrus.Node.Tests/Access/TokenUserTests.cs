using System.Net;
using System.Net.Http.Json;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Broker.Configuration;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Node.Tests.Access;

/// <summary>A user who is limited to tokens, on a node whose people choose their names at the provider.</summary>
public sealed class TokenUserTests : IAsyncLifetime
{
    private const string Fix = "--token-allow password-users";

    private TestIssuer _issuer = null!;
    private NodeFixture _node = null!;

    public async ValueTask InitializeAsync() => _issuer = await TestIssuer.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _issuer.DisposeAsync();
    }

    [Fact]
    public async Task Password_ThatWouldLockOutTheTokens_IsRejectedOnEveryRoute()
    {
        await StartAsync();
        await CliAsync(0, "users", "create", "tok", "--no-password", "--login-by", "token");
        using IAdminClient kafka = _node.KafkaAdminOf("admin");
        ScramCredentialInfo scram = new() { Mechanism = ScramMechanism.ScramSha256, Iterations = 4096 };
        UserScramCredentialUpsertion upsertion = new() { User = "tok", ScramCredentialInfo = scram, Password = [.. "new"u8] };

        (await CliAsync(1, "users", "password", "tok", "--generate")).Errors.ShouldMention("tok", Fix);
        (await HttpAsync(HttpStatusCode.BadRequest, HttpMethod.Post, "users", new { name = "tok", password = "new", is_new = false }))
            .ShouldContain(Fix);
        (await Should.ThrowAsync<AlterUserScramCredentialsException>(kafka.AlterUserScramCredentialsAsync([upsertion])))
            .Results.ShouldHaveSingleItem().Error.Reason.ShouldContain(Fix);

        await using WalrusClient client = _node.ClientOf(new ClientSecurity { Token = _ => new(TokenOf("tok")) });
        (await client.GetIdentityAsync()).User.ShouldBe("tok");
    }

    [Theory]
    [InlineData("preferred_username", true)]
    [InlineData("sub", false)]
    public async Task Password_BesideWhichTokensWork_IsSetAndBothAreListed(string claim, bool allowsPasswordUsers)
    {
        await StartAsync(claim, allowsPasswordUsers ? TokenRisks.PasswordUsers : TokenRisks.None);
        await CliAsync(0, "users", "create", "tok", "--no-password", "--login-by", "token");

        (await CliAsync(0, "users", "password", "tok", "--generate")).Errors.ShouldBeEmpty();

        (await CliAsync(0, "users", "list")).Output.ShouldContain("SCRAM-SHA-512, token");
    }

    [Theory]
    [InlineData("create tok --generate", "login-by tok token")]
    [InlineData("create other --generate", "create tok --generate --login-by token")]
    public async Task Change_AfterWhichTokensAreRejected_WarnsAndListsNoToken(string setup, string change)
    {
        await StartAsync();
        (await CliAsync(0, ["users", .. setup.Split(' ')])).Errors.ShouldBeEmpty();

        (await CliAsync(0, ["users", .. change.Split(' ')])).Errors.ShouldMention("tok", Fix);

        (await CliAsync(0, "users", "list")).Output.ShouldNotContain("token");
    }

    [Fact]
    public async Task Http_OnALimitThatAdmitsNoToken_ReturnsTheWarning()
    {
        await StartAsync();
        await CliAsync(0, "users", "create", "tok", "--generate");
        var limit = new { users = new[] { new { name = "tok", login_by = "token" } } };

        (await HttpAsync(HttpStatusCode.OK, HttpMethod.Patch, "access", limit)).ShouldMention("warnings", Fix);
        (await HttpAsync(HttpStatusCode.OK, HttpMethod.Get, "tables/users")).ShouldContain("\"rejects_tokens\":true");
    }

    [Fact]
    public async Task Http_WithAMisspeltFieldOfAGrant_ChangesNothing()
    {
        await StartAsync();
        var patch = new { grants = new[] { new { user = "tok", operation = "read", resource = "topic", name = "*", deny = true } } };

        (await HttpAsync(HttpStatusCode.BadRequest, HttpMethod.Patch, "access", patch)).ShouldMention("deny", "is_denied");

        (await CliAsync(0, "grants", "list")).Output.ShouldNotContain("tok");
    }

    [Fact]
    public async Task Create_WithNoWayToLogIn_IsRejected()
    {
        await StartAsync();

        (await CliAsync(2, "users", "create", "tok", "--no-password")).Errors.ShouldContain("--login-by");
    }

    [Fact]
    public async Task LiveStream_WithARejectedToken_SendsTheReason()
    {
        await StartAsync();
        using HttpClient http = new();
        http.DefaultRequestHeaders.Authorization = new("Bearer", TokenOf("admin"));

        using StreamReader events = new(await http.GetStreamAsync(new Uri($"http://{_node.Host.Http}/api/v1/live?of=topics")));

        string? line;
        do
        {
            line = await events.ReadLineAsync().Soon();
        }
        while (line?.StartsWith("data:", StringComparison.Ordinal) == false);
        line.ShouldNotBeNull().ShouldMention("invalid_token", Fix);
    }

    private string TokenOf(string user) => _issuer.Make(user, claim: "preferred_username");

    private async Task StartAsync(string claim = "preferred_username", TokenRisks allowed = TokenRisks.None) =>
        _node = await NodeFixture.StartAsync(
            new NodeOptions { AdminPassword = "admin", Tokens = _issuer.Options with { UserClaim = claim, AllowedRisks = allowed } });

    private async Task<(string Output, string Errors)> CliAsync(int expectedCode, params string[] words)
    {
        (int code, string output, string errors) =
            await WalrusCli.EndAsync(default, [.. words, "--addr", $"walrus://admin:admin@{_node.Host.Client}"]);
        code.ShouldBe(expectedCode, errors);
        return (output, errors);
    }

    private async Task<string> HttpAsync(HttpStatusCode expected, HttpMethod method, string path, object? body = null)
    {
        using HttpClient http = new();
        using HttpRequestMessage request = new(method, $"http://{_node.Host.Http}/api/v1/{path}");
        request.Headers.Authorization = SecuredNode.Basic("admin");
        request.Content = body is null ? null : JsonContent.Create(body);
        using HttpResponseMessage response = await http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        response.StatusCode.ShouldBe(expected, text);
        return text;
    }
}
