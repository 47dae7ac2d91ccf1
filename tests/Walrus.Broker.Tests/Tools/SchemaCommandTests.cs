using System.Text;
using Avro;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Newtonsoft.Json.Linq;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;
using static Walrus.Broker.Tests.Schemas.RegistryClient;

namespace Walrus.Broker.Tests.Tools;

public sealed class SchemaCommandTests
{
    private const string Order = "{'customer':{'name':'Zoë'},'total':-19.90,'time':'2026-01-31T12:00:00.123Z','note':7}";

    private static readonly WalrusBrokerOptions Orders = new() { Topics = [new("orders")] };
    private static readonly SerializationContext Value = new(MessageComponentType.Value, "orders");

    [Fact]
    public async Task Subject_FromItsFirstVersionToItsDeletion_IsManagedByTheCli()
    {
        await using Workbench bench = await Workbench.StartAsync();
        bench.Write("1.avsc", Record("a"), Encoding.Unicode);
        bench.Write("2.avsc", Record("a", "b"));

        (await bench.CliAsync("schemas check s ~/1.avsc")).ShouldMention("compatible (BACKWARD)", "warning: subject 's' has no versions");
        (await bench.CliAsync("schemas register s ~/1.avsc")).ShouldBe("version 1, schema ID 1");
        (await bench.CliAsync("schemas register s - --type avro", Record("a"))).ShouldContain("nothing changed");
        (await bench.CliAsync("schemas check s ~/2.avsc", code: 4)).ShouldMention("incompatible (BACKWARD)", "R.b");
        (await bench.CliAsync("schemas register s ~/2.avsc", code: 1)).ShouldContain("R.b");
        await bench.CliAsync("schemas set-compatibility forward s");
        (await bench.CliAsync("schemas register s ~/2.avsc --output json")).ShouldBe("{'version':2,'id':2,'created':true}");
        (await bench.CliAsync("schemas diff s")).ShouldMatch(@"(?s)^--- version 1.*\n\+ +'name': 'b',");
        (await bench.CliAsync("schemas delete s --schema-version 2")).ShouldBe("soft-deleted version 2");

        bench.TakeAudit().Select(line => line["a client without a login ".Length..]).ShouldBe(
        [
            "registered version 1 of subject s: schema ID 1",
            "configured subject s: compatibility: default -> FORWARD",
            "registered version 2 of subject s: schema ID 2",
            "soft-deleted versions 2 to 2 of subject s",
        ]);
    }

    [Fact]
    public async Task Produce_WithAnAvroSchema_IsReadByConfluentsDeserializer()
    {
        await using Workbench bench = await Workbench.StartAsync(Orders);
        bench.Write("customer.avsc", "{'type':'record','name':'Customer','fields':[{'name':'name','type':'string'}]}");
        bench.Write("order.avsc", """
            {'type':'record','name':'Order','fields':[{'name':'customer','type':['null','Customer']},
              {'name':'total','type':{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}},
              {'name':'time','type':{'type':'long','logicalType':'timestamp-millis'}},{'name':'note','type':['null','string','long']}]}
            """);
        using CachedSchemaRegistryClient registry = new(new SchemaRegistryConfig { Url = bench.Cluster.SchemaRegistryUrl });

        ReadOnlyMemory<byte> bytes = await ProduceAsync(bench, "avsc", "Customer");

        GenericRecord order = await new AvroDeserializer<GenericRecord>(registry).DeserializeAsync(bytes, isNull: false, Value);
        ((GenericRecord)order["customer"])["name"].ShouldBe("Zoë");
        (order["total"], order["note"]).ShouldBe((new AvroDecimal(-19.90m), 7L));
        order["time"].ShouldBe(new DateTime(2026, 1, 31, 12, 0, 0, 123, DateTimeKind.Utc));
        (await bench.CliAsync("produce orders -q", "plain", code: 2)).ShouldContain("pass --schema orders-value");
        await bench.CliAsync("produce orders -q --raw", "plain");
        (await bench.CliAsync("consume orders --field customer.name=Zoë")).ShouldBe(Order);
    }

    [Fact]
    public async Task Produce_WithAJsonSchema_IsValidatedByConfluentsDeserializer()
    {
        await using Workbench bench = await Workbench.StartAsync(Orders);
        bench.Write("customer.json", "{'type':'object','properties':{'name':{'type':'string'}}}");
        // Confluent's validator converts doubles to decimals, which .NET does exactly. It finds no multiple of 0.01 in 19.90.
        bench.Write("order.json", """
            {'type':'object','properties':{'customer':{'$ref':'customer.json'},'total':{'type':'number','maximum':0},
              'time':{'type':'string','format':'date-time'},'note':{'oneOf':[{'type':'string'},{'type':'integer','multipleOf':7}]}}}
            """);
        using CachedSchemaRegistryClient registry = new(new SchemaRegistryConfig { Url = bench.Cluster.SchemaRegistryUrl });

        ReadOnlyMemory<byte> bytes = await ProduceAsync(bench, "json", "customer.json");

        JsonDeserializer<JObject> deserializer = new(registry, await registry.GetSchemaAsync(2));
        JToken.DeepEquals(await deserializer.DeserializeAsync(bytes, isNull: false, Value), JObject.Parse(Order)).ShouldBeTrue();
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task Produce_WithAProtobufSchema_IsReadByConfluentsPythonDeserializer()
    {
        Assert.SkipUnless(File.Exists(InstalledClients.Python), InstalledClients.Missing("confluent-kafka-python"));
        await using Workbench bench = await Workbench.StartAsync(Orders);
        bench.Write("customer.proto", "syntax = 'proto3'; message Customer { string name = 1; }");
        bench.Write("order.proto", """
            syntax = 'proto3'; import 'customer.proto'; import 'google/protobuf/timestamp.proto'; import 'confluent/types/decimal.proto';
            message Unused {}
            message Order {
              Customer customer = 1; confluent.type.Decimal total = 2; google.protobuf.Timestamp time = 3;
              oneof remark { string text = 4; sint64 note = 5; }
            }
            """);

        ReadOnlyMemory<byte> bytes = await ProduceAsync(bench, "proto", "customer.proto", " --schema-type Order");

        await using ChildProcess python = ChildProcess.Start(
            InstalledClients.Python,
            [InstalledClients.ProgramOf("read_protobuf.py"), bench.Cluster.SchemaRegistryUrl, Convert.ToHexString(bytes.Span)],
            bench.Folder.Path);
        Finished run = await python.FinishAsync();
        run.Output.Trim().ShouldBe("Zoë -19.90 2026-01-31T12:00:00.123Z note 7", run.Errors);
    }

    /// <summary>Registers both schemas, and produces one valid line and one invalid line. Returns the stored value.</summary>
    private static async Task<ReadOnlyMemory<byte>> ProduceAsync(Workbench bench, string extension, string reference, string options = "")
    {
        await bench.CliAsync($"schemas register customer ~/customer.{extension}");
        await bench.CliAsync($"schemas register orders-value ~/order.{extension} --reference {reference}=customer");
        string input = $"\uFEFF{Order}\r\n\r\n{Order.Replace("'Zoë'", "5", StringComparison.Ordinal)}\r\n";

        (await bench.CliAsync($"produce orders --schema orders-value{options}", input, code: 1))
            .ShouldMention("line 3", "$.customer.name: expected string, but found 5", "produced: 1 line");
        return (await bench.Kit.WaitForRecordsAsync("orders")).ShouldHaveSingleItem().ValueBytes!.Value;
    }
}
