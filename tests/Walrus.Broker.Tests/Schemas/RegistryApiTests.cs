using System.Text.Json;
using Walrus.Client;
using static Walrus.Broker.Tests.Schemas.RegistryClient;

namespace Walrus.Broker.Tests.Schemas;

public sealed class RegistryApiTests : IAsyncLifetime
{
    private const string OnBase = "'references':[{'name':'R','subject':'a/base','version':1}]";

    private WalrusBroker _broker = null!;
    private RegistryClient _registry = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync(new() { SchemaRegistry = true });
        _registry = new RegistryClient(new Uri(_broker.SchemaRegistryUrl));
    }

    public async ValueTask DisposeAsync()
    {
        await _broker.DisposeAsync();
        _registry.Dispose();
    }

    [Fact]
    public async Task Avro_WithItsReferencesInline_IsFoundAndServed()
    {
        string inline = $"['null',{Record("x")}]";
        await _registry.RegisterAsync("a%2Fbase", Record("x"));
        await _registry.RegisterAsync("top", "['null','R']", OnBase);

        (await _registry.PostAsync("subjects/top", inline, field: "id")).ShouldBe("2");
        (await _registry.RegisterAsync("top", inline)).ShouldBe("2");
        (await _registry.PostAsync("subjects/top", $"['null',{Record("x?")}]")).ShouldStartWith("40403");
        (await _registry.SendAsync("GET schemas/ids/2?format=resolved", field: "schema")).ShouldBe(inline);
        (await _registry.SendAsync("GET subjects/top/versions/1/schema?format=resolved")).ShouldBe(inline);
    }

    [Fact]
    public async Task Lookup_AmongEqualStoredSchemas_PrefersTheSameText()
    {
        await _registry.SendAsync("PUT mode", "{'mode':'IMPORT'}");
        await _registry.RegisterAsync("a", "{'type':'int','a':1,'b':2,'c':3}", "'id':1");
        await _registry.RegisterAsync("a", "{'type':'int','b':2,'a':1,'c':3}", "'id':2");

        (await _registry.PostAsync("subjects/a", "{ 'type':'int','a':1,'b':2,'c':3 }", field: "id")).ShouldBe("1");
        (await _registry.PostAsync("subjects/a", "{ 'type':'int','c':3,'b':2,'a':1 }", field: "id")).ShouldBe("2");
    }

    [Fact]
    public async Task Protobuf_StoredWithARoundedDefault_IsFoundByTheOriginalUntilThatIsRegistered()
    {
        const string type = "'schemaType':'PROTOBUF'";
        const string original = "message M { optional double f = 1 [default = 1.25e-7]; }";
        await _registry.RegisterAsync("a", "message M { optional double f = 1 [default = 1e-07]; }", type);

        (await _registry.PostAsync("subjects/a", original, type, "id")).ShouldBe("1");
        await _registry.SendAsync("PUT mode?force=true", "{'mode':'IMPORT'}");
        (await _registry.RegisterAsync("a", original, type + ",'id':1,'version':1")).ShouldBe("1");
        await _registry.SendAsync("PUT mode", "{'mode':'READONLY'}");
        (await _registry.RegisterAsync("a", original, type)).ShouldBe("1");
        await _registry.SendAsync("PUT mode", "{'mode':'READWRITE'}");
        (await _registry.RegisterAsync("a", original, type)).ShouldBe("2");
        (await _registry.PostAsync("subjects/a", original, type, "id")).ShouldBe("2");
    }

    [Fact]
    public async Task InvalidAvroDefault_UnlessNormalized_IsRegisteredImportedAndEvolves()
    {
        string invalid = Record("x?").Replace(":0", ":null", StringComparison.Ordinal);
        (await _registry.PostAsync("subjects/a/versions?normalize=true", invalid)).ShouldMention("42201", "R.x");
        (await _registry.RegisterAsync("b", invalid.Replace("'x'", "'y'", StringComparison.Ordinal))).ShouldBe("1");
        await _registry.ExpectAsync("DELETE subjects/b -> [1]\nDELETE subjects/b?permanent=true -> [1]");
        await _registry.SendAsync("PUT mode", "{'mode':'IMPORT'}");
        (await _registry.RegisterAsync("a", invalid, $"'id':7,'guid':'{Guid.AllBitsSet}'")).ShouldBe("7");
        await using WalrusBroker target = await WalrusBroker.StartAsync(new() { SchemaRegistry = true });
        using RegistryClient imported = new(target.HttpAddress!);

        await WalrusCli.RunAsync("schemas", "import", _broker.SchemaRegistryUrl, "--addr", target.Address);

        (await imported.RegisterAsync("a", " " + invalid)).ShouldBe("7");
        (await imported.RegisterAsync("a", Record("x?"))).ShouldBe("8");
    }

    [Fact]
    public async Task Register_InAFullSubject_IsRejectedUntilVersionsAreRemoved()
    {
        using HttpClient http = new() { BaseAddress = _broker.HttpAddress };
        for (int n = 1; n <= 33; n++)
        {
            (await _registry.RegisterAsync("full", Large(n))).ShouldBe($"{n}");
        }

        (await _registry.RegisterAsync("full", Large(34))).ShouldMention("42209", "'full'", "16777216");
        (await _registry.RegisterAsync("full", Large(1))).ShouldBe("1");
        (await _registry.RegisterAsync("b", "'int'")).ShouldBe("34");
        await _registry.ExpectAsync("DELETE subjects/full -> [1,\nDELETE subjects/full?permanent=true -> [1,");
        (await http.GetStringAsync("metrics")).ShouldMatch(@"\nwalrus_schema_registry_bytes\S* 7\n");
        (await _registry.RegisterAsync("full", Large(34))).ShouldBe("35");

        static string Large(int n) => $"{{'type':'int','doc':'{n}{new string('d', 500_000)}'}}";
    }

    [Fact]
    public async Task Register_DeeplyNestedBody_IsRejected() =>
        (await _registry.SendAsync("POST subjects/a/versions", string.Concat(Enumerable.Repeat("{'metadata':", 100_000))))
            .ShouldStartWith("400");

    [Fact]
    public async Task Search_SmallRecordsThatDecodeToGigabytes_ReturnsAPartialPage()
    {
        const int count = 2_000;
        byte[] millionsOfNulls = [0, 0, 0, 0, 1, 0xFE, 0xFF, 0xFF, 0x07, 0];
        await _registry.RegisterAsync("t-value", "{'type':'array','items':'null'}");
        await using WalrusClient client = new(new WalrusClientOptions { Address = _broker.Address });
        await client.CreateTopicAsync("t");
        await Task.WhenAll(Enumerable.Range(0, count).Select(async _ => await client.PutAsync("t", millionsOfNulls)));
        using HttpClient http = new() { BaseAddress = _broker.HttpAddress };

        JsonElement page = JsonElement.Parse(await http.GetStringAsync("api/v1/topics/t/entries?contains=herring"));

        page.GetProperty("next").GetInt32().ShouldBeInRange(1, count / 2);
        page.GetProperty("at_end").GetBoolean().ShouldBeFalse();
    }

    [Fact]
    public async Task HttpAllowedHosts_AcceptsNames_AndRejectsUrls()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { SchemaRegistry = true, HttpAllowedHosts = ["sr.invalid"] });
        using HttpClient http = new() { BaseAddress = broker.HttpAddress, DefaultRequestHeaders = { Host = "sr.invalid" } };

        (await http.GetStringAsync("subjects")).ShouldBe("[]");
        await Should.ThrowAsync<ArgumentException>(() => WalrusBroker.StartAsync(new() { HttpAllowedHosts = ["http://sr.invalid"] }));
    }

    [Fact]
    public async Task Register_SameSchemaAgainOrElsewhere_KeepsItsId()
    {
        (await _registry.RegisterAsync("a", Record("x"), "'metadata':null,'ruleSet':null")).ShouldBe("1");
        (await _registry.RegisterAsync("a", Record("x", "y?"))).ShouldBe("2");
        (await _registry.RegisterAsync("a", " " + Record("x"))).ShouldBe("1");
        (await _registry.RegisterAsync("b%2Fc", Record("x"))).ShouldBe("1");
        (await _registry.RegisterAsync("j", "{'type':'null','title':'t'}", "'schemaType':'JSON'")).ShouldBe("3");

        (await _registry.PostAsync("subjects/j?normalize=True", "{'title':'t','type':'null'}", "'schemaType':'JSON'", "id")).ShouldBe("3");
        (await _registry.PostAsync("subjects/j?normalize=False", "{'title':'t','type':'null'}", "'schemaType':'JSON'"))
            .ShouldStartWith("40403");
        string guid = await _registry.SendAsync("GET schemas/ids/2", field: "guid");
        await _registry.ExpectAsync($$"""
            GET subjects -> ['a','b/c','j']
            GET subjects?subjectPrefix=b -> ['b/c']
            GET subjects?offset=1&limit=1 -> ['b/c']
            GET subjects/a/versions/ -> [1,2]
            GET subjects/a/versions/latest -> {'subject':'a','version':2,'id':2,
            GET subjects/a/versions/-1/schema -> {{Record("x", "y?")}}
            GET schemas/guids/{{guid}} -> {'id':2,
            GET schemas/ids/1/versions -> [{'subject':'a','version':1},{'subject':'b/c','version':1}]
            GET schemas/ids/1/subjects -> ['a','b/c']
            GET schemas?latestOnly=true -> [{'subject':'a','version':2,
            GET schemas/types -> ['AVRO','PROTOBUF','JSON']
            GET associations/resources/-/orders -> []
            """);
    }

    [Fact]
    public async Task Register_UnderEachLevel_ChecksTheVersionsThatItNames()
    {
        // Version 1 needs a and lacks b. Version 2 has defaults for both, and needs c like version 1.
        string[] thirds = [Record("b", "c", "a"), Record("c"), Record("a", "c", "d"), Record("a")];
        (string Level, string Accepted)[] levels =
        [
            ("NONE", "1111"), ("BACKWARD", "1101"), ("BACKWARD_TRANSITIVE", "0101"), ("FORWARD", "1110"), ("FORWARD_TRANSITIVE", "1010"),
            ("FULL", "1100"), ("FULL_TRANSITIVE", "0000"),
        ];
        foreach ((string level, string accepted) in levels)
        {
            await _registry.ExpectAsync($"PUT config/{level} {{'compatibility':'{level}'}} -> {{'compatibility':'{level}'}}");
            (await _registry.RegisterAsync(level, Record("a", "c"))).ShouldBe("1");
            (await _registry.RegisterAsync(level, Record("a?", "b?", "c"))).ShouldBe("2");
            string[] verdicts = await Task.WhenAll(
                thirds.Select(third => _registry.PostAsync($"compatibility/subjects/{level}/versions", third, field: "is_compatible")));

            string.Concat(verdicts.Select(static verdict => verdict == "True" ? 1 : 0)).ShouldBe(accepted, level);
        }

        (await _registry.RegisterAsync("BACKWARD_TRANSITIVE", thirds[0]))
            .ShouldMatch("^40901 .*BACKWARD_TRANSITIVE.*version 1.*R.b: the writer lacks");
        (await _registry.PostAsync("compatibility/subjects/FULL/versions/1?verbose=true", thirds[0], field: "messages"))
            .ShouldContain("R.b");
    }

    [Fact]
    public async Task Delete_SoftThenPermanent_NeverReusesAnId()
    {
        await _registry.RegisterAsync("a", Record("x"));
        await _registry.RegisterAsync("a", Record("x", "y?"));

        await _registry.ExpectAsync("""
            DELETE subjects/a/versions/2?permanent=true -> 40407
            DELETE subjects/a/versions/latest -> 2
            DELETE subjects/a/versions/2 -> 40406
            GET subjects/a/versions -> [1]
            GET subjects/a/versions/2 -> 40402
            GET subjects/a/versions/2?deleted=true -> {'subject':'a','version':2
            GET schemas/ids/2 -> {'id':2
            DELETE subjects/a/versions/2?permanent=true -> 2
            GET schemas/ids/2 -> 40403
            DELETE subjects/a?permanent=true -> 40405
            PUT config/a {'compatibility':'full'} -> {'compatibility':'FULL'}
            DELETE subjects/a -> [1]
            DELETE subjects/a -> 40404
            GET config/a -> 40408
            GET subjects -> []
            GET subjects?deleted=true -> ['a']
            """);
        (await _registry.PostAsync("subjects/a/versions", Record("x"))).ShouldStartWith("{'subject':'a','version':2,'id':1");
        (await _registry.RegisterAsync("a", Record("x", "y?"))).ShouldBe("3");
        await _registry.ExpectAsync("""
            DELETE subjects/a -> [2,3]
            DELETE subjects/a?permanent=true -> [1,2,3]
            DELETE subjects/a -> 40401
            """);
        (await _registry.RegisterAsync("a", Record("x"))).ShouldBe("4");
    }

    [Fact]
    public async Task Reference_WhileItsReferrerExists_CannotBeDeleted()
    {
        (await _registry.RegisterAsync("top", "['null','R']", OnBase)).ShouldMatch("^42201 .*a/base");
        await _registry.RegisterAsync("a%2Fbase", Record("x"));
        (await _registry.RegisterAsync("top", "['null','R']", OnBase)).ShouldBe("2");

        await _registry.ExpectAsync("""
            GET subjects/a%2Fbase/versions/1/referencedby -> [2]
            DELETE subjects/a%2Fbase -> 42206
            DELETE subjects/top -> [1]
            DELETE subjects/a%2Fbase -> [1]
            DELETE subjects/a%2Fbase?permanent=true -> 42206
            DELETE subjects/top?permanent=true -> [1]
            DELETE subjects/a%2Fbase?permanent=true -> [1]
            """);
    }

    [Fact]
    public async Task Mode_ReadOnlyOrImport_RestrictsRegistration()
    {
        await _registry.RegisterAsync("a", Record("x"));
        (await _registry.RegisterAsync("b", Record("y"), "'id':50")).ShouldStartWith("42205");
        await _registry.ExpectAsync("""
            GET mode -> {'mode':'READWRITE'}
            GET mode/a -> 40409
            PUT mode {'mode':'IMPORT'} -> 42205
            PUT mode/b {'mode':'IMPORT'} -> {'mode':'IMPORT'}
            PUT mode/a {'mode':'READONLY'} -> {'mode':'READONLY'}
            DELETE subjects/a -> 42205
            PUT config/a {'compatibility':'NONE'} -> 42205
            """);

        (await _registry.RegisterAsync("a", Record("x"))).ShouldBe("1");
        (await _registry.RegisterAsync("a", Record("x", "y?"))).ShouldStartWith("42205");
        (await _registry.RegisterAsync("b", Record("y"))).ShouldStartWith("42205");
        (await _registry.RegisterAsync("b", Record("y"), "'id':1")).ShouldMatch("^42205 .*another schema");
        (await _registry.RegisterAsync("b", Record("y"), "'id':50,'version':7")).ShouldBe("50");
        (await _registry.RegisterAsync("b", Record("x"), "'id':40")).ShouldBe("40");
        await _registry.ExpectAsync("DELETE mode/a -> {'mode':'READONLY'}\nGET subjects/b/versions -> [7,8]");
        (await _registry.RegisterAsync("a", Record("x", "y?"))).ShouldBe("51");
    }

    [Fact]
    public async Task Request_Invalid_GetsItsErrorCode()
    {
        await _registry.ExpectAsync("""
            GET subjects/none/versions -> 40401
            GET subjects/none/versions/0 -> 42202
            GET schemas/ids/x -> 40403
            GET config -> {'compatibilityLevel':'BACKWARD'}
            GET config/none?defaultToGlobal=true -> {'compatibilityLevel':'BACKWARD'}
            PUT config {'compatibility':'SOME'} -> 42203
            PUT mode {} -> 42204
            POST subjects/a/versions {'schema':'x'} -> 42201
            POST subjects/a/versions {'schema':'1','schemaType':'XML'} -> 42201
            POST subjects/a/versions {'schema': -> 400
            POST subjects/a/versions {'schema':'1','references':[null]} -> 42201
            POST subjects/a/versions {'schema':'1','ruleSet':{'domainRules':[{}]}} -> 42205 "ruleSet" is not supported
            POST subjects/:.context:a/versions {'schema':'1'} -> 42208
            POST exporters {} -> 42205 exporters
            PUT subjects {} -> 404
            """);
        (await _registry.RegisterAsync("a", $"{{'type':'int','doc':'{new string('x', SchemaLimits.BytesMax)}'}}")).ShouldStartWith("42209");
        using HttpClient http = new() { BaseAddress = _broker.HttpAddress };
        using StringContent form = new("""{"schema":"\"int\""}""");
        ((int)(await http.PostAsync("subjects/a/versions", form)).StatusCode).ShouldBe(415);
    }

    [Fact]
    public async Task Protobuf_RegisteredAsADescriptor_IsReadAsText()
    {
        const string Type = "'schemaType':'PROTOBUF'";
        const string OnLine = Type + ",'references':[{'name':'shop/line.proto','subject':'shop/line.proto','version':-1}]";
        await _registry.RegisterAsync("shop%2Fline.proto", "syntax = 'proto3'; message Line {}", Type);
        string id = await _registry.RegisterAsync("a", "syntax = 'proto3'; import 'shop/line.proto'; message M { Line line = 1; }", OnLine);
        string descriptor = await _registry.SendAsync($"GET schemas/ids/{id}?format=serialized", field: "schema");

        (await _registry.RegisterAsync("b", descriptor, OnLine)).ShouldBe(id);
        (await _registry.SendAsync("GET subjects/b/versions/1", field: "schema")).ShouldContain(".Line line = 1;");
    }
}
