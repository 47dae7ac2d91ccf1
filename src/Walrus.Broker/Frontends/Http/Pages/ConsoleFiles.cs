using System.Collections.Frozen;
using System.Reflection;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;

namespace Walrus.Broker.Frontends.Http.Pages;

/// <summary>Serves the console's static files from embedded resources, which are loaded on first use.</summary>
internal sealed class ConsoleFiles
{
    private const string Prefix = "web/";

    private readonly Lazy<FrozenDictionary<string, ConsoleFile>> _files = new(Read);

    /// <summary>Serves a file, or <c>index.html</c> for a client-side route. Returns false for an unknown path.</summary>
    public async Task<bool> TryServeAsync(HttpContext context, string path)
    {
        bool isPage = path is "/" or "/messages" or "/groups" or "/letters" or "/transactions" or "/topics" or "/registry" or "/users"
            or "/nodes" or "/mirrors";
        string name = isPage ? "/index.html" : path;
        if (!_files.Value.TryGetValue(name, out ConsoleFile? file))
        {
            return false;
        }

        HttpResponse response = context.Response;
        response.Headers.ETag = file.Tag;
        response.Headers.CacheControl = "no-cache"; // Browsers revalidate with the ETag, so an upgrade takes effect at once.
        if (context.Request.Headers.IfNoneMatch == file.Tag)
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return true;
        }

        response.ContentType = file.Type;
        response.ContentLength = file.Bytes.Length;
        if (HttpMethods.IsGet(context.Request.Method))
        {
            await response.Body.WriteAsync(file.Bytes, context.RequestAborted);
        }

        return true;
    }

    private static FrozenDictionary<string, ConsoleFile> Read()
    {
        Assembly own = typeof(ConsoleFiles).Assembly;
        return own.GetManifestResourceNames().Where(static name => name.StartsWith(Prefix, StringComparison.Ordinal)).ToFrozenDictionary(
            static name => name[(Prefix.Length - 1)..],
            name =>
            {
                using Stream stream = own.GetManifestResourceStream(name)!;
                byte[] bytes = new byte[stream.Length];
                stream.ReadExactly(bytes);
                return new ConsoleFile(bytes, TypeOf(name), $"\"{Convert.ToHexStringLower(SHA256.HashData(bytes).AsSpan(0, 8))}\"");
            },
            StringComparer.Ordinal);
    }

    private static string TypeOf(string name) => Path.GetExtension(name) switch
    {
        ".html" => "text/html; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        ".svg" => "image/svg+xml",
        _ => "application/octet-stream",
    };

    private sealed record ConsoleFile(byte[] Bytes, string Type, string Tag);
}
