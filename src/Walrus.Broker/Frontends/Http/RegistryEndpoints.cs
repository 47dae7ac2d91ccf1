using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http.Api;
using Walrus.Broker.Frontends.Http.Registry;
using Walrus.Broker.Network;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;

namespace Walrus.Broker.Frontends.Http;

/// <summary>Serves the schema registry's REST API, and applies authentication, size limits and flow control.</summary>
internal sealed class RegistryEndpoints(
    HttpGuard guard,
    Lazy<SecurityContext> security,
    Lazy<HttpLogin> login,
    Lazy<BrokerServices> services,
    NodeOptions options,
    FrameIdleMonitor idle,
    TimeProvider time)
{
    /// <summary>
    /// The request size limit. It exceeds the schema size limit because some clients encode each quotation mark as <c>\u0022</c>.
    /// </summary>
    private const int BodyBytesMax = 4 * SchemaLimits.BytesMax;

    /// <summary>Handles a request. Returns false if the path does not belong to the registry.</summary>
    public async Task<bool> TryHandleAsync(HttpContext context)
    {
        if (options.SchemaRegistry == ConsoleMode.Off || !RegistryHandler.Serves(context.Request.Path.Value ?? ""))
        {
            return false;
        }

        if (guard.Reject(context, isApi: true, isRegistry: true) is var (status, reason))
        {
            await HttpBodies.WriteAsync(context, RegistryDocuments.Error(status, reason), RegistryDocuments.ContentType);
            return true;
        }

        using HttpMemory memory = new(security.Value.Flow, idle, time);
        await HttpBodies.WriteAsync(context, await RespondAsync(context, memory), RegistryDocuments.ContentType, memory);
        return true;
    }

    private async Task<ApiResponse> RespondAsync(HttpContext context, HttpMemory memory)
    {
        ClientSession session = await login.Value.SessionOfAsync(context);
        if (login.Value.RejectToken(context, session) is var (status, reason))
        {
            return RegistryDocuments.Error(status == 401 ? (int)RegistryError.Unauthenticated : status, reason);
        }

        if (security.Value.Authorizer.NeedsLogin(session))
        {
            security.Value.Audit.NotLoggedIn(session, security.Value.Authorizer.Table, "the schema registry");
            context.Response.Headers.WWWAuthenticate = "Basic realm=\"walrus\"";
            if (session.FindWrongKind(security.Value.Authorizer.Table) is { } wrongKind)
            {
                return RegistryDocuments.Error((int)RegistryError.Unauthenticated, wrongKind);
            }

            return RegistryDocuments.Error(
                (int)RegistryError.Unauthenticated,
                "log in with HTTP Basic or Bearer authentication, over HTTPS or from localhost"
                    + (session.IsSecure || ProxiedRequest.Of(context) is not null
                        ? ""
                        : ". Behind a proxy, start the node with --http-trusted-proxy"));
        }

        bool hasBody = HttpMethods.IsPost(context.Request.Method) || HttpMethods.IsPut(context.Request.Method);
        long expected = hasBody ? Math.Min(context.Request.ContentLength ?? BodyBytesMax, BodyBytesMax) : 0;
        await memory.AdmitRequestAsync(session, expected, isProduce: false, context.RequestAborted);
        if ((hasBody ? await HttpBodies.ReadAsync(context, BodyBytesMax, memory) : []) is not { } body)
        {
            return RegistryDocuments.Error(
                (int)RegistryError.TooLarge,
                $"the request exceeds {BodyBytesMax} bytes; the schema size limit is {SchemaLimits.BytesMax} bytes");
        }

        (string[] path, string query) = ApiPaths.Parse(context.Features.Get<IHttpRequestFeature>()!.RawTarget[1..]);
        ApiCall call = new()
        {
            Method = context.Request.Method,
            Path = path,
            Query = QueryHelpers.ParseQuery(query),
            Session = session,
            Memory = memory,
            Body = body,
        };
        return await (HttpMethods.IsGet(call.Method) ? memory.QueryAsync(HandleAsync, context.RequestAborted) : HandleAsync());

        Task<ApiResponse> HandleAsync() => new RegistryHandler(services.Value.Schemas, security.Value, call).HandleAsync();
    }
}
