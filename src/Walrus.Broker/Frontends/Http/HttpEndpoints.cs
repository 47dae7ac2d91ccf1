using System.Text;
using Microsoft.AspNetCore.Http;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;

namespace Walrus.Broker.Frontends.Http;

/// <summary>
/// The HTTP entry point. Serves <c>/healthz</c>, <c>/readyz</c> and <c>/metrics</c>, and passes other paths to the schema registry and
/// the console.
/// </summary>
internal sealed class HttpEndpoints(
    LifecycleState lifecycle,
    ClusterNodeHandle cluster,
    Lazy<BrokerServices> services,
    PrometheusExporter exporter,
    HttpGuard guard,
    Lazy<HttpLogin> login,
    RegistryEndpoints registry,
    ConsoleEndpoints console,
    NodeOptions options)
{
    private const string PlainText = "text/plain; charset=utf-8";
    private const string PrometheusText = "text/plain; version=0.0.4; charset=utf-8";

    public Task HandleAsync(HttpContext context)
    {
        ProxiedRequest.Mark(context, options.HttpTrustedProxies);
        NodeHealth health = lifecycle.Health;
        string path = context.Request.Path.Value ?? string.Empty;
        if (path is not ("/healthz" or "/readyz" or "/metrics"))
        {
            return ShowAsync(context);
        }

        if (!HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method))
        {
            context.Response.Headers.Allow = "GET, HEAD";
            return WriteAsync(context, StatusCodes.Status405MethodNotAllowed, PlainText, "method not allowed\n");
        }

        return path switch
        {
            "/healthz" => WriteHealthAsync(context, health.IsAlive, health.IsAlive ? "ok" : health.Reason),
            "/readyz" when health.IsReady && context.Request.Query.ContainsKey("replicas") => WriteReplicaReadinessAsync(context),
            "/readyz" => WriteHealthAsync(context, health.IsReady, health.Reason),
            _ => WriteMetricsAsync(context),
        };
    }

    private async Task ShowAsync(HttpContext context)
    {
        if (!await registry.TryHandleAsync(context) && !await console.TryHandleAsync(context))
        {
            await WriteAsync(context, StatusCodes.Status404NotFound, PlainText, "not found: try /healthz, /readyz or /metrics\n");
        }
    }

    private static Task WriteHealthAsync(HttpContext context, bool isGood, string text)
    {
        context.Response.Headers.CacheControl = "no-store";
        return WriteAsync(context, isGood ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable, PlainText, text + "\n");
    }

    private async Task WriteReplicaReadinessAsync(HttpContext context)
    {
        string? problem = await services.Value.Readiness.CheckAsync();
        await WriteHealthAsync(context, isGood: problem is null, problem ?? "ok");
    }

    private async Task WriteMetricsAsync(HttpContext context)
    {
        if (cluster.Part is null)
        {
            // Users and grants are not loaded yet, so no request can be authorized.
            await WriteHealthAsync(context, isGood: false, lifecycle.Health.Reason);
            return;
        }

        if (guard.RejectScrape(context) is var (status, reason))
        {
            await WriteAsync(context, status, PlainText, reason + "\n");
            return;
        }

        if (await login.Value.AuthorizeMetricsAsync(context) is { } denial)
        {
            await WriteAsync(context, context.Response.StatusCode, PlainText, denial + "\n");
            return;
        }

        string? text = await exporter.ScrapeAsync(context.RequestAborted);
        await (text is null
            ? WriteAsync(context, StatusCodes.Status500InternalServerError, PlainText, "the metrics could not be collected\n")
            : WriteAsync(context, StatusCodes.Status200OK, PrometheusText, text));
    }

    private static Task WriteAsync(HttpContext context, int status, string contentType, string text)
    {
        byte[] body = Encoding.UTF8.GetBytes(text);
        context.Response.StatusCode = status;
        context.Response.ContentType = contentType;
        context.Response.ContentLength = body.Length;
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : context.Response.Body.WriteAsync(body, context.RequestAborted).AsTask();
    }
}
