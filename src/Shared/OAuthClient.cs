using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;

namespace Walrus;

/// <summary>A response of an identity provider, or the reason why there is none.</summary>
internal sealed record OAuthResponse(JsonElement Body, string? Problem = null)
{
    /// <summary>The provider's error code (RFC 6749), if it rejected the request. Without one, a retry may succeed.</summary>
    public string? Error => this["error"];

    /// <summary>Whether the provider rejected the client's own credentials, and not the code or token that it presented.</summary>
    public bool RejectsClient { get; init; }

    /// <summary>Whether the provider rejected the code or token, so that a retry cannot succeed.</summary>
    public bool RejectsGrant => Error is not null && !RejectsClient;

    /// <summary>Returns a string or number field as text.</summary>
    public string? this[string name] => Body.ValueKind == JsonValueKind.Object && Body.TryGetProperty(name, out JsonElement value)
        && value.ValueKind is JsonValueKind.String or JsonValueKind.Number ? value.ToString() : null;

    /// <summary>Omits the secrets.</summary>
    public override string ToString() => $"{nameof(OAuthResponse)} {{ Problem = {Problem} }}";

    /// <summary>Returns the items of an array field as text, or null if there is no such array.</summary>
    public string[]? ListOf(string name) => Body.ValueKind == JsonValueKind.Object && Body.TryGetProperty(name, out JsonElement value)
        && value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray().Select(static item => item.ToString())] : null;
}

/// <summary>Sends requests to an OpenID Connect provider. Each has a time and size limit, and needs HTTPS unless it stays local.</summary>
/// <param name="issuer">The provider's issuer URL.</param>
/// <param name="caFile">A PEM file with the CAs that replace the system's. It is read for each request.</param>
internal sealed class OAuthClient(Uri issuer, string? caFile)
{
    public const string OfflineScope = "offline_access";

    private const int ResponseBytesMax = 1024 * 1024;

    /// <summary>The provider may already have used up a code or a refresh token, so a late response is better than none.</summary>
    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A broker or a refresh gives up a GET early, because it tries again later. The CLI's login has only one try.</summary>
    public bool IsForLogin { get; init; }

    /// <summary>Returns why a file of CA certificates cannot be used, or null.</summary>
    public static string? CheckCaFile(string path) => ReadAuthorities(path, []);

    public bool IsSecure(string? url) => Uri.TryCreate(url, UriKind.Absolute, out Uri? address)
        && (address.Scheme is "https" || (address.Scheme is "http" && issuer.IsLoopback));

    public Task<OAuthResponse> DiscoverAsync() =>
        SendAsync(issuer.OriginalString.TrimEnd('/') + "/.well-known/openid-configuration", authorization: null, []);

    /// <summary>Calls an endpoint that the discovery document names: with GET, or with POST and the non-null fields of a form.</summary>
    public Task<OAuthResponse> CallAsync(OAuthResponse discovery, string endpoint, params (string Name, string? Value)[] form) =>
        CallAsync(discovery, endpoint, authorization: null, form);

    /// <summary>Calls an endpoint with the client's credentials in a header.</summary>
    public Task<OAuthResponse> CallAsync(
        OAuthResponse discovery, string endpoint, AuthenticationHeaderValue? authorization, (string Name, string? Value)[] form) =>
        discovery[endpoint] is { } url
            ? SendAsync(url, authorization, form)
            : Task.FromResult(new OAuthResponse(default, discovery.Problem ?? $"the discovery document of {issuer} has no {endpoint}"));

    private static string? ReadAuthorities(string path, X509Certificate2Collection into)
    {
        try
        {
            into.ImportFromPemFile(path);
            return into.Count > 0 ? null : $"--token-ca: {path} has no PEM certificate";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return $"--token-ca: {path} cannot be read: {failure.Message.TrimEnd('.')}";
        }
    }

