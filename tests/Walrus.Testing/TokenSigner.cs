using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Walrus.Testing;

/// <summary>Signs bearer tokens for nodes that read the issuer's key from a file, and so never connect to it. Thread-safe.</summary>
public sealed class TokenSigner
{
    private const string Issuer = "http://127.0.0.1:1";

    private readonly RSAParameters _key;

    public TokenSigner()
    {
        using RSA key = RSA.Create(2048);
        _key = key.ExportParameters(includePrivateParameters: true);
    }

    /// <summary>Writes the public key to a file, and returns the flags with which a node trusts it.</summary>
    public string[] Publish(string file)
    {
        File.WriteAllText(file, $$"""{"keys":[{"kty":"RSA","e":"AQAB","n":"{{Base64Url.EncodeToString(_key.Modulus)}}"}]}""");
        return ["--token-issuer", Issuer, "--token-keys", file, "--token-groups-claim", "groups"];
    }

    public string Sign(string user, string[] groups, TimeSpan lifetime)
    {
        long exp = (TimeProvider.System.GetUtcNow() + lifetime).ToUnixTimeSeconds();
        string text = $"{Encode(new { alg = "RS256" })}.{Encode(new { iss = Issuer, aud = "walrus", exp, sub = user, groups })}";
        using RSA key = RSA.Create(_key);
        byte[] signature = key.SignData(Encoding.ASCII.GetBytes(text), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{text}.{Base64Url.EncodeToString(signature)}";

        static string Encode(object part) => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part));
    }
}
