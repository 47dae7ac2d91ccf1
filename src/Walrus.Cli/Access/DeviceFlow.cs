using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;

namespace Walrus.Cli.Access;

/// <summary>The device authorization flow (RFC 8628).</summary>
internal sealed class DeviceFlow(DeviceLoginDocument settings, Action<string> note, TimeProvider time)
{
    private const string GrantType = "urn:ietf:params:oauth:grant-type:device_code";
    private const int IntervalSeconds = 5;

    private readonly OAuthClient _provider = new(new Uri(settings.Issuer));

    /// <summary>Keycloak can require PKCE for this flow too. Other providers may reject it as a parameter of the code flow.</summary>
    private string? _verifier;

    /// <summary>Shows the user code, and waits until the person has confirmed it.</summary>
    public async Task<SavedTokens> RunAsync(CancellationToken cancellationToken)
    {
        var discovery = await _provider.DiscoverAsync();
        var device = await StartAsync(discovery);
        if (device.Error == "invalid_request")
        {
            _verifier = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));
            device = await StartAsync(discovery);
        }

        var code = device["device_code"] ?? throw Failure(device);
        note($"To sign in, open {device["verification_uri_complete"] ?? device["verification_uri"]}");
        note($"and confirm the code {device["user_code"]}");
        var (start, interval) = (time.GetTimestamp(), SavedTokens.SecondsOf(device, "interval", IntervalSeconds));
        while (time.GetElapsedTime(start) < SavedTokens.SecondsOf(device, "expires_in", fallback: 600))
        {
            await Task.Delay(interval, time, cancellationToken);
            var response = await _provider.CallAsync(
                discovery, "token_endpoint", ("grant_type", GrantType), ("device_code", code), ("client_id", settings.ClientId),
                ("code_verifier", _verifier));
            switch (response.Error)
            {
                case null when response["access_token"] is not null:
                    return new SavedTokens(new Uri(settings.Issuer), settings.ClientId, "", null, default).With(response, time.GetUtcNow());
                case null:
                    note($"retrying: {response.Problem}");
                    break;
                case "slow_down":
                    interval += TimeSpan.FromSeconds(IntervalSeconds);
                    break;
                case not "authorization_pending":
                    throw Failure(response);
            }
        }

        throw new CliException(ExitCode.Refused, "the code has expired: run `login` again");
    }

    private Task<OAuthResponse> StartAsync(OAuthResponse discovery) => _provider.CallAsync(
        discovery,
        "device_authorization_endpoint",
        ("client_id", settings.ClientId),
        ("scope", string.Join(' ', settings.Scopes.Union(["offline_access"], StringComparer.Ordinal))),
        ("code_challenge", _verifier is null ? null : Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes(_verifier)))),
        ("code_challenge_method", _verifier is null ? null : "S256"));

    private CliException Failure(OAuthResponse response) => new(
        response.Error is null ? ExitCode.NoConnection : ExitCode.Refused,
        $"the sign-in at {settings.Issuer} failed ({response.Problem?.ReplaceLineEndings(" ")}): " + response.Error switch
        {
            "invalid_client" or "unauthorized_client" => $"make {settings.ClientId} a public client with the device flow",
            "invalid_scope" => "check the node's --sign-in-scope, and allow offline_access",
            _ => "run `login` again, or use --token-file",
        });
}
