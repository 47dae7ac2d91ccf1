using System.Net;
using System.Text;
using System.Text.Json;

namespace Walrus;

/// <summary>A response of an identity provider, or the reason why there is none.</summary>
internal sealed record OAuthResponse(JsonElement Body, string? Problem = null)
{
    /// <summary>The provider's error code (RFC 6749), if it rejected the request. Without one, a retry may succeed.</summary>
    public string? Error => this["error"];

    /// <summary>Returns a string or number field as text.</summary>
    public string? this[string name] => Body.ValueKind == JsonValueKind.Object && Body.TryGetProperty(name, out JsonElement value)
        && value.ValueKind is JsonValueKind.String or JsonValueKind.Number ? value.ToString() : null;
}

/// <summary>Sends requests to an OpenID Connect provider. Each has a time and size limit, and needs HTTPS unless it stays local.</summary>
internal sealed class OAuthClient(Uri issuer)
{
    private const int ResponseBytesMax = 1024 * 1024;

    /// <summary>The provider may already have used up a code or a refresh token, so a late response is better than none.</summary>
    private static readonly TimeSpan PostTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan GetTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A client for requests <paramref name="withSecrets"/> follows no redirects.</summary>
    public static HttpClient CreateHttpClient(bool withSecrets)
    {
        HttpClient http = new(new SocketsHttpHandler { AllowAutoRedirect = !withSecrets })
        {
            MaxResponseContentBufferSize = ResponseBytesMax,
            Timeout = withSecrets ? PostTimeout : GetTimeout,
        };
        http.DefaultRequestHeaders.UserAgent.ParseAdd("walrus");
        return http;
    }

    public bool IsSecure(string? url) => Uri.TryCreate(url, UriKind.Absolute, out Uri? address)
        && (address.Scheme is "https" || (address.Scheme is "http" && issuer.IsLoopback));

    public Task<OAuthResponse> DiscoverAsync() => SendAsync(issuer.OriginalString.TrimEnd('/') + "/.well-known/openid-configuration", []);

    /// <summary>Calls an endpoint that the discovery document names: with GET, or with POST and the non-null fields of a form.</summary>
    public Task<OAuthResponse> CallAsync(OAuthResponse discovery, string endpoint, params (string Name, string? Value)[] form) =>
        discovery[endpoint] is { } url
            ? SendAsync(url, form)
            : Task.FromResult(new OAuthResponse(default, discovery.Problem ?? $"the discovery document of {issuer} has no {endpoint}"));

    private async Task<OAuthResponse> SendAsync(string url, (string Name, string? Value)[] form)
    {
        if (!IsSecure(url))
        {
            return new(default, $"{url} is not an HTTPS URL");
        }

        try
        {
            using HttpClient http = CreateHttpClient(withSecrets: form.Length > 0);
            using FormUrlEncodedContent content =
                new(from field in form where field.Value is not null select KeyValuePair.Create(field.Name, field.Value));
            using HttpResponseMessage response =
                await (form.Length == 0 ? http.GetAsync(new Uri(url)) : http.PostAsync(new Uri(url), content));

            // JSON is always UTF-8, so the response's charset is ignored. Some providers misspell it.
            string text = Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync()).TrimStart('\uFEFF').TrimStart();
            OAuthResponse result = new(text.StartsWith('{') ? JsonElement.Parse(text) : default);
            bool isRejected = response.StatusCode is >= HttpStatusCode.BadRequest and < HttpStatusCode.TooManyRequests
                && result.Error is not (null or "temporarily_unavailable" or "server_error");
            return response.IsSuccessStatusCode ? result
                : isRejected ? result with { Problem = $"{result.Error}: {result["error_description"]}".TrimEnd(':', ' ', '.') }
                : new(default, $"{url} returned status {(int)response.StatusCode}");
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException or JsonException)
        {
            string cause = failure is OperationCanceledException ? "no response in time" : failure.GetBaseException().Message;
            return new(default, $"the request to {url} failed: {cause.TrimEnd('.')}");
        }
    }
}
