using Microsoft.AspNetCore.Http;
using Walrus.Broker.Frontends.Http.Api;

namespace Walrus.Broker.Frontends.Http;

/// <summary>Reads bounded request bodies and writes JSON responses.</summary>
internal static class HttpBodies
{
    /// <summary>The whole body; null when it is longer than <paramref name="bytesMax"/>.</summary>
    public static async ValueTask<byte[]?> ReadAsync(HttpContext context, int bytesMax)
    {
        if (context.Request.ContentLength > bytesMax)
        {
            return null;
        }

        using MemoryStream body = new();
        byte[] piece = new byte[context.Request.ContentLength == 0 ? 1 : 16 * 1024];
        while (await context.Request.Body.ReadAsync(piece, context.RequestAborted) is > 0 and var read)
        {
            body.Write(piece, 0, read);
            if (body.Length > bytesMax)
            {
                return null;
            }
        }

        return body.ToArray();
    }

    public static Task WriteAsync(HttpContext context, ApiResponse response, string contentType = "application/json; charset=utf-8")
    {
        context.Response.StatusCode = response.Status;
        context.Response.ContentType = contentType;
        context.Response.ContentLength = response.Body.Length;
        context.Response.Headers.CacheControl = "no-store";
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : context.Response.Body.WriteAsync(response.Body, context.RequestAborted).AsTask();
    }
}
