using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;

namespace Walrus.Broker.Security;

/// <summary>
/// Fetches token signing keys by OpenID Connect discovery. Fetches are rate-limited, so forged tokens cannot flood the issuer. All callers
/// that need a reload wait for the next fetch, so the rate limit never causes a token with a new key to be rejected.
/// </summary>
/// <remarks>
/// Microsoft's discovery package is not used, because all IdentityModel packages of an application would then need the same version.
/// </remarks>
internal sealed partial class IssuerKeys(Uri issuer, TimeProvider time, ILogger<IssuerKeys> log) : ITokenKeys
{
    private const int DocumentBytesMax = 1024 * 1024;

    /// <summary>How long a key is still accepted after the issuer has withdrawn it.</summary>
    internal static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(5);

    /// <summary>The shortest time between two fetches.</summary>
    internal static readonly TimeSpan FetchInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private TokenKeySet _keys = new([]);
    private long? _fetchedAt;
    private Task<TokenKeySet>? _lastFetch;
    private bool _isFetchQueued;

    private TimeSpan Age => _fetchedAt is { } at ? time.GetElapsedTime(at) : MaxAge;

    /// <inheritdoc/>
    public ValueTask<TokenKeySet> GetAsync(bool reload)
    {
        lock (_lock)
        {
            if (!reload && Age < MaxAge)
            {
                return ValueTask.FromResult(_keys);
            }

            if (_lastFetch is not { IsCompleted: false } || (reload && !_isFetchQueued))
            {
                _isFetchQueued = true;
                _lastFetch = FetchAfterAsync(_lastFetch ?? Task.CompletedTask);
            }

            return new ValueTask<TokenKeySet>(_lastFetch);
        }
    }

    private async Task<TokenKeySet> FetchAfterAsync(Task previous)
    {
        await previous;
        if (FetchInterval - Age is { Ticks: > 0 } pause)
        {
            await Task.Delay(pause, time);
        }

        lock (_lock)
        {
            _isFetchQueued = false;
        }

        TokenKeySet? fetched = await Task.Run(FetchAsync);
        lock (_lock)
        {
            _fetchedAt = time.GetTimestamp();
            return _keys = fetched ?? _keys;
        }
    }

    private async Task<TokenKeySet?> FetchAsync()
    {
        using CancellationTokenSource timeout = new(FetchTimeout, time);
        try
        {
            using HttpClient http = new() { MaxResponseContentBufferSize = DocumentBytesMax };
            http.DefaultRequestHeaders.UserAgent.ParseAdd("walrus");
            string discoveryUrl = issuer.OriginalString.TrimEnd('/') + "/.well-known/openid-configuration";
            JsonNode? document = JsonNode.Parse(await DownloadAsync(http, discoveryUrl, timeout.Token));
            string keysUrl = (string?)document?["jwks_uri"] ?? throw new InvalidDataException("The discovery document has no jwks_uri.");
            return new JsonWebKeySet(await DownloadAsync(http, keysUrl, timeout.Token)).GetSigningKeys() is { Count: > 0 } keys
                ? new TokenKeySet([.. keys], (string?)document!["issuer"])
                : throw new InvalidDataException("The issuer's JSON Web Key Set contains no signing keys.");
        }
        catch (Exception failure)
        {
            LogFailed(log, issuer, failure.GetBaseException().Message);
            return null;
        }
    }

    /// <summary>JSON is always UTF-8, so the response's charset is ignored. Some issuers misspell it.</summary>
    private async Task<string> DownloadAsync(HttpClient http, string url, CancellationToken cancellationToken) =>
        new Uri(url) is var address && (address.Scheme is "https" || (address.Scheme is "http" && issuer.IsLoopback))
            ? Encoding.UTF8.GetString(await http.GetByteArrayAsync(address, cancellationToken)).TrimStart('\uFEFF')
            : throw new InvalidDataException($"{url} is not an HTTPS URL.");

    [LoggerMessage(1705, LogLevel.Warning, "The signing keys of {Issuer} could not be fetched. The previous keys stay in use. {Problem}")]
    private static partial void LogFailed(ILogger logger, Uri issuer, string problem);
}
