using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Walrus.EndToEnd.Tests.Kafka.Recorded;

namespace Walrus.Broker.Tests.Budget;

/// <summary>The ways in which a record batch can be as large as possible.</summary>
internal enum BatchShape
{
    /// <summary>One value, in which JSON escapes every byte.</summary>
    LargeValue,

    /// <summary>The same value, compressed to a thousandth.</summary>
    Compressed,
    ManyRecords,
    ManyHeaders,
}

internal static class Batches
{
    public const int ValueBytes = FrameLimits.BytesMax - (64 * 1024);

    private static readonly ConcurrentDictionary<BatchShape, byte[]> Encoded = [];

    /// <summary>The topic that stores batches of this shape.</summary>
    public static string TopicOf(BatchShape shape) => $"stored-{shape}";

    public static byte[] Of(BatchShape shape) => Encoded.GetOrAdd(shape, static shape => RecordedBatches.Write(new JsonObject
    {
        ["codec"] = shape == BatchShape.Compressed ? "gzip" : "none",
        ["records"] = new JsonArray([.. RecordsOf(shape)]),
    }));

    private static IEnumerable<JsonNode> RecordsOf(BatchShape shape) => shape switch
    {
        BatchShape.ManyRecords => Enumerable.Range(0, BatchLimits.EntriesMax).Select(static _ => new JsonObject { ["v"] = "x" }),
        BatchShape.ManyHeaders => Enumerable.Range(0, 1_500).Select(static _ => new JsonObject { ["v"] = "x", ["h"] = Headers() }),
        _ => [new JsonObject { ["v"] = new string('\u0001', ValueBytes) }],
    };

    private static JsonObject Headers() =>
        new(Enumerable.Range(0, BatchLimits.EntryHeadersMax).Select(static number => KeyValuePair.Create($"{number}", (JsonNode?)"v")));
}
