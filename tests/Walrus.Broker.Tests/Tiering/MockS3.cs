using System.Xml.Linq;
using Microsoft.AspNetCore.Http;

namespace Walrus.Broker.Tests.Tiering;

/// <summary>The S3 API, with the deviations of compatible services.</summary>
internal sealed class MockS3 : MockBucket
{
    public const int PartsMax = 10;

    public bool IgnoresConditions { get; init; }

    public bool RejectsDeletingMissingKeys { get; init; }

    public bool ListsUploadsByExactKey { get; init; }

    public bool RejectsAborts { get; set; }

    public int UploadCount => Uploads.Count;

    protected override string Location => "s3://box";

    protected override Response Handle(HttpRequest request, string key, byte[] body)
    {
        if (request.Query.ContainsKey("uploads") || request.Query.ContainsKey("uploadId"))
        {
            return HandleUpload(request, key, body);
        }

        switch (request.Method)
        {
            case "GET" when key.Length == 0:
                return Xml("ListBucketResult", UnderPrefix(request, Objects.Keys)
                    .Select(name => new XElement("Contents", new XElement("Key", name), new XElement("Size", Objects[name].Length))));
            case "PUT" when !IgnoresConditions && request.Headers.IfNoneMatch == "*" && Objects.ContainsKey(key):
                return Error(412, "PreconditionFailed");
            case "PUT":
                Objects[key] = body;
                return new Response(200);
            case "DELETE":
                return !Objects.Remove(key) && RejectsDeletingMissingKeys ? Error(404, "NoSuchKey") : new Response(204);
            default:
                return Read(key, request.Headers.Range, "NoSuchKey");
        }
    }

    private Response HandleUpload(HttpRequest request, string key, byte[] body)
    {
        switch (request.Method)
        {
            case "GET":
                return Xml("ListMultipartUploadsResult", UnderPrefix(request, Uploads.Keys)
                    .Where(name => !ListsUploadsByExactKey || name == request.Query["prefix"])
                    .Select(static name => new XElement("Upload", new XElement("Key", name), new XElement("UploadId", 1))));
            case "POST" when request.Query.ContainsKey("uploads"):
                Uploads[key] = [];
                return Xml("InitiateMultipartUploadResult", new XElement("UploadId", 1));
            case "POST":
                Complete(key);
                return Xml("CompleteMultipartUploadResult", new XElement("Key", key));
            case "PUT" when Uploads[key].Count == PartsMax:
                return Error(400, "InvalidArgument");
            case "PUT":
                Uploads[key].Add(body);
                return new Response(200);
            case "DELETE" when RejectsAborts:
                return Error(403, "AccessDenied");
            default:
                return Uploads.Remove(key) ? new Response(204) : Error(404, "NoSuchUpload");
        }
    }
}
