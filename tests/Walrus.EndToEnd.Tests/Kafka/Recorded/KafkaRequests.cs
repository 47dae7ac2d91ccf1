using System.Text.Json.Nodes;

namespace Walrus.EndToEnd.Tests.Kafka.Recorded;

/// <summary>The requests that tests of single answers need, about one topic.</summary>
internal static class KafkaRequests
{
    /// <summary>Stores one entry, and waits until it is acknowledged.</summary>
    public static async Task ProduceAsync(this KafkaLine line, string topic, int partition)
    {
        JsonObject batch = new() { ["records"] = new JsonArray(new JsonObject { ["v"] = "entry" }) };
        await line.SendAsync(
            "Produce",
            9,
            new JsonObject
            {
                ["acks"] = -1,
                ["timeout"] = 30_000,
                ["topics"] = Topics(topic, new JsonObject { ["index"] = partition, ["records"] = batch }),
            });
        (await line.ReceivePartitionsAsync())[0].Number("error").ShouldBe(0);
    }

    /// <summary>Sends one entry as an idempotent producer, and gives what the answer says of the partition.</summary>
    public static async Task<JsonNode> ProduceAsync(this KafkaLine line, string topic, int partition, long producer, int sequence)
    {
        JsonObject batch = new()
        {
            ["records"] = new JsonArray(new JsonObject { ["v"] = "entry" }),
            ["producer"] = producer,
            ["epoch"] = 0,
            ["sequence"] = sequence,
        };
        await line.SendAsync(
            "Produce",
            9,
            new JsonObject
            {
                ["acks"] = -1,
                ["timeout"] = 30_000,
                ["topics"] = Topics(topic, new JsonObject { ["index"] = partition, ["records"] = batch }),
            });
        return (await line.ReceivePartitionsAsync())[0];
    }

    /// <summary>Sends a Fetch that waits until there is something.</summary>
    public static Task SendFetchAsync(
        this KafkaLine line, string topic, int bytesMax, params IEnumerable<(int Partition, long Offset)> places) =>
        line.SendAsync("Fetch", 11, new JsonObject
        {
            ["maxWait"] = int.MaxValue,
            ["minBytes"] = 1,
            ["maxBytes"] = bytesMax,
            ["topics"] = Topics(
                topic,
                [
                    .. places.Select(place =>
                        new JsonObject { ["index"] = place.Partition, ["offset"] = place.Offset, ["maxBytes"] = bytesMax }),
                ]),
        });

    /// <summary>Asks where a leader epoch ended, and gives what the answer says of the partition.</summary>
    public static async Task<JsonNode> FindEpochEndAsync(this KafkaLine line, string topic, int partition, int epoch, int currentEpoch)
    {
        await line.SendAsync(
            "OffsetForLeaderEpoch",
            4,
            new JsonObject
            {
                ["topics"] = Topics(topic, new JsonObject { ["index"] = partition, ["currentEpoch"] = currentEpoch, ["epoch"] = epoch }),
            });
        return (await line.ReceivePartitionsAsync())[0];
    }

    /// <summary>What the next answer says of each partition.</summary>
    public static async Task<JsonNode[]> ReceivePartitionsAsync(this KafkaLine line) =>
        [.. (await line.ReceiveAsync())["topics"]![0]!["partitions"]!.AsArray().OfType<JsonNode>()];

    /// <summary>A field that is a number.</summary>
    public static long Number(this JsonNode fields, string name) =>
        long.Parse(fields[name]!.ToString(), System.Globalization.CultureInfo.InvariantCulture);

    private static JsonArray Topics(string topic, params JsonNode[] partitions) =>
        new(new JsonObject { ["name"] = topic, ["partitions"] = new JsonArray(partitions) });
}
