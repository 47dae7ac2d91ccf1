using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Cli.Common;
using Walrus.Client;

namespace Walrus.Cli.Infrastructure;

/// <summary>The result of <c>walrus-cli login</c>.</summary>
internal sealed record SavedTokens(Uri Issuer, string ClientId, string AccessToken, string? RefreshToken, DateTimeOffset RefreshAt)
{
    private const double RefreshAfterShare = 0.8;

    /// <summary>When the access token expires. Null in the file of an earlier release.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The full path of <c>login --token-ca</c>.</summary>
    public string? CaFile { get; init; }

    /// <summary>Omits the secrets.</summary>
    public override string ToString() => $"{nameof(SavedTokens)} {{ Issuer = {Issuer} }}";

    /// <summary>Applies a successful token response.</summary>
    public SavedTokens With(OAuthResponse response, DateTimeOffset now) => this with
    {
        AccessToken = response["access_token"]!,
        RefreshToken = response["refresh_token"] ?? RefreshToken,
        RefreshAt = now + (SecondsOf(response, "expires_in", fallback: 0) * RefreshAfterShare),
        ExpiresAt = now + SecondsOf(response, "expires_in", fallback: 0),
    };

    public static TimeSpan SecondsOf(OAuthResponse response, string field, int fallback) => TimeSpan.FromSeconds(
        int.TryParse(response[field], CultureInfo.InvariantCulture, out var seconds) && seconds > 0 ? Math.Min(seconds, 86_400) : fallback);
}

/// <summary>The file with the tokens for one list of servers. No other server is sent them.</summary>
internal sealed class SavedLogin(string path, ServerAddress server, TimeProvider time)
{
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(20);

    public bool Exists => File.Exists(path);

    /// <summary>Returns null if there is no configuration directory.</summary>
    public static SavedLogin? For(CliContext context, ServerList address)
    {
        var servers = string.Join(',', address.Servers.Select(static server => server.ToString()).Order(StringComparer.Ordinal));
        var name = $"login-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(servers)), 0, 16)}.json";
        return context.Addresses.Folder is { } folder ? new(Path.Combine(folder, name), address.Servers[0], context.Time) : null;
    }

    /// <summary>Whether a token can be sent without exposing it on the network.</summary>
    public static bool IsPrivate(ServerList address, ClientSecurity security) => security.UseTls || address.Servers.All(
        static server => server.Host == "localhost" || (IPAddress.TryParse(server.Host, out var ip) && IPAddress.IsLoopback(ip)));

    /// <summary>Returns the access token, and refreshes it first if it is about to expire.</summary>
    public async ValueTask<string> GetTokenAsync(CancellationToken cancellationToken)
    {
        await using var held = await LockAsync(cancellationToken);
        var tokens = Read() ?? throw new LoginFailedException(server, $"the saved login {path} is missing or damaged: run `login`");
        if (time.GetUtcNow() < tokens.RefreshAt || tokens.RefreshToken is null)
        {
            return tokens.AccessToken;
        }

        // The request is not cancelled, because its response may have the only valid refresh token.
        var response = await PostAsync(tokens, "token_endpoint", ("grant_type", "refresh_token"), ("refresh_token", tokens.RefreshToken));
        if (response["access_token"] is { } accessToken)
        {
            Write(tokens.With(response, time.GetUtcNow()));
            return accessToken;
        }

        if (response.Error is not null)
        {
            throw new LoginFailedException(server, $"the identity provider has ended the saved login ({response.Problem}): run `login`");
        }

        if (tokens.ExpiresAt is { } expiry && time.GetUtcNow() < expiry)
        {
            Write(tokens with { RefreshAt = expiry }); // Until then, no other command waits for the provider.
            return tokens.AccessToken;
        }

        throw new IOException($"the saved token cannot be refreshed: {response.Problem}; retry, or log in with --user");
    }

    /// <summary>Returns the CA file of the saved login, if that login is from this issuer and the file still exists.</summary>
    public string? FindCaFile(string issuer) =>
        Exists && Read() is { } tokens && tokens.Issuer.OriginalString == issuer && File.Exists(tokens.CaFile) ? tokens.CaFile : null;

    public async Task SaveAsync(SavedTokens tokens, CancellationToken cancellationToken)
    {
        await using var held = await LockAsync(cancellationToken);
        Write(tokens);
    }

    /// <summary>Deletes the file, and revokes its refresh token. Returns why that token is still valid, or null.</summary>
    public async Task<string?> DeleteAsync(CancellationToken cancellationToken)
    {
        await using var held = await LockAsync(cancellationToken);
        var tokens = Read();
        File.Delete(path);
        return tokens?.RefreshToken is { } token
            ? (await PostAsync(tokens, "revocation_endpoint", ("token", token), ("token_type_hint", "refresh_token"))).Problem
            : tokens is null ? $"{path} was damaged" : null;
    }

    private static async Task<OAuthResponse> PostAsync(SavedTokens tokens, string endpoint, params (string, string?)[] form)
    {
        var provider = new OAuthClient(tokens.Issuer, tokens.CaFile);
        return await provider.CallAsync(await provider.DiscoverAsync(), endpoint, [("client_id", tokens.ClientId), .. form]);
    }

    private SavedTokens? Read()
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllText(path), SavedLoginJson.Default.SavedTokens);
        }
        catch (Exception unusable) when (unusable is JsonException or FileNotFoundException)
        {
            return null;
        }
    }

    private void Write(SavedTokens tokens)
    {
        using (var file = OwnerOnly.OpenWrite($"{path}.new", FileMode.Create))
        {
            JsonSerializer.Serialize(file, tokens, SavedLoginJson.Default.SavedTokens);
        }

        File.Move($"{path}.new", path, overwrite: true);
    }

    /// <summary>Keeps two processes from using the same refresh token.</summary>
    private async Task<FileStream> LockAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        for (var start = time.GetTimestamp(); ; await Task.Delay(LockPause, time, cancellationToken))
        {
            try
            {
                return OwnerOnly.OpenWrite($"{path}.lock", FileMode.OpenOrCreate, FileShare.None);
            }
            catch (IOException) when (time.GetElapsedTime(start) < LockTimeout)
            {
                // Another process holds the lock.
            }
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SavedTokens))]
internal sealed partial class SavedLoginJson : JsonSerializerContext;
