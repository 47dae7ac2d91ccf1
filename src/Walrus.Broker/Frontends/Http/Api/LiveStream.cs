using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>
/// Handles <c>GET live?of=…</c>: polls the listed API documents and sends changes as server-sent events. An event's name is
/// the document's index in the request.
/// </summary>
internal sealed class LiveStream(ApiHandler api, Func<bool> hasLoginEnded, TimeProvider time)
{
    /// <summary>
    /// The number of ticks without a change after which an SSE comment line is sent, so that proxies do not close the idle stream.
    /// </summary>
    private const int SilentTurnsMax = 15;

    /// <summary>Writes until the client leaves, its login ends or the node stops.</summary>
    public async Task WriteAsync(HttpContext context, ApiCall call)
    {
        string[] asked = [.. call.Query.GetValueOrDefault("of").OfType<string>().Take(Limits.LiveDocumentsMax)];
        ApiCall[] calls =
        [
            .. asked.Select(document =>
                ApiPaths.Parse(document) is var (path, query) ? call with { Path = path, Query = QueryHelpers.ParseQuery(query) } : call),
        ];
        ReadOnlyMemory<byte>[] told = new ReadOnlyMemory<byte>[calls.Length];
        bool[] isRejected = new bool[calls.Length]; // Denied documents are not polled again, which would flood the audit log.
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(call.Left, call.Stopping);
        context.Response.ContentType = "text/event-stream";
        context.Response.Headers["X-Accel-Buffering"] = "no";
        PollPacer pacer = new(api.ChangeCount);
        try
        {
            await context.Response.WriteAsync("retry: 1000\n\n", either.Token);
            for (int silent = 0; !hasLoginEnded(); silent++)
            {
                bool isDue = pacer.Tick(api.TopicCount, api.ChangeCount);
                for (int index = 0; isDue && index < calls.Length; index++)
                {
                    if (isRejected[index])
                    {
                        continue;
                    }

                    ApiResponse response = await api.HandleAsync(calls[index] with { Left = either.Token });
                    if (!response.Body.Span.SequenceEqual(told[index].Span))
                    {
                        told[index] = response.Body;
                        silent = 0;
                        await context.Response.WriteAsync($"event: {index}\ndata: ", either.Token);
                        await context.Response.Body.WriteAsync(response.Body, either.Token);
                        await context.Response.WriteAsync("\n\n", either.Token);
                    }

                    isRejected[index] = response.Status is 401 or 403;
                }

                if (silent >= SilentTurnsMax)
                {
                    silent = 0;
                    await context.Response.WriteAsync(":\n\n", either.Token);
                }

                await context.Response.Body.FlushAsync(either.Token);
                await Task.Delay(Limits.ConsoleLookInterval, time, either.Token);
            }

            await context.Response.WriteAsync("event: expired\ndata: {}\n\n", either.Token);
        }
        catch (OperationCanceledException)
        {
            // The client disconnected, or the node is stopping.
        }
    }
}
