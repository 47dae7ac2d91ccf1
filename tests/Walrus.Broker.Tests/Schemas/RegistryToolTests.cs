using Confluent.SchemaRegistry;
using Walrus.Client;
using Walrus.Testing;
using static Walrus.Broker.Tests.Schemas.RegistryClient;

namespace Walrus.Broker.Tests.Schemas;

public sealed class RegistryToolTests
{
    private const string OnBase = "'references':[{'name':'R','subject':'z-base','version':1}]";

    [Fact]
    public async Task ImportCycle_InANewSchemaIsRejected_ButAStoredOneIsRestored()
    {
        const string cyclic = "import public 'default'; message C { optional Typo x = 1; }";
        using TempDirectory folder = new();
        await using WalrusBroker source = await WalrusBroker.StartAsync(new() { SchemaRegistry = true });
        using RegistryClient registry = new(source.HttpAddress!);
        (await registry.RegisterAsync("orders-value", cyclic, "'schemaType':'PROTOBUF'")).ShouldMention("42201", "cycle");
        await registry.SendAsync("PUT mode", "{'mode':'IMPORT'}");
        (await registry.RegisterAsync("orders-value", cyclic, "'schemaType':'PROTOBUF','id':7,'version':1")).ShouldBe("7");
        await WalrusCli.RunAsync("backup", folder.Path, "--addr", source.Address);

        await using WalrusBroker target = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync("restore", folder.Path, "--addr", target.Address);

        await using WalrusClient client = new(new WalrusClientOptions { Address = target.Address });
        await client.CreateTopicAsync("orders");
        await client.PutAsync("orders", new byte[] { 0, 0, 0, 0, 7, 0 });
        (await WalrusCli.NotesAsync("export", "orders", "--decode", "--addr", target.Address)).ShouldMention("schema 7", "cycle");
    }

