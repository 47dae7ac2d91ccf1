using System.Collections.Frozen;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Hosting;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http.Api;
using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Frontends.Http.Pages;
using Walrus.Broker.Memory;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http;

/// <summary>Serves the web console and its API, and applies authentication, size limits and flow control.</summary>
internal sealed class ConsoleEndpoints(
    ClusterNodeHandle cluster,
    Lazy<SecurityContext> security,
    Lazy<HttpLogin> login,
    Lazy<BrokerServices> services,
    ClusterMonitor monitor,
    NodeOptions options,
    IHostApplicationLifetime lifetime,
    TimeProvider time)
{
    /// <summary>The Content-Security-Policy: same-origin resources only, no inline scripts and no framing.</summary>
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; "
            + "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    private readonly ConsoleFiles _files = new();
    private readonly FrozenSet<string> _names = NamesOf(options).ToFrozenSet(StringComparer.OrdinalIgnoreCase);
    private readonly Lazy<ApiHandler> _api = new(() =>
    {
        ClusterNode runtime = cluster.Part!;
        return new ApiHandler(runtime, security.Value, services.Value, monitor, options, time);
    });

    /// <summary>Handles a request. Returns false if the path does not belong to the console.</summary>
    public async Task<bool> TryHandleAsync(HttpContext context)
    {
        string path = context.Request.Path.Value ?? "";
        bool isApi = path.StartsWith(ApiPaths.Prefix, StringComparison.Ordinal);
        bool isChange = !HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method);
        if (options.Console == ConsoleMode.Off || (isChange && !isApi))
        {
            return false;
        }

        IHeaderDictionary headers = context.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        if (isApi && (cluster.Part is null || lifetime.ApplicationStopping.IsCancellationRequested))
        {
            await WriteAsync(context, ApiResponse.Error(503, "this node is starting or stopping; retry later"));
            return true;
        }

        ConsoleRequest request = new()
        {
            IsLocal = IsLocal(context.Connection),
            IsFree = cluster.Part?.View.State.Access.Mode != AccessMode.Required || options.RecoversAccess,
            IsChange = isChange,
            IsApi = isApi,
            Host = context.Request.Host.Host,
            FetchSite = context.Request.Headers["Sec-Fetch-Site"].ToString(),
            ContentType = context.Request.ContentType,
        };
        if (ConsoleRules.Refuse(request, _names, options.IsConsoleSet) is var (status, reason))
        {
            await WriteAsync(context, ApiResponse.Error(status, reason));
            return true;
        }

        return isApi ? await AskAsync(context) : await _files.TryServeAsync(context, path);
    }

    /// <summary>Whether the client connects from the loopback or from the listener's own address.</summary>
    private static bool IsLocal(ConnectionInfo connection) =>
        connection.RemoteIpAddress is { } address && (IPAddress.IsLoopback(address) || address.Equals(connection.LocalIpAddress));

    /// <summary>The host names that are valid for this node in a Host header.</summary>
    private static IEnumerable<string> NamesOf(NodeOptions options) =>
        new[]
        {
            Dns.GetHostName(), options.Http?.Host, options.Client.Host, options.ClientAdvertisedHost, options.ClientAdvertised?.Host,
            options.RaftAdvertisedHost,
        }.OfType<string>();

    private async Task<bool> AskAsync(HttpContext context)
    {
        (string[] path, string query) = ApiPaths.Parse(context.Features.Get<IHttpRequestFeature>()!.RawTarget[ApiPaths.Prefix.Length..]);
        ClientSession session = await login.Value.SessionOfAsync(context);
        bool isGet = HttpMethods.IsGet(context.Request.Method);
        TopicName topic = default;
        bool hasRecords = path is ["topics", var name, "entries"] && TopicName.TryParse(name, out topic);
        int limit = hasRecords && !isGet ? services.Value.MessageSizes.Of(topic) : options.FrameBytesMax;
        // Records are in base64.
        int bytesMax = security.Value.Authorizer.RequestBytesMax(session, (int)(limit * 4L / 3) + Limits.FrameBytesMin);
        long expected = Math.Min(context.Request.ContentLength ?? bytesMax, bytesMax);
        FlowControl flow = security.Value.Flow;
        using MemoryLease? lease = await (hasRecords && isGet
            ? flow.AdmitReadAsync(session, Limits.SegmentPieceBytesMax, context.RequestAborted)
            : flow.AdmitRequestAsync(session, isGet ? 0 : expected, hasRecords, context.RequestAborted));
        if ((isGet ? [] : await ReadBodyAsync(context, bytesMax)) is not { } body)
        {
            await WriteAsync(context, security.Value.Authorizer.NeedsLogin(session)
                ? ApiResponse.Error(401, Protocol.AccessErrors.LogIn)
                : ApiResponse.Error(
                    413,
                    $"the request body is too large: the limit is {limit} bytes (--max-frame-bytes, or the topic's max.message.bytes)"));
            return true;
        }

        ApiCall call = new()
        {
            Method = context.Request.Method,
            Path = path,
            Query = QueryHelpers.ParseQuery(query),
            Session = session,
            Body = body,
            Left = context.RequestAborted,
            Stopping = lifetime.ApplicationStopping,
        };
        switch (call)
        {
            case { Method: "GET", Path: ["live"] }:
                await new LiveStream(_api.Value, login.Value.WatchForEnd(session), time).WriteAsync(context, call);
                return true;
            case { Method: "POST", Path: ["login"] }:
                await WriteAsync(context, await LogInAsync(context, call));
                return true;
            case { Method: "POST", Path: ["logout"] }:
                HttpLogin.Forget(context);
                await WriteAsync(context, ApiResponse.Done);
                return true;
        }

        ApiResponse response = await _api.Value.HandleAsync(call);
        if (hasRecords)
        {
            _ = flow.Quotas.Record(session, isGet ? QuotaKind.Fetch : QuotaKind.Produce, isGet ? response.Body.Length : body.Length);
        }

        await WriteAsync(context, response);
        return true;
    }

    private async Task<ApiResponse> LogInAsync(HttpContext context, ApiCall call)
    {
        try
        {
            LoginDocument claim = call.Read(ApiJson.Plain.LoginDocument);
            return !call.Session.IsSecure
                ? ApiResponse.Error(403, ApiMutations.PasswordNeedsTls)
                : await login.Value.TryEnterAsync(context, claim.User, claim.Password) ? ApiResponse.Done
                : ApiResponse.Error(401, "wrong name or password");
        }
        catch (ApiException wrong)
        {
            return ApiResponse.Error(wrong.Status, wrong.Message);
        }
    }

    /// <summary>The whole body; null when it is longer than <paramref name="bytesMax"/>.</summary>
    private static async ValueTask<byte[]?> ReadBodyAsync(HttpContext context, int bytesMax)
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

    private static Task WriteAsync(HttpContext context, ApiResponse response)
    {
        context.Response.StatusCode = response.Status;
        context.Response.ContentType = "application/json; charset=utf-8";
        context.Response.ContentLength = response.Body.Length;
        context.Response.Headers.CacheControl = "no-store";
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : context.Response.Body.WriteAsync(response.Body, context.RequestAborted).AsTask();
    }
}
