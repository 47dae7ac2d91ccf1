using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Hosting;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http.Api;
using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Frontends.Http.Pages;
using Walrus.Broker.Frontends.Http.SignIn;
using Walrus.Broker.Network;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http;

/// <summary>Serves the web console and its API, and applies authentication, size limits and flow control.</summary>
internal sealed class ConsoleEndpoints(
    ClusterNodeHandle cluster,
    HttpGuard guard,
    Lazy<SecurityContext> security,
    Lazy<HttpLogin> login,
    Lazy<BrokerServices> services,
    ClusterMonitor monitor,
    NodeOptions options,
    IHostApplicationLifetime lifetime,
    FrameIdleMonitor idle,
    TimeProvider time)
{
    /// <summary>Maximum number of API resources that the console can subscribe to in one stream of live updates.</summary>
    public const int LiveDocumentsMax = 8;

    private readonly ConsoleFiles _files = new();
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
        if (options.Console == ConsoleMode.Off || (HttpGuard.IsChange(context.Request) && !isApi))
        {
            return false;
        }

        if (guard.Reject(context, isApi, isRegistry: false) is var (status, reason))
        {
            await HttpBodies.WriteAsync(context, ApiResponse.Error(status, reason));
            return true;
        }

        if (path is ConsoleSignIn.StartPath or ConsoleSignIn.CallbackPath && login.Value.SignIn is { } signIn)
        {
            await SignInAsync(context, signIn);
            return true;
        }

        if (isApi)
        {
            return await AskAsync(context);
        }

        return await _files.TryServeAsync(context, path);
    }

    private async Task SignInAsync(HttpContext context, ConsoleSignIn signIn)
    {
        context.Response.Headers.CacheControl = "no-store";
        ClientSession session = HttpLogin.Anonymous(context);
        SignInError? error = new(new LoginFailure("this node is starting; retry", IsTransient: true));
        if (cluster.Part is not null)
        {
            error = await signIn.HandleAsync(context, session);
        }

        if (error is not null)
        {
            ApiResponse page = new(error.Failure.IsTransient ? 503 : 403, SignInErrorPage.Render(error));
            await HttpBodies.WriteAsync(context, page, "text/html; charset=utf-8");
        }
    }

    private async Task<ApiResponse> LogOutAsync(HttpContext context, ClientSession session)
    {
        string? next = await login.Value.LogOutAsync(context, session);
        return next is null ? ApiResponse.Done : ApiResponse.Of(new LogoutDocument(next), ApiJson.Plain.LogoutDocument);
    }

    /// <summary>Neither a password login nor a logout may wait for the identity provider to refresh the session that it ends.</summary>
    private ValueTask<ClientSession> SessionOfAsync(HttpContext context, string[] path) => path is ["login"]
        ? ValueTask.FromResult(HttpLogin.Anonymous(context))
        : login.Value.SessionOfAsync(context, mayRefresh: path is not ["logout"]);

    private async Task<bool> AskAsync(HttpContext context)
    {
        (string[] path, string query) = ApiPaths.Parse(context.Features.Get<IHttpRequestFeature>()!.RawTarget[ApiPaths.Prefix.Length..]);

        ClientSession session = await SessionOfAsync(context, path);
        if (path is not ["session" or "logout" or "live"] && login.Value.RejectToken(context, session) is var (status, reason))
        {
            await HttpBodies.WriteAsync(context, ApiResponse.Error(status, reason));
            return true;
        }

        bool isGet = HttpMethods.IsGet(context.Request.Method);
        TopicName topic = default;
        bool hasRecords = path is ["topics", var name, "entries"] && TopicName.TryParse(name, out topic);
        int limit = hasRecords && !isGet ? services.Value.MessageSizes.Of(topic) : options.FrameBytesMax;
        // The JSON body carries records in base64, which makes them a third larger.
        int bytesMax = security.Value.Authorizer.RequestBytesMax(session, (int)(limit * 4L / 3) + FrameLimits.BytesMin);
        long expected = Math.Min(context.Request.ContentLength ?? bytesMax, bytesMax);
        FlowControl flow = security.Value.Flow;
        using HttpMemory memory = new(flow, idle, time);
        await (hasRecords && isGet
            ? flow.Quotas.WaitAsync(session, QuotaKind.Fetch, context.RequestAborted)
            : memory.AdmitRequestAsync(session, isGet ? 0 : expected, hasRecords, context.RequestAborted));
        byte[]? body = [];
        if (!isGet)
        {
            body = await HttpBodies.ReadAsync(context, bytesMax, memory);
        }

        if (body is null)
        {
            await HttpBodies.WriteAsync(context, security.Value.Authorizer.NeedsLogin(session)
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
            Memory = memory,
            Body = body,
            Left = context.RequestAborted,
            Stopping = lifetime.ApplicationStopping,
        };
        await RespondAsync(context, call, hasRecords);
        return true;
    }

    private async Task RespondAsync(HttpContext context, ApiCall call, bool hasRecords)
    {
        switch (call)
        {
            case { Method: "GET", Path: ["live"] } when call.Query.GetValueOrDefault("of").Count > LiveDocumentsMax:
                await HttpBodies.WriteAsync(context, ApiResponse.Error(400, $"live takes at most {LiveDocumentsMax} documents"));
                return;
            case { Method: "GET", Path: ["live"] }:
                await new LiveStream(_api.Value, login.Value.WatchForEnd(context, call.Session), time).WriteAsync(context, call);
                return;
            case { Method: "POST", Path: ["login"] }:
                await HttpBodies.WriteAsync(context, await LogInAsync(context, call));
                return;
            case { Method: "POST", Path: ["logout"] }:
                await HttpBodies.WriteAsync(context, await LogOutAsync(context, call.Session));
                return;
        }

        bool isGet = HttpMethods.IsGet(call.Method);
        ApiResponse response = await (isGet
            ? call.Memory.QueryAsync(() => _api.Value.HandleAsync(call), call.Left)
            : _api.Value.HandleAsync(call));
        if (hasRecords)
        {
            int bytes = isGet ? response.Content.Length : call.Body.Length;
            _ = security.Value.Flow.Quotas.Record(call.Session, isGet ? QuotaKind.Fetch : QuotaKind.Produce, bytes);
        }

        await HttpBodies.WriteAsync(context, response, memory: call.Memory);
    }

    private async Task<ApiResponse> LogInAsync(HttpContext context, ApiCall call)
    {
        try
        {
            LoginDocument claim = call.Read(ApiJson.Plain.LoginDocument);
            if (!call.Session.IsSecure)
            {
                return ApiResponse.Error(403, ApiMutations.PasswordNeedsTls);
            }

            bool isLoggedIn = await login.Value.TryEnterAsync(context, claim.User, claim.Password);
            return isLoggedIn ? ApiResponse.Done : ApiResponse.Error(401, "wrong name or password");
        }
        catch (ApiException wrong)
        {
            return ApiResponse.Error(wrong.Status, wrong.Message);
        }
    }
}
