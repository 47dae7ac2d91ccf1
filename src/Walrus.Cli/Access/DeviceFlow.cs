using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;

namespace Walrus.Cli.Access;

/// <summary>The device authorization flow (RFC 8628).</summary>
internal sealed class DeviceFlow(DeviceLoginDocument settings, string? caFile, Action<string> note, TimeProvider time)
{
    private const string GrantType = "urn:ietf:params:oauth:grant-type:device_code";
    private const int IntervalSeconds = 5;

    private readonly OAuthClient _provider = new(new Uri(settings.Issuer), caFile) { IsForLogin = true };

    /// <summary>Keycloak can require PKCE for this flow too. Other providers may reject it as a parameter of the code flow.</summary>
    private string? _verifier;

    /// <summary>Shows the user code, and waits until the person has confirmed it.</summary>
    public async Task<SavedTokens> RunAsync(bool wantsOffline, CancellationToken cancellationToken)
    {
        var discovery = await _provider.DiscoverAsync();
        string[] scopes = [.. settings.Scopes.Except([OAuthClient.OfflineScope], StringComparer.Ordinal)];
        var response = await AuthorizeAsync(discovery, wantsOffline ? [.. scopes, OAuthClient.OfflineScope] : scopes, cancellationToken);

        // Keycloak rejects the scope only after the person has confirmed the code.
        if (wantsOffline && response.Error is "not_allowed" or "invalid_scope")
        {
            note($"The provider rejected the request ({ProblemOf(response)}).");
            note("Trying without offline_access. `login --no-offline-access` skips the first attempt.");
            response = await AuthorizeAsync(discovery, scopes, cancellationToken);
        }

        var tokens = new SavedTokens(new Uri(settings.Issuer), settings.ClientId, "", null, default) { CaFile = caFile };
        return response["access_token"] is null ? throw Failure(response) : tokens.With(response, time.GetUtcNow());
    }

    private static string? ProblemOf(OAuthResponse response) => response.Problem?.ReplaceLineEndings(" ");

    /// <summary>Returns the response with the tokens, or the one that ended the attempt.</summary>
    private async Task<OAuthResponse> AuthorizeAsync(OAuthResponse discovery, string[] scopes, CancellationToken cancellationToken)
    {
        var device = await StartAsync(discovery, scopes);
        if (device.Error == "invalid_request")
        {
            _verifier = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));
            device = await StartAsync(discovery, scopes);
        }

        if (device["device_code"] is not { } code)
        {
            return device;
        }

        note($"To sign in, open {device["verification_uri_complete"] ?? device["verification_uri"]}");
        note($"and confirm the code {device["user_code"]}");
        var start = time.GetTimestamp();
        var interval = SavedTokens.SecondsOf(device, "interval", IntervalSeconds);
        while (time.GetElapsedTime(start) < SavedTokens.SecondsOf(device, "expires_in", fallback: 600))
        {
            await Task.Delay(interval, time, cancellationToken);
            var response = await _provider.CallAsync(
                discovery, "token_endpoint", ("grant_type", GrantType), ("device_code", code), ("client_id", settings.ClientId),
                ("code_verifier", _verifier));
            switch (response.Error)
            {
                case null when response["access_token"] is null:
                    note($"retrying: {response.Problem}");
                    break;
                case "slow_down":
                    interval += TimeSpan.FromSeconds(IntervalSeconds);
                    break;
                case not "authorization_pending":
                    return response;
            }
        }

        throw new CliException(ExitCode.Refused, "the code has expired: run `login` again");
    }

    /// <summary>The parameter <c>prompt</c> is defined only for a browser's request.</summary>
    private Task<OAuthResponse> StartAsync(OAuthResponse discovery, string[] scopes) => _provider.CallAsync(
        discovery,
        "device_authorization_endpoint",
        [
            ("client_id", settings.ClientId),
            ("scope", string.Join(' ', scopes)),
            ("code_challenge", _verifier is null ? null : Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes(_verifier)))),
            ("code_challenge_method", _verifier is null ? null : "S256"),
            .. from pair in settings.Parameters?.AsEnumerable() ?? [] where pair.Key != "prompt" select (pair.Key, pair.Value),
        ]);

    private CliException Failure(OAuthResponse response) => new(
        response.Error is null ? ExitCode.NoConnection : ExitCode.Refused,
        $"the sign-in at {settings.Issuer} failed ({ProblemOf(response)}): " + response.Error switch
        {
            "invalid_client" or "unauthorized_client" => $"make {settings.ClientId} a public client with the device flow",
            "invalid_scope" or "invalid_request" or "invalid_target" => "check the node's --sign-in-scope and --sign-in-parameter",
            "access_denied" => $"run `login` again and approve it, or ask for access to {settings.ClientId} at the provider",
            null or "expired_token" or "invalid_grant" => "run `login` again, or use --token-file",
            _ => "ask the provider's administrator, or use --token-file",
        });
}
