using System.Xml.Linq;
using Microsoft.AspNetCore.Http;

namespace Walrus.Broker.Tests.Tiering;

/// <summary>Azure Blob Storage with a hierarchical namespace. Directories are listed as empty blobs, and outlive their content.</summary>
internal sealed class MockDataLake : MockBucket
{
    private readonly HashSet<string> _directories = [];

    protected override string Location => "azure://account/box";

    protected override string EndpointPath => "/account";

    protected override Response Handle(HttpRequest request, string key, byte[] body) => request.Method switch
    {
        "GET" when key.Length == 0 => List(request),
        "PUT" when request.Headers.IfNoneMatch == "*" && Objects.ContainsKey(key) => Error(409, "BlobAlreadyExists"),
        "PUT" => Write(key, request.Query["comp"], body),
        "DELETE" => Objects.Remove(key) ? new Response(202) : Error(404, "BlobNotFound"),
        _ when _directories.Contains(key) => new Response(200, []) { Header = ("x-ms-meta-hdi_isfolder", "true") },
        _ => Read(key, request.Headers["x-ms-range"], "BlobNotFound"),
    };

    private Response Write(string key, string? operation, byte[] body)
    {
        _directories.UnionWith(key.Index().Where(static letter => letter.Item == '/').Select(slash => key[..slash.Index]));
        switch (operation)
        {
            case "block":
                Uploads[key] = [.. Uploads.GetValueOrDefault(key, []), body];
                break;
            case "blocklist":
                Complete(key);
                break;
            default:
                Objects[key] = body;
                Uploads.Remove(key);
                break;
        }

        return new Response(201);
    }

    private Response List(HttpRequest request)
    {
        HashSet<string> keys = [.. Objects.Keys, .. _directories, .. Uploads.Keys.Where(_ => Includes("uncommittedblobs"))];
        return Xml("EnumerationResults", new XElement("Blobs", UnderPrefix(request, keys).Select(Blob)), new XElement("NextMarker"));

        bool Includes(string detail) => $"{request.Query["include"]}".Contains(detail, StringComparison.OrdinalIgnoreCase);

        XElement Blob(string key) => new(
            "Blob",
            new XElement("Name", key),
            new XElement("Properties", new XElement("Etag", 1), new XElement("Content-Length", Objects.GetValueOrDefault(key, []).Length)),
            _directories.Contains(key) && Includes("metadata") ? new XElement("Metadata", new XElement("hdi_isfolder", true)) : null);
    }
}
