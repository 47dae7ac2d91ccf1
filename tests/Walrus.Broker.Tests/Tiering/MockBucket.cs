using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Walrus.ObjectStorage;
using Walrus.Testing;

namespace Walrus.Broker.Tests.Tiering;

/// <summary>An in-memory bucket on the loopback. It denies access to every key under <see cref="Denied"/>.</summary>
public abstract class MockBucket : IAsyncDisposable
{
    public const string Denied = "denied";

    private readonly TempDirectory _folder = new();
    private readonly Lock _gate = new();
    private readonly WebApplication _server;

    protected MockBucket()
    {
        File.WriteAllText(_folder.File("keys"), "aws_access_key_id = test\naws_secret_access_key = test\naccount_key = dGVzdA==");
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _server = builder.Build();
        _server.Run(ServeAsync);
    }

    /// <summary>Runs before each PUT request, with its key and the stored objects.</summary>
    internal Action<string, Dictionary<string, byte[]>>? BeforePut { get; set; }

    /// <summary>The URL of the bucket, which is named <c>box</c>.</summary>
    protected abstract string Location { get; }

    protected virtual string EndpointPath => "";

    protected Dictionary<string, byte[]> Objects { get; } = [];

    /// <summary>The parts of the incomplete uploads, by key.</summary>
    protected Dictionary<string, List<byte[]>> Uploads { get; } = [];

    public Task StartAsync() => _server.StartAsync();

    public ObjectStoreSettings SettingsOf(string prefix) =>
        new($"{Location}/{prefix}") { Endpoint = new Uri(_server.Urls.First() + EndpointPath), Credentials = _folder.File("keys") };

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static Response Xml(string root, params object[] content) =>
        new(200, Encoding.UTF8.GetBytes(new XElement(root, content).ToString()));

    protected static Response Error(int status, string code) =>
        Xml("Error", new XElement("Code", code)) with { Status = status, Header = ("x-ms-error-code", code) };

    protected static IEnumerable<string> UnderPrefix(HttpRequest request, IEnumerable<string> keys) =>
        keys.Where(key => key.StartsWith($"{request.Query["prefix"]}", StringComparison.Ordinal)).Order(StringComparer.Ordinal);

    protected abstract Response Handle(HttpRequest request, string key, byte[] body);

    protected Response Read(string key, string? range, string missing)
    {
        if (!Objects.TryGetValue(key, out byte[]? bytes))
        {
            return Error(404, missing);
        }

        if (range?.Split('=', '-') is not [_, var from, var to])
        {
            return new Response(200, bytes);
        }

        (int first, int last) = (int.Parse(from), Math.Min(int.Parse(to), bytes.Length - 1));
        return first > last
            ? Error(416, "InvalidRange")
            : new Response(206, bytes[first..(last + 1)]) { Header = ("Content-Range", $"bytes {first}-{last}/{bytes.Length}") };
    }

    protected void Complete(string key)
    {
        Objects[key] = [.. Uploads[key].SelectMany(static part => part)];
        Uploads.Remove(key);
    }

    private async Task ServeAsync(HttpContext context)
    {
        using MemoryStream body = new();
        await context.Request.Body.CopyToAsync(body);
        string key = Uri.UnescapeDataString(context.Request.Path.Value!)[$"{EndpointPath}/box".Length..].TrimStart('/');
        Response response;
        lock (_gate)
        {
            if (HttpMethods.IsPut(context.Request.Method))
            {
                BeforePut?.Invoke(key, Objects);
            }

            bool isDenied = key.StartsWith(Denied, StringComparison.Ordinal);
            response = isDenied ? Error(403, "AccessDenied") : Handle(context.Request, key, body.ToArray());
        }

        context.Response.StatusCode = response.Status;
        context.Response.Headers.ETag = "\"mock-1\"";
        context.Response.Headers.LastModified = $"{DateTimeOffset.UnixEpoch:R}";
        if (response.Header is var (name, value))
        {
            context.Response.Headers[name] = value;
        }

        if (response.Body is { } bytes)
        {
            context.Response.ContentType = HttpMethods.IsHead(context.Request.Method) ? null : "application/xml";
            context.Response.ContentLength = bytes.Length;
            await context.Response.Body.WriteAsync(bytes);
        }
    }

    protected sealed record Response(int Status, byte[]? Body = null)
    {
        public (string Name, string Value)? Header { get; init; }
    }
}