    /// <summary>A client for requests <paramref name="withSecrets"/> follows no redirects.</summary>
    private HttpClient CreateHttpClient(bool withSecrets, X509Certificate2Collection authorities)
    {
        SocketsHttpHandler handler = new() { AllowAutoRedirect = !withSecrets };
        if (authorities.Count > 0)
        {
            handler.SslOptions.CertificateChainPolicy =
                new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            handler.SslOptions.CertificateChainPolicy.CustomTrustStore.AddRange(authorities);
        }

        HttpClient http = new(handler) { MaxResponseContentBufferSize = ResponseBytesMax };
        http.Timeout = withSecrets || IsForLogin ? LongTimeout : ShortTimeout;
        http.DefaultRequestHeaders.UserAgent.ParseAdd("walrus");
        return http;
    }

    private static OAuthResponse Parse(string url, HttpStatusCode status, byte[] body)
    {
        // JSON is always UTF-8, so the response's charset is ignored. Some providers misspell it.
        string text = Encoding.UTF8.GetString(body).TrimStart('\uFEFF').TrimStart();
        OAuthResponse result = new(text.StartsWith('{') ? JsonElement.Parse(text) : default);
        if (status is >= HttpStatusCode.OK and < HttpStatusCode.MultipleChoices)
        {
            return result;
        }

        bool isRejected = status is >= HttpStatusCode.BadRequest and < HttpStatusCode.TooManyRequests
            && result.Error is not (null or "temporarily_unavailable" or "server_error");
        bool rejectsClient = result.Error is "invalid_client" or "unauthorized_client"
            || (status == HttpStatusCode.Unauthorized && result.Error != "invalid_grant");
        OAuthResponse failed = isRejected
            ? result with { Problem = $"{result.Error}: {result["error_description"]}".TrimEnd(':', ' ', '.') }
            : new(default, $"{url} returned status {(int)status}");
        return failed with { RejectsClient = rejectsClient };
    }

    private static string CauseOf(Exception failure) => failure switch
    {
        OperationCanceledException => "no response in time",
        { InnerException: AuthenticationException tls } => ExplainTls(tls.GetBaseException().Message.TrimEnd('.')),
        _ => failure.GetBaseException().Message.TrimEnd('.'),
    };

    /// <summary>The runtime reports a certificate's errors only in the message, by the names of their enum members.</summary>
    private static string ExplainTls(string message)
    {
        string explanation = message;
        if (Has(nameof(SslPolicyErrors.RemoteCertificateNameMismatch)))
        {
            explanation += "; the provider's certificate is for another host name, so replace it, or use that name in --token-issuer";
        }

        if (Has(nameof(X509ChainStatusFlags.NotTimeValid)))
        {
            explanation += "; a certificate has expired or is not valid yet, so renew it, or correct this machine's clock";
        }

        if (Has(nameof(X509ChainStatusFlags.UntrustedRoot)) || Has(nameof(X509ChainStatusFlags.PartialChain))
            || Has(nameof(SslPolicyErrors.RemoteCertificateChainErrors)))
        {
            explanation += "; if the provider has a private CA, name its file in --token-ca";
        }

        return explanation;

        bool Has(string error) => message.Contains(error, StringComparison.Ordinal);
    }

    private async Task<OAuthResponse> SendAsync(string url, AuthenticationHeaderValue? authorization, (string Name, string? Value)[] form)
    {
        if (!IsSecure(url))
        {
            return new(default, $"{url} is not an HTTPS URL");
        }

        X509Certificate2Collection authorities = [];
        if (caFile is not null && ReadAuthorities(caFile, authorities) is { } unusable)
        {
            return new(default, unusable);
        }

        try
        {
            using HttpClient http = CreateHttpClient(withSecrets: form.Length > 0, authorities);
            using HttpRequestMessage request = new(HttpMethod.Get, url);
            if (form.Length > 0)
            {
                request.Method = HttpMethod.Post;
                request.Headers.Authorization = authorization;
                request.Content = new FormUrlEncodedContent(
                    from field in form where field.Value is not null select KeyValuePair.Create(field.Name, field.Value));
            }

            using HttpResponseMessage response = await http.SendAsync(request);
            return Parse(url, response.StatusCode, await response.Content.ReadAsByteArrayAsync());
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException or JsonException)
        {
            return new(default, $"the request to {url} failed: {CauseOf(failure)}");
        }
    }
}
