using System.Net;
using System.Text;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Broker.Configuration;
using Walrus.Client;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Node.Tests.Access;

/// <summary>Tokens with groups, over Kafka, the native protocol and HTTP.</summary>
public sealed class GroupGrantTests : IAsyncLifetime
{
    private static readonly GrantDocument Ops = new("Group:ops", "all", "topic", "orders");

    /// <summary>Each HTTP route that needs a grant. Those that delete come last.</summary>
    private static readonly string[] Routes =
    [
        "GET cluster", "GET events", "GET access", "GET topics/orders", "GET topics/orders/entries", "GET groups/g", "GET /metrics",
        "GET /subjects/orders-value/versions", "POST /subjects/orders-value/versions {'schema':'x'}", "POST topics {'name':'orders'}",
        "GET trends", "GET nodes/1", "GET groups/g/configs", "GET tables/users", "GET tables/grants",
        "PATCH topics/orders {'acks':'quorum'}",
        "POST topics/orders/entries {'value':''}", "POST topics/orders/groups/g {'place':'start'}",
        "POST nodes/9 {'draining':true}", "POST admin/compact {'topic':'orders'}", "PATCH access {}",
        "POST users {'name':'u','password':''}", "DELETE topics/orders/groups/g {}", "DELETE topics/absent {}",
    ];

    private TestIssuer _issuer = null!;
    private NodeFixture _node = null!;

    private TokenOptions Tokens => _issuer.Options with { GroupsClaims = ["groups"], Clients = ["app"] };

    public async ValueTask InitializeAsync()
    {
        _issuer = await TestIssuer.StartAsync();
        _node = await StartAsync(Tokens);
        await using WalrusClient admin = _node.ClientOf("admin");
        await admin.CreateTopicAsync("orders");
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _issuer.DisposeAsync();
    }

    [Theory]
    [InlineData("shop", "Group:other", true)]
    [InlineData("Group:ops", "ops", true)]
    [InlineData("Group:shop", "other", false)]
    [InlineData("Group:ops", "shop", false)]
    [InlineData("shop", "Group:ops", false)]
    [InlineData("Group:ops", "Group:interns", false)]
    public async Task Token_WithAnAllowAndADeny_HasTheSameRightsOnEveryFrontEnd(string allowed, string denied, bool expected)
    {
        string token = TokenOf("ops", "interns");
        await _node.ChangeAsync(new() { Grants = [.. Everything(allowed, false), .. Everything(denied, true)] });
        await using WalrusClient native = Connect(_node, token);
        using SaslConnection kafka = await SaslConnection.OpenAsync(_node);
        (await kafka.LogInAsync(token)).ShouldBeNull();

        (await CanDescribeAsync(kafka)).ShouldBe(expected);
        ((await native.TopicsAsync()).Count > 0).ShouldBe(expected);
        foreach (string route in Routes)
        {
            (HttpStatusCode status, string body) = await SendAsync(_node, token, route);
            (status != HttpStatusCode.Forbidden).ShouldBe(expected, $"{route}: {status} {body}");
        }

        static GrantDocument[] Everything(string who, bool isDenied) =>
        [
            new(who, "all", "topic", "*", IsDenied: isDenied), new(who, "all", "group", "*", IsDenied: isDenied),
            new(who, "all", "cluster", "kafka-cluster", IsDenied: isDenied),
        ];
    }

    [Fact]
    public async Task Reauthentication_WithOtherGroups_ReplacesThem()
    {
        await _node.ChangeAsync(new() { Grants = [Ops] });
        using SaslConnection kafka = await SaslConnection.OpenAsync(_node);
        (await kafka.LogInAsync(TokenOf("ops"))).ShouldBeNull();
        (await CanDescribeAsync(kafka)).ShouldBeTrue();

        (await kafka.LogInAsync(TokenOf("other"))).ShouldBeNull();

        (await CanDescribeAsync(kafka)).ShouldBeFalse();
    }

