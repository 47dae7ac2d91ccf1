using System.Net.Http.Json;
using System.Text;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests.Tools;

public sealed class AuditTests
{
    private const string Password = "a-long-password";

    private static readonly WalrusBrokerOptions Secured = new()
    {
        AdminPassword = Password,
        Topics = [new("orders")],
        Users = [new("ops", Password) { IsAdministrator = true }, new("app", Password) { Grants = [WalrusGrant.Consume("ord*")] }],
    };

    [Fact]
    public async Task Changes_ThroughEachFrontEnd_AreLoggedOnceWithTheirUserAndValues()
    {
        await using Workbench bench = await Workbench.StartAsync(Secured);
        await using WalrusClient native = LogIn(bench, "ops", node: 1);
        using KafkaLine kafka = await LogInAsync(bench.Cluster.AddressOf(1), "admin", Password);
        using HttpClient http = new() { BaseAddress = bench.Cluster.HttpAddressOf(1) };
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"ops:{Password}")));

        await native.CreateTopicAsync("t", 2, new SettingsPatch().WithConfig("retention.ms", "9000"));
        await native.RegisterAsync("t");
        await CallAsync(kafka, "IncrementalAlterConfigs", 1, ConfigOf(2, "t", "retention.ms", 5000));
        await http.PatchAsJsonAsync("api/v1/topics/t", new { retention_age = 1000 });
        await http.PatchAsJsonAsync("api/v1/topics/t", new { retention_age = 7, dry_run = true });
        await native.CreatePartitionsAsync("t", 3);
        await CallAsync(kafka, "DeleteTopics", 4, "'names':['t','missing'],'timeout':9000");
        await CallAsync(kafka, "IncrementalAlterConfigs", 1, ConfigOf(32, "g", "consumer.session.timeout.ms", 9000));
        await native.ChangeAccessAsync(new AccessPatch { Grants = [new("app", "write", "topic", "a", IsPrefix: true)] });
        await http.PostAsJsonAsync("api/v1/users", new { name = "app", password = "another secret", is_new = false });
        await http.PutAsJsonAsync("config", new { compatibility = "FULL" });

        bench.TakeAudit().ShouldBe(
        [
            "ops created topic t: partitions=2, partitioner=crc32, retention.ms=9000",
            "admin configured topic t: retention.ms: 9000 -> 5000",
            "ops configured topic t: retention.ms: 5000 -> 1000",
            "ops added partitions to topic t: 2 -> 3",
            "admin deleted topic t: partitions=3, partitioner=crc32, retention.ms=1000",
            "admin configured group g: consumer.session.timeout.ms: 45000 -> 9000",
            "ops changed access: added the grant app from * may write topic a*",
            "ops changed access: changed user app: password: old -> new",
            "ops configured the schema registry: compatibility: default -> FULL",
        ]);

        static string ConfigOf(int type, string name, string config, int value) =>
            $"'resources':[{{'type':{type},'name':'{name}','configs':[{{'name':'{config}','value':'{value}'}}]}}]";
    }

    [Fact]
    public async Task GroupChanges_ThroughAnyNode_AreLoggedWithTheirUser()
    {
        await using Workbench bench = await Workbench.StartAsync(Secured, nodes: 3);
        await bench.Kit.SeedAsync("orders", "a", "b", "c");

        for (int node = 1; node <= 3; node++)
        {
            await using WalrusClient native = LogIn(bench, "ops", node);
            await native.ResetOffsetsAsync(new("g", GroupKind.Kafka, "orders", new LogPosition(LogPositionKind.Offset, node)));
            await native.DeleteKafkaGroupAsync("g");

            // A coordinator that moves meanwhile adds a line with an unknown outcome.
            string.Join('\n', bench.TakeAudit()).ShouldMention(
                $"ops set the offsets of group g: orders/0: none -> {node}", $"ops deleted group g: orders/0: {node} -> none");
        }
    }

    [Fact]
    public async Task Requests_WithoutAGrant_AreDeniedWithTheirResource()
    {
        await using Workbench bench = await Workbench.StartAsync(Secured);
        await using WalrusClient app = LogIn(bench, "app", node: 1);
        using KafkaLine kafka = await LogInAsync(bench.Cluster.AddressOf(1), "app", Password);
        SchemaDocument schema = new("JSON", "{}"u8.ToArray(), []);
        Func<Task>[] requests =
        [
            () => app.DeleteRecordsAsync(new("orders", new LogPosition(LogPositionKind.End))),
            () => app.RegisterSchemaAsync(new("orders-value", schema)),
            () => app.CheckSchemaAsync(new("secret-value", schema)),
            () => app.CheckSchemaAsync(new("orders-value", schema with { References = [new("x", "secret-key", 1)] })),
            () => app.CompareSchemasAsync(new("secret")),
            () => app.SetCompatibilityAsync(new("NONE", "orders-value")),
            () => app.SetCompatibilityAsync(new("NONE")),
            () => app.DeleteSubjectAsync(new("orders-value")),
        ];

        (await CallAsync(kafka, "Fetch", 11, Fetch(0))).Error().ShouldBe(KafkaError.None);
        await CallAsync(kafka, "Produce", 9, Produce(acks: -1));
        await CallAsync(kafka, "Heartbeat", 3, "'group':'g'");
        foreach (Func<Task> request in requests)
        {
            (await Should.ThrowAsync<ServerErrorException>(request)).Code.ShouldBe(ServerErrorCode.AccessDenied);
        }

        bench.TakeAudit().Select(line => line["app may not ".Length..]).ShouldBe(
        [
            "write topic orders (Produce request)", "read group g (Heartbeat request)", "delete records of topic orders",
            "register in subject orders-value", "read subject secret-value", "read subject secret-key", "read subject secret",
            "configure subject orders-value", "configure the schema registry", "delete subject orders-value",
        ]);
    }

    private static WalrusClient LogIn(Workbench bench, string user, int node) =>
        new(new WalrusClientOptions { Address = $"walrus://{user}:{Password}@{bench.Cluster.AddressOf(node)}" });
}
