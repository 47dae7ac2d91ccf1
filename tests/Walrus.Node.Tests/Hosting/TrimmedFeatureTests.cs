using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Walrus.Client;
using Walrus.Node.Tests.Access;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Node.Tests.Hosting;

/// <summary>Features that other tests run in process, but whose libraries can break when Native AOT trims the executable.</summary>
[Trait("Native", "yes")]
public sealed class TrimmedFeatureTests : IDisposable
{
    private readonly TempDirectory _directory = new();
    private readonly HttpClient _http = new();

    private NodeSettings Settings => NodeSettings.SmallJournal(_directory.File("data"));

    public void Dispose()
    {
        _http.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task Token_OfAnIssuerFoundByDiscovery_LogsInOnlyWithItsKey()
    {
        await using TestIssuer issuer = await TestIssuer.StartAsync();
        await using NodeProcess node = await NodeProcess.StartAsync(Settings with
        {
            AdminPassword = "a long password",
            Flags =
            [
                "--token-issuer", issuer.Options.Issuer.OriginalString, "--token-audience", "walrus", "--token-allow", "password-users",
            ],
        });

        (await StatusAsync(issuer.Make("admin"))).ShouldBe(HttpStatusCode.OK);
        (await StatusAsync(issuer.Make("admin", key: TestIssuer.SecondKey))).ShouldBe(HttpStatusCode.Unauthorized);

        async Task<HttpStatusCode> StatusAsync(string token)
        {
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
            using HttpResponseMessage response = await _http.GetAsync(new Uri($"http://{node.Http}/api/v1/topics"));
            return response.StatusCode;
        }
    }

    [Theory]
    [InlineData("30000000")]
    [InlineData("0x30000000")]
    public async Task HeapLimit_WithOrWithoutAPrefix_SetsTheMemoryBudget(string limit)
    {
        await using NodeProcess node = await NodeProcess.StartAsync(
            Settings with { Variables = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = limit } });

        string metrics = await _http.GetStringAsync(new Uri($"http://{node.Http}/metrics"));

        metrics.ShouldContain($"walrus_state_limit_bytes{{kind=\"topics\"}} {(384L << 20) * 30 / 100}");
    }

    [Theory]
    [InlineData("AVRO", """{"type":"record","name":"R","fields":[{"name":"fish","type":"string"}]}""", "06636F64")]
    [InlineData("PROTOBUF", """syntax = "proto3"; message R { string fish = 1; }""", "000A03636F64")]
    [InlineData("JSON", """{"type":"object","properties":{"fish":{"type":"string"}}}""", "7B2266697368223A22636F64227D")]
    public async Task Console_WithARegisteredSchema_DecodesTheRecord(string type, string schema, string payload)
    {
        await using NodeProcess node = await NodeProcess.StartAsync(Settings);
        await using WalrusClient client = node.Connect();
        _http.BaseAddress = new Uri($"http://{node.Http}");
        using StringContent body = new(
            new JsonObject { ["schemaType"] = type, ["schema"] = schema }.ToJsonString(), new MediaTypeHeaderValue("application/json"));
        using HttpResponseMessage registered = await _http.PostAsync(new Uri("/subjects/logs-value/versions", UriKind.Relative), body);
        JsonNode.Parse(await registered.Content.ReadAsStringAsync())!["id"]!.GetValue<int>().ShouldBe(1);

        await client.PutAsync("logs", Convert.FromHexString("0000000001" + payload));

        JsonNode page = JsonNode.Parse(await _http.GetStringAsync(new Uri("/api/v1/topics/logs/entries?from=0", UriKind.Relative)))!;
        page["entries"]![0]!["value"]!["decoded"]!["json"]!.GetValue<string>().ShouldBe("""{"fish":"cod"}""");
        (await _http.GetStringAsync(new Uri("/", UriKind.Relative))).ShouldContain("<script");
    }
}
