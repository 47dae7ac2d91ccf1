using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Walrus.Broker.Frontends.Http.Monitoring;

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
        string[] asked = [.. call.Query.GetValueOrDefault("of").OfType<string>()];
        ApiCall[] calls =
        [
            .. asked.Select(document =>
                ApiPaths.Parse(document) is var (path, query) ? call with { Path = path, Query = QueryHelpers.ParseQuery(query) } : call),
        ];
        SentDocument[] sent = new SentDocument[calls.Length];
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
                    // Denied documents are not polled again, which would flood the audit log.
                    if (sent[index].Status is 401 or 403)
                    {
                        continue;
                    }

                    SentDocument previous = sent[index];
                    sent[index] = await PollAsync(context, calls[index] with { Left = either.Token }, index, previous);
                    if (sent[index] != previous)
                    {
                        silent = 0;
                    }
                }

                if (silent >= SilentTurnsMax)
                {
                    silent = 0;
                    await context.Response.WriteAsync(":\n\n", either.Token);
                }

                await context.Response.Body.FlushAsync(either.Token);
                await Task.Delay(ClusterSample.ConsoleLookInterval, time, either.Token);
            }

            await context.Response.WriteAsync("event: expired\ndata: {}\n\n", either.Token);
        }
        catch (OperationCanceledException)
        {
            // The client disconnected, or the node is stopping.
        }
    }

    /// <summary>Sends a document if it has changed. The document holds memory only until this method returns.</summary>
    private async Task<SentDocument> PollAsync(HttpContext context, ApiCall call, int index, SentDocument previous)
    {
        ApiResponse response = await call.Memory.QueryAsync(() => api.HandleAsync(call), call.Left);
        if (response.Status == StatusCodes.Status401Unauthorized && call.Session.TokenFailure is { } failure)
        {
            response = ApiResponse.Error(response.Status, failure.Message);
        }

        SentDocument current = new(response.Status, Convert.ToBase64String(SHA256.HashData(response.Body.Span)));
        if (current != previous)
        {
            await call.Memory.TransferAsync(context, token => context.Response.WriteAsync($"event: {index}\ndata: ", token));
            await call.Memory.SendAsync(context, response.Content);
            await call.Memory.TransferAsync(context, token => context.Response.WriteAsync("\n\n", token));
        }

        call.Memory.ReleaseResponse();
        return current;
    }

    private readonly record struct SentDocument(int Status, string Digest);
}
