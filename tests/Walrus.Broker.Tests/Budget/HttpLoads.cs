using System.Text;
using System.Text.Json.Nodes;
using Walrus.Broker.Frontends.Http.Api;
using static Walrus.Broker.Tests.Budget.BudgetNode;

namespace Walrus.Broker.Tests.Budget;

/// <summary>The queries of the console's API and of the schema registry, and their largest request bodies.</summary>
internal static class HttpLoads
{
    private const int Clients = 40;

    private static readonly string[] Queries =
    [
        "api/v1/session",
        "api/v1/cluster",
        "api/v1/events",
        "api/v1/topics?limit=500",
        $"api/v1/topics/{Wide}",
        $"api/v1/topics/{Wide}/groups/{ShareGroup}",
        $"api/v1/topics/{Wide}/groups/{ShareGroup}/letters",
        "api/v1/groups?limit=500",
        $"api/v1/groups/{OffsetsGroup}",
        "api/v1/nodes/1",
        "api/v1/trends",
        "api/v1/tables/grants?limit=500",
        "api/v1/tables/transactions?limit=500",
        "api/v1/transactions?all=true",
        "api/v1/subjects",
        "api/v1/schemas/1",
        "api/v1/schema-diff?subject=subject-0",
        "api/v1/access",
        "api/v1/live?of=access&of=subjects",
        "schemas",
        "subjects",
        "metrics",
    ];

    public static IEnumerable<Load> All()
    {
        IEnumerable<string> pages = Enum.GetValues<BatchShape>()
            .Select(static shape => $"api/v1/topics/{Batches.TopicOf(shape)}/entries?limit=500&value_bytes={EntryPage.PageValueBytesMax}");
        foreach (string path in Queries.Concat(pages))
        {
            yield return Load.Of($"http GET {path}", Wire.Http, Clients, () => Request("GET", path, ""));
        }

        yield return Post($"api/v1/topics/{Sink}/entries", static () => new JsonObject { ["value"] = new string('x', Batches.ValueBytes) });
        yield return Post("subjects/posted/versions", static () => new JsonObject
        {
            ["schemaType"] = "JSON",
            ["schema"] = Encoding.ASCII.GetString(SchemaOf(0, SchemaLimits.BytesMax - 1024)),
        });
    }

    private static Load Post(string path, Func<JsonObject> body) =>
        Load.Of($"http POST {path}", Wire.Http, Clients, () => Request("POST", path, body().ToJsonString()));

    private static byte[] Request(string method, string path, string body) => Encoding.ASCII.GetBytes(
        $"{method} /{path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\n"
            + $"Content-Length: {body.Length}\r\n\r\n{body}");
}
