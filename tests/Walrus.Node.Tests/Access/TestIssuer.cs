using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Walrus.Broker.Configuration;

namespace Walrus.Node.Tests.Access;

/// <summary>A service on this machine that makes tokens and shows its keys, as OpenID Connect has it.</summary>
internal sealed class TestIssuer : IAsyncDisposable
{
    // Generating an RSA key takes longer than most tests, so all issuers share two keys.
    private static readonly RSAParameters FirstKey = NewKey();

    private readonly WebApplication _service;
    private RSAParameters _key = FirstKey;
    private string _keyId = "one";

    private TestIssuer()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _service = builder.Build();
        _service.Run(RespondAsync);
    }

    /// <summary>The JSON value of <c>token_endpoint_auth_methods_supported</c>.</summary>
    public string AuthMethods { get; set; } = "null";

    public string? AcceptedCredentials { get; set; }

    /// <summary>For each request to the token endpoint, its Authorization header and the fields before its code.</summary>
    public List<string> SentCredentials { get; } = [];

    public bool IsDown { get; set; }

    /// <summary>Gets the token of each request to the revocation endpoint, which responds once the result completes.</summary>
    public Func<string?, Task> OnRevocation { get; set; } = static _ => Task.CompletedTask;

    /// <summary>If set, returns the status and the body of each response of the token endpoint.</summary>
    public Func<Task<(int Status, string Body)>>? OnToken { get; set; }

    public bool HasServedKeys { get; private set; }

    /// <summary>The key that an issuer uses only after <see cref="Rotate"/>.</summary>
    public static RSAParameters SecondKey { get; } = NewKey();

    /// <summary>What a node is told.</summary>
    public TokenOptions Options => new(new Uri(Address), "walrus", "sub", null);

    /// <summary>Its keys, as a JSON Web Key Set.</summary>
    public string Keys
    {
        get
        {
            JsonWebKey key = JsonWebKeyConverter.ConvertFromRSASecurityKey(new RsaSecurityKey(_key));
            return $$"""{"keys":[{"kty":"RSA","use":"sig","kid":"{{_keyId}}","n":"{{key.N}}","e":"{{key.E}}"}]}""";
        }
    }

    private string Address => _service.Urls.First();

    public static async Task<TestIssuer> StartAsync()
    {
        TestIssuer issuer = new();
        await issuer._service.StartAsync();
        return issuer;
    }

    /// <summary>A token for the user that is good until <paramref name="ends"/>, by default for an hour.</summary>
    public string Make(
        string user,
        string audience = "walrus",
        string claim = "sub",
        string? issuer = null,
        DateTime? ends = null,
        RSAParameters? key = null)
    {
        return new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
        {
            Issuer = issuer ?? Address,
            Audience = audience,
            Claims = new Dictionary<string, object> { [claim] = user },
            NotBefore = DateTime.UtcNow.AddDays(-1),
            IssuedAt = DateTime.UtcNow.AddDays(-1),
            Expires = ends ?? DateTime.UtcNow.AddHours(1),
            SigningCredentials = new SigningCredentials(new RsaSecurityKey(key ?? _key) { KeyId = _keyId }, SecurityAlgorithms.RsaSha256),
        });
    }

    /// <summary>Signs the members of a JSON object. The issuer, the audience and the expiry are valid unless they are given.</summary>
    public string Sign(string claims)
    {
        JsonObject payload = JsonNode.Parse($"{{{claims.Replace('\'', '"')}}}")!.AsObject();
        _ = payload.TryAdd("iss", Address);
        _ = payload.TryAdd("aud", "walrus");
        _ = payload.TryAdd("exp", TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeSeconds());
        return new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(
            payload.ToJsonString(), new SigningCredentials(new RsaSecurityKey(_key) { KeyId = _keyId }, SecurityAlgorithms.RsaSha256));
    }

    /// <summary>Replaces the first signing key with the second, and withdraws the first.</summary>
    public void Rotate(string keyId) => (_key, _keyId) = (SecondKey, keyId);

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    private async Task RespondAsync(HttpContext context)
    {
        context.Response.StatusCode = IsDown ? 503 : 200;
        HasServedKeys |= context.Request.Path == "/keys";
        if (context.Request.Path == "/revoke")
        {
            IFormCollection form = await context.Request.ReadFormAsync();
            await OnRevocation(form["token"]);
            return;
        }

        if (context.Request.Path == "/token" && OnToken is not null)
        {
            (context.Response.StatusCode, string response) = await OnToken();
            await context.Response.WriteAsync(response);
            return;
        }

        if (context.Request.Path == "/token")
        {
            using StreamReader body = new(context.Request.Body);
            SentCredentials.Add(context.Request.Headers.Authorization + (await body.ReadToEndAsync()).Split("code=")[0].TrimEnd('&'));
            context.Response.StatusCode = SentCredentials[^1] == AcceptedCredentials ? 200 : 401;
            return;
        }

        await context.Response.WriteAsync(context.Request.Path == "/keys" ? Keys : $$"""
            {"issuer":"{{Address}}","jwks_uri":"{{Address}}/keys","token_endpoint":"{{Address}}/token",
            "revocation_endpoint":"{{Address}}/revoke","token_endpoint_auth_methods_supported":{{AuthMethods}}}
            """);
    }

    private static RSAParameters NewKey()
    {
        using RSA key = RSA.Create(2048);
        return key.ExportParameters(includePrivateParameters: true);
    }
}