    [Fact]
    public async Task Import_ThatLeadsToAnEarlierVersionOfItsSubject_IsNoCycle()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { SchemaRegistry = true });
        using RegistryClient registry = new(broker.HttpAddress!);
        await registry.RegisterAsync("a", "message A {}", "'schemaType':'PROTOBUF'");
        await registry.RegisterAsync("b", "import public 'a'; message B {}", Referencing("a"));

        (await registry.RegisterAsync("a", "import public 'b'; message A {}", Referencing("b"))).ShouldBe("3");

        static string Referencing(string name) =>
            $"'schemaType':'PROTOBUF','references':[{{'name':'{name}','subject':'{name}','version':1}}]";
    }

    [Fact]
    public async Task CliAndConsole_RecordsWithSchemas_AreDecodedAndSearched()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { SchemaRegistry = true });
        await RegistryClusterTests.RoundTripAsync(broker.Address, broker.SchemaRegistryUrl, offset: 0, SchemaIdSerializerStrategy.Prefix);
        await RegistryClusterTests.RoundTripAsync(broker.Address, broker.SchemaRegistryUrl, offset: 1, SchemaIdSerializerStrategy.Header);
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        await client.PutAsync("avro", "\0\0\0\0c!"u8.ToArray());

        (await CliAsync("consume", "avro", "--decode", "--contains", "\"f1\":42")).ShouldBe("{\"f1\":42}\n");
        (await CliAsync("export", "avro", "--decode", "--values-only")).ShouldBe("{\"f0\":42}\n{\"f1\":42}\n\0\0\0\0c!\n");
        (await WalrusCli.NotesAsync("consume", "avro", "--decode", "--group", "cli", "--addr", broker.Address))
            .ShouldContain("schema 99: the schema is not registered");
        (await CliAsync("schemas", "list")).ShouldMatch(@"avro-value.*AVRO.*BACKWARD.*1 \(1\), 2 \(3\)");
        (await CliAsync("schemas", "get", "avro-value", "--schema-version", "1")).Replace('"', '\'').ShouldBe(Record("f0?") + "\n");
        using HttpClient http = new() { BaseAddress = broker.HttpAddress };
        (await http.ReadEntriesAsync("avro", "contains=f1&in=value"))
            .ShouldHaveSingleItem().GetProperty("value").GetProperty("decoded").GetProperty("json").GetString().ShouldBe("{\"f1\":42}");

        Task<string> CliAsync(params string[] arguments) => WalrusCli.RunAsync([.. arguments, "--addr", broker.Address]);
    }

    [Fact]
    public async Task RestoreAndImport_IntoAnotherBroker_KeepIdsVersionsAndLevels()
    {
        using TempDirectory folder = new();
        await using WalrusBroker source = await WalrusBroker.StartAsync(new() { SchemaRegistry = true });
        await using WalrusBroker restored = await WalrusBroker.StartAsync(new() { SchemaRegistry = true });
        await using WalrusBroker imported = await WalrusBroker.StartAsync(new() { SchemaRegistry = true });
        using RegistryClient from = new(source.HttpAddress!), backup = new(restored.HttpAddress!), import = new(imported.HttpAddress!);
        await from.RegisterAsync("z-base", Record("x"));
        await from.RegisterAsync("a-top", "['null','R']", OnBase);
        await from.RegisterAsync("large", $"{{'enum':['{string.Join("','", Enumerable.Range(0, 60_000))}']}}", "'schemaType':'JSON'");
        await from.RegisterAsync("gone", Record("y"));
        await from.ExpectAsync("""
            DELETE subjects/large -> [1]
            DELETE subjects/gone -> [1]
            DELETE subjects/gone?permanent=true -> [1]
            PUT config/a-top {'compatibility':'FULL'} -> {
            PUT config {'compatibility':'NONE'} -> {
            """);

        await WalrusCli.RunAsync("backup", folder.Path, "--addr", source.Address);
        await WalrusCli.RunAsync("restore", folder.Path, "--addr", restored.Address);
        await WalrusCli.RunAsync("schemas", "import", source.SchemaRegistryUrl, "--addr", imported.Address);
        await WalrusCli.RunAsync("schemas", "import", source.SchemaRegistryUrl, "--addr", imported.Address);

        foreach (string request in new[] { "GET schemas?deleted=true", "GET subjects", "GET config", "GET config/a-top" })
        {
            (await backup.SendAsync(request)).ShouldBe(await from.SendAsync(request));
            (await import.SendAsync(request)).ShouldBe(await from.SendAsync(request));
        }

        (await backup.RegisterAsync("new", Record("z"))).ShouldBe("5");
        (await from.RegisterAsync("other", Record("w"))).ShouldBe("5");
        (await WalrusCli.FailAsync("schemas", "import", source.SchemaRegistryUrl, "--addr", restored.Address))
            .ShouldContain("schema ID 5 belongs to another schema");
    }

    [Fact]
    public async Task Grants_OnTopics_GovernTheirSubjects()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(
            new() { SchemaRegistry = true, AdminPassword = Password, Users = [new("writer", Password), new("reader", Password)] });
        using TempDirectory folder = new();
        string password = Path.Combine(folder.Path, "password");
        await File.WriteAllTextAsync(password, Password);
        await CliAsync("admin", "grants", "add", "writer", "produce", "orders");
        await CliAsync("admin", "grants", "add", "reader", "consume", "a-top", "--group", "g");
        Uri url = broker.HttpAddress!;
        using RegistryClient anonymous = new(url), admin = new(url, "admin"), writer = new(url, "writer"), reader = new(url, "reader");
        await admin.RegisterAsync("z-base", Record("x"));
        await admin.RegisterAsync("a-top-value", "['null','R']", OnBase);

        await anonymous.ExpectAsync("GET subjects -> 40101\nGET schemas/ids/1 -> 40101");
        (await writer.RegisterAsync("orders-key", "'int'")).ShouldBe("3");
        (await writer.RegisterAsync("orders-value", "'R'", OnBase)).ShouldStartWith("40301");
        (await reader.RegisterAsync("a-top-value", "'int'")).ShouldStartWith("40301");
        await writer.ExpectAsync("""
            GET subjects -> ['orders-key']
            GET schemas -> [{'subject':'orders-key'
            GET schemas/ids/1 -> 40301
            GET schemas/ids/1/versions -> []
            GET subjects/z-base/versions/1 -> 40301
            GET subjects/missing/versions/1 -> 40301
            GET config/z-base -> 40301
            POST subjects/z-base {} -> 40301
            POST compatibility/subjects/z-base/versions {} -> 40301
            PUT config/orders-key {'compatibility':'BACKWARD'} -> {
            GET config/orders-key -> 40408
            PUT config/orders-key {'compatibility':'NONE'} -> 40301
            DELETE config/orders-key -> 40301
            PUT config {'compatibility':'BACKWARD'} -> 40301
            PUT mode/orders-key {'mode':'READONLY'} -> 40301
            DELETE subjects/orders-key -> 40301
            DELETE subjects/orders-key/versions/1 -> 40301
            """);
        await reader.ExpectAsync("""
            GET schemas/ids/1 -> {'id':1
            GET subjects/z-base/versions/1 -> {'subject':'z-base'
            GET subjects/z-base/versions -> 40301
            PUT config/a-top-value {'compatibility':'BACKWARD'} -> 40301
            """);
        await using WalrusClient native =
            new(new WalrusClientOptions { Address = broker.Address, Security = new() { User = "writer", Password = Password } });
        (await native.ListSubjectsAsync()).Subjects.ShouldHaveSingleItem().Subject.ShouldBe("orders-key");
        (await Should.ThrowAsync<ServerErrorException>(() => native.GetSchemaAsync(new(1)))).Message.ShouldContain("may not read schema 1");

        Task<string> CliAsync(string user, params string[] arguments) =>
            WalrusCli.RunAsync([.. arguments, "--addr", broker.Address, "--user", user, "--password-file", password]);
    }
}