    [Fact]
    public async Task RegexSubscription_OfAGroupsMember_MatchesTheGroupsTopics()
    {
        await _node.ChangeAsync(new() { Grants = [Ops, Ops with { Resource = "group" }] });
        await using WalrusClient admin = _node.ClientOf("admin");
        await admin.PutAsync("orders", "a");
        await admin.CreateTopicAsync("other");
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(new ConsumerConfig
        {
            BootstrapServers = _node.Host.Client.ToString(),
            SecurityProtocol = SecurityProtocol.SaslPlaintext,
            SaslMechanism = SaslMechanism.OAuthBearer,
            GroupId = "orders",
            GroupProtocol = Confluent.Kafka.GroupProtocol.Consumer,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        })
            .SetOAuthBearerTokenRefreshHandler((client, _) =>
                client.OAuthBearerSetToken(TokenOf("ops"), TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeMilliseconds(), "shop"))
            .Build();

        consumer.Subscribe("^o.*");

        (await Task.Run(() => consumer.Consume(Wait.Timeout))).Message.Value.ShouldBe("a");
        consumer.Assignment.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task GroupGrants_OfKafkaAndTheCli_SurviveAUsersDeletionAndARestore()
    {
        using TempDirectory folder = new();
        using IAdminClient kafka = _node.KafkaAdminOf("admin");
        await kafka.CreateAclsAsync([AclOf(AclPermissionType.Allow)]);
        await CliAsync(_node, "grants", "add", "Group:interns", "all", "orders", "--deny");
        await CliAsync(_node, "grants", "add", "User:Group:other", "all", "orders");
        await _node.ChangeAsync(new() { RevokedUsers = ["ops"] });
        await CliAsync(_node, "backup", folder.File("backup"));
        await using NodeFixture restored = await StartAsync(Tokens);

        await CliAsync(restored, "restore", folder.File("backup"));

        await using WalrusClient admin = restored.ClientOf("admin");
        (await admin.AccessAsync()).Grants
            .ShouldBe([Ops.ForUser("Group:other"), Ops with { User = "Group:interns", IsDenied = true }, Ops]);
        (await SendAsync(restored, TokenOf("ops"))).Status.ShouldBe(HttpStatusCode.OK);
        (await SendAsync(restored, TokenOf("ops", "interns"))).Status.ShouldBe(HttpStatusCode.Forbidden);
        (await SendAsync(restored, TokenOf("other"))).Status.ShouldBe(HttpStatusCode.Forbidden);

        static Task CliAsync(NodeFixture node, params string[] words) =>
            WalrusCli.RunAsync([.. words, "--addr", $"walrus://admin:admin@{node.Host.Client}"]);
    }

    [Fact]
    public async Task GroupDeny_WhileAnyClientsTokenIsAccepted_IsRejectedWithTheFix()
    {
        await using NodeFixture node = await StartAsync(Tokens with { Clients = [] });
        using IAdminClient kafka = node.KafkaAdminOf("admin");

        (await Should.ThrowAsync<ServerErrorException>(node.ChangeAsync(new() { Grants = [Ops with { IsDenied = true }] })))
            .Message.ShouldContain("--token-client");
        (await Should.ThrowAsync<CreateAclsException>(kafka.CreateAclsAsync([AclOf(AclPermissionType.Deny)])))
            .Results[0].Error.Reason.ShouldContain("--token-client");
    }

    [Fact]
    public async Task GroupDeny_WhenAdded_WarnsThatATokenCanOmitTheGroup() =>
        (await WalrusCli.NotesAsync(
            "grants", "add", "Group:interns", "all", "orders", "--deny", "--addr", $"walrus://admin:admin@{_node.Host.Client}"))
            .ShouldMention("Group:interns out of a token", "allow grants alone");

    [Fact]
    public async Task GroupDeny_WhileNoTokenHasTheGroupsClaim_IsReportedInTheStatus()
    {
        await using WalrusClient admin = _node.ClientOf("admin");
        await _node.ChangeAsync(new() { Grants = [Ops with { IsDenied = true }] });

        await SendAsync(_node, _issuer.Sign("'sub':'shop','azp':'app','roles':['ops']"));

        (await admin.ClusterAsync()).Warnings.ShouldHaveSingleItem().ShouldContain("no token with the claim groups");
        await SendAsync(_node, TokenOf("ops"));
        (await admin.ClusterAsync()).Warnings.ShouldBeNull();
    }

    [Fact]
    public async Task Token_BeyondALimitOrUnsigned_GetsTheReasonOnEveryFrontEnd()
    {
        string large = TokenOf(new string('x', 30_000));
        (string, string)[] cases =
        [
            (large, $"invalid_token: the token has {large.Length} bytes"),
            (TokenOf([.. Enumerable.Range(0, 1_001).Select(static number => $"{number}")]), "invalid_token: the token has 1001 groups"),
            ($"eyJhbGciOiJub25lIn0.{TokenOf().Split('.')[1]}.", "but one of RS256"),
        ];
        foreach ((string token, string reason) in cases)
        {
            await using WalrusClient native = Connect(_node, token);
            using SaslConnection kafka = await SaslConnection.OpenAsync(_node);

            (await kafka.LogInAsync(token)).ShouldNotBeNull().ShouldContain(reason);
            (await Should.ThrowAsync<LoginFailedException>(native.ConnectAsync())).Reason.ShouldContain(reason);
            (await SendAsync(_node, token)).Body.ShouldContain(reason);
        }
    }

    [Fact]
    public async Task Token_WhenTheIssuerFailsAfterTheNodesStart_LogsIn()
    {
        await Wait.UntilAsync(() => _issuer.HasServedKeys);
        _issuer.IsDown = true;

        await using WalrusClient native = Connect(_node, TokenOf("ops"));

        (await native.GetIdentityAsync()).Groups.ShouldBe(["ops"]);
    }

    [Fact]
    public async Task Token_OnANodeWithoutKeys_GetsOnlyRetriableErrors()
    {
        _issuer.IsDown = true;
        await using NodeFixture node = await StartAsync(Tokens);
        await using WalrusClient native = Connect(node, TokenOf());
        using SaslConnection kafka = await SaslConnection.OpenAsync(node);

        await Should.ThrowAsync<IOException>(kafka.LogInAsync(TokenOf()));
        await Should.ThrowAsync<ConnectionFailedException>(native.ConnectAsync());
        (await SendAsync(node, TokenOf())).Status.ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await node.StatusAsync(SecuredNode.Basic("admin"))).ShouldBe(HttpStatusCode.OK);
        await using WalrusClient admin = node.ClientOf("admin");
        (await admin.ClusterAsync()).Warnings.ShouldHaveSingleItem().ShouldContain("no token can log in");
        _issuer.IsDown = false;
        (await native.GetIdentityAsync()).User.ShouldBe("shop");
    }

