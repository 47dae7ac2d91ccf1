using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>
/// Answers <c>live?of=…</c>: documents of the API as server-sent events, each when it has changed, looked at once a second. The event's name is the number of
/// the document in the question. Ends with the node, so that an open page does not keep it from stopping.
/// </summary>
internal sealed class LiveStream(ApiHandler api, Func<bool> hasLoginEnded, TimeProvider time)
{
    /// <summary>Empty events that keep proxies from closing a quiet stream.</summary>
    private const int SilentTurnsMax = 15;

    /// <summary>Writes until the client leaves, its login ends or <paramref name="stopping"/> is cancelled.</summary>
    public async Task WriteAsync(HttpContext context, ApiCall call, CancellationToken stopping)
    {
        string[] asked = [.. call.Query.GetValueOrDefault("of").OfType<string>().Take(Limits.LiveDocumentsMax)];
        ApiCall[] calls = [.. asked.Select(document => ApiPaths.Parse(document) is var (path, query) ? call with { Path = path, Query = QueryHelpers.ParseQuery(query) } : call)];
        ReadOnlyMemory<byte>[] told = new ReadOnlyMemory<byte>[calls.Length];
        bool[] isRefused = new bool[calls.Length]; // Told once: to ask every second what the client may not have would fill the audit log.
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        context.Response.ContentType = "text/event-stream";
        context.Response.Headers["X-Accel-Buffering"] = "no";
        try
        {
            await context.Response.WriteAsync("retry: 1000\n\n", either.Token);
            for (int silent = 0; !hasLoginEnded(); silent++)
            {
                for (int index = 0; index < calls.Length; index++)
                {
                    if (isRefused[index])
                    {
                        continue;
                    }

                    ApiResponse answer = await api.HandleAsync(calls[index] with { Left = either.Token });
                    if (!answer.Body.Span.SequenceEqual(told[index].Span))
                    {
                        told[index] = answer.Body;
                        silent = 0;
                        await context.Response.WriteAsync($"event: {index}\ndata: ", either.Token);
                        await context.Response.Body.WriteAsync(answer.Body, either.Token);
                        await context.Response.WriteAsync("\n\n", either.Token);
                    }

                    isRefused[index] = answer.Status is 401 or 403;
                }

                if (silent >= SilentTurnsMax)
                {
                    silent = 0;
                    await context.Response.WriteAsync(":\n\n", either.Token);
                }

                await context.Response.Body.FlushAsync(either.Token);
                await Task.Delay(Limits.ConsoleLookInterval, time, either.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The client has left, or the node stops.
        }
    }
}
