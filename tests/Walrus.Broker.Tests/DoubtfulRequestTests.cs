using System.Text;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Broker.Tests;

public sealed class DoubtfulRequestTests
{
    [Theory]
    [InlineData("topics/t/entries", """{"kye":"a","value":"x"}""", "'kye'")]
    [InlineData("topics/t/entries", """{"value":"x","headers":[{"name":"a","val":"b"}]}""", "'val'")]
    [InlineData("topics/t/groups/g", """{"place":"end","partitions":[1]}""", "'partitions'")]
    [InlineData("topics", """{"name":"u","partitons":5}""", "'partitons'")]
    [InlineData("topics", """{"name":"t","partitions":5}""", "count of 2")]
    public async Task Post_WithIgnoredInput_SucceedsWithAWarning(string path, string body, string warning)
    {
        JsonNode response = await PostAsync(path, body, status: 200);

        response["warnings"]!.AsArray().ShouldHaveSingleItem()!.GetValue<string>().ShouldContain(warning);
    }

    [Theory]
    [InlineData("topics/t/entries", """{"key":"a","value":"x","partition":1,"headers":[{"name":"a","value":null}]}""")]
    [InlineData("topics", """{"name":"t"}""")]
    [InlineData("topics", """{"name":"t","partitions":2}""")]
    [InlineData("admin/reset-offsets", """{"group":"g","kind":"kafka","topic":"t","to":"@0"}""")]
    public async Task Post_WithClearInput_HasNoWarnings(string path, string body) =>
        (await PostAsync(path, body, status: 200))["warnings"].ShouldBeNull();

    [Theory]
    [InlineData("@1767225600")]
    [InlineData("@1767225600000000")]
    [InlineData("@2026")]
    public async Task ResetOffsets_WithATimeInAnotherUnit_IsRejected(string time)
    {
        string body = $$"""{"group":"g","kind":"kafka","topic":"t","to":"{{time}}"}""";

        (await PostAsync("admin/reset-offsets", body, status: 400))["error"]!.GetValue<string>().ShouldContain("write @1767225600000");
    }

    [Fact]
    public async Task ResetOffsets_WhenTheRecordsHaveTimestampsInSeconds_AcceptsSeconds()
    {
        const long seconds = 1_767_225_600;
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        await client.CreateTopicAsync("t");
        using IProducer<Null, string> producer =
            new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = broker.Address }).Build();
        await producer.ProduceAsync("t", new() { Value = "a", Timestamp = new(seconds, TimestampType.CreateTime) });
        await producer.ProduceAsync("t", new() { Value = "b", Timestamp = new(seconds + 1, TimestampType.CreateTime) });

        for (int offset = 0; offset < 2; offset++)
        {
            ResetOffsetsRequest request = new("g", GroupKind.Kafka, "t", new LogPosition(LogPositionKind.Time, seconds + offset));
            (await client.ResetOffsetsAsync(request)).ShouldHaveSingleItem().Offset.ShouldBe(offset);
        }
    }

    /// <summary>Posts to a new broker, whose topic <c>t</c> has two partitions and one record.</summary>
    private static async Task<JsonNode> PostAsync(string path, string body, int status)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        await client.CreateTopicAsync("t", 2);
        await client.PutAsync("t", "one"u8.ToArray());
        using HttpClient http = new();
        using StringContent content = new(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await http.PostAsync(new Uri(broker.HttpAddress!, $"api/v1/{path}"), content);
        string text = await response.Content.ReadAsStringAsync();
        ((int)response.StatusCode).ShouldBe(status, text);
        return JsonNode.Parse(text)!;
    }
}