    [Fact]
    public async Task TokenCallback_ThatThrowsOnce_IsCalledAgain()
    {
        int calls = 0;
        await using WalrusClient native = _node.ClientOf(
            new ClientSecurity { Token = _ => ++calls == 1 ? throw new InvalidOperationException("no identity yet") : new(TokenOf()) });

        (await native.GetIdentityAsync()).User.ShouldBe("shop");
    }

    private static Task<NodeFixture> StartAsync(TokenOptions tokens) =>
        NodeFixture.StartAsync(new NodeOptions { AdminPassword = "admin", Tokens = tokens });

    private static WalrusClient Connect(NodeFixture node, string token) => node.ClientOf(new ClientSecurity { Token = _ => new(token) });

    private static AclBinding AclOf(AclPermissionType permission) => new()
    {
        Pattern = new() { Type = ResourceType.Topic, Name = "orders", ResourcePatternType = ResourcePatternType.Literal },
        Entry = new() { Principal = "Group:ops", Host = "*", Operation = AclOperation.All, PermissionType = permission },
    };

    private static Task<bool> CanDescribeAsync(SaslConnection kafka) => kafka.CallAsync(
        ApiKey.Metadata,
        0,
        static to => to.Int32(0),
        static (ref KafkaReader from) =>
        {
            _ = from.Values(static (ref KafkaReader broker) => (broker.Int32(), broker.Text(), broker.Int32()));
            return from.Int32() > 0;
        });

    private static async Task<(HttpStatusCode Status, string Body)> SendAsync(
        NodeFixture node, string token, string route = "GET topics/orders")
    {
        string[] parts = route.Split(' ');
        using HttpClient http = new() { BaseAddress = new Uri($"http://{node.Host.Http}/api/v1/") };
        using HttpRequestMessage request = new(new HttpMethod(parts[0]), new Uri(parts[1], UriKind.Relative))
        {
            Headers = { Authorization = new("Bearer", token) },
            Content = parts is [_, _, var body] ? new StringContent(body.Replace('\'', '"'), Encoding.UTF8, "application/json") : null,
        };
        using HttpResponseMessage response = await http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private string TokenOf(params string[] groups) =>
        _issuer.Sign($"'sub':'shop','azp':'app','groups':[{string.Join(',', groups.Select(static group => $"'{group}'"))}]");
}
