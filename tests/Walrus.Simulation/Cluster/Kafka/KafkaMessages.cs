using System.Globalization;
using System.Text.Json.Nodes;
using Walrus.Kafka;
using Walrus.Testing;

namespace Walrus.Simulation.Cluster;

/// <summary>A request, with the field names of docs/internals/formats/kafka-messages.txt.</summary>
internal sealed record KafkaRequest(ApiKey Api, short Version, JsonObject Fields)
{
    /// <summary>Where a Fetch reads. An incremental one does not repeat it in its fields.</summary>
    public (string Topic, long Offset) Position { get; init; }
}

/// <summary>Builds requests and reads responses. Every simulated topic has one partition.</summary>
internal static class KafkaMessages
{
    public static KafkaRequest Fetch(string topic, long offset, int waitMs) => new(ApiKey.Fetch, 12, new JsonObject
    {
        ["maxWait"] = waitMs,
        ["minBytes"] = 1,
        ["maxBytes"] = 4_096,
        ["topics"] = Topics(topic, new JsonObject { ["offset"] = offset, ["maxBytes"] = 4_096 }),
    })
    {
        Position = (topic, offset),
    };

    public static KafkaRequest LatestOffset(string topic) =>
        new(ApiKey.ListOffsets, 7, new JsonObject { ["topics"] = Topics(topic, new JsonObject { ["time"] = -1 }) });

    public static KafkaRequest OffsetFetch(string group, string topic, short version = 7) =>
        new(ApiKey.OffsetFetch, version, new JsonObject { ["group"] = group, ["topics"] = Topics(topic, 0) });

    public static JsonArray Topics(string topic, JsonNode partition) =>
        new(new JsonObject { ["name"] = topic, ["partitions"] = new JsonArray(partition) });

    /// <summary>The first error at any level. A lost connection counts as REQUEST_TIMED_OUT.</summary>
    public static KafkaError Error(this JsonNode? response) =>
        response is null ? KafkaError.RequestTimedOut : (KafkaError)AllowedKafkaErrors.ErrorsIn(response).FirstOrDefault();

    public static string Topic(this JsonNode message) => message["topics"]![0]!.Text("name");

    public static JsonNode Partition(this JsonNode message) => message["topics"]![0]!["partitions"]![0]!;

    public static string Text(this JsonNode fields, string name) => fields[name]!.ToString();

    public static long Number(this JsonNode fields, string name) => long.Parse(fields.Text(name), CultureInfo.InvariantCulture);

    public static IEnumerable<JsonNode> Items(this JsonNode fields, string name) => (fields[name] as JsonArray ?? []).OfType<JsonNode>();

    /// <summary>The records of a Fetch response.</summary>
    public static IEnumerable<JsonNode> Records(this JsonNode response) =>
        response.Items("topics").SelectMany(topic => topic.Items("partitions")).SelectMany(partition => partition.Items("records"))
            .SelectMany(batch => batch.Items("records"));
}
