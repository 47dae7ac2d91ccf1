using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Walrus.Client;
using Walrus.Security;

namespace Walrus.Mirroring.Configuration;

/// <summary>Applies librdkafka's TLS and SASL properties to the connections that librdkafka does not make.</summary>
internal sealed class SourceLogin(IReadOnlyDictionary<string, string> properties, TimeSpan timeout)
{
    private const int TokenBytesMax = 1024 * 1024;

    private ClientSecurity? _security;

    public string ClientId => properties["client.id"];

    /// <summary>Null if the source needs no SASL login.</summary>
    public string? Mechanism => Uses("SASL") ? (Find("sasl.mechanism") ?? "GSSAPI").ToUpperInvariant() : null;

    /// <summary>The SASL extensions of OAUTHBEARER, each as <c>NAME=VALUE</c>.</summary>
    public string[] Extensions => (Find("sasl.oauthbearer.extensions") ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The login and TLS settings for the native client.</summary>
    /// <exception cref="AuthenticationException">A certificate or a key cannot be loaded.</exception>
    public ClientSecurity Security => _security ??= (Uses("SSL") ? LoadTls() : ClientSecurity.None) with
    {
        User = Mechanism is null or OAuthBearerMessage.Mechanism ? null : Find("sasl.username"),
        Password = Mechanism is null or OAuthBearerMessage.Mechanism ? null : Find("sasl.password"),
        Token = Mechanism == OAuthBearerMessage.Mechanism ? RequestTokenAsync : null,
    };

    private static X509Certificate2Collection CertificatesOf(string pem)
    {
        X509Certificate2Collection certificates = [];
        certificates.ImportFromPem(pem);
        return certificates;
    }

    private string? Find(string name) => properties.GetValueOrDefault(name) is [_, ..] value ? value : null;

    private bool Uses(string layer) => Find("security.protocol")?.Contains(layer, StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>Returns the text of <c>NAME.pem</c>, or of the file or directory at <c>NAME.location</c>.</summary>
    private string? ReadPem(string name) => Find($"{name}.pem") ?? Find($"{name}.location") switch
    {
        null or "probe" => null,
        var path when Directory.Exists(path) => string.Join('\n', Directory.GetFiles(path).Where(File.Exists).Select(File.ReadAllText)),
        var path => File.ReadAllText(path),
    };

    private ClientSecurity LoadTls()
    {
        try
        {
            var chain = LoadClientCertificates();
            return new ClientSecurity
            {
                UseTls = true,
                Authorities = ReadPem("ssl.ca") is { } trusted ? CertificatesOf(trusted) : null,
                Certificate = chain.FirstOrDefault(static certificate => certificate.HasPrivateKey),
                Intermediates = [.. chain.Where(static certificate => !certificate.HasPrivateKey)],
                IgnoredErrors = Find("enable.ssl.certificate.verification") is "false" or "0"
                    ? SslPolicyErrors.RemoteCertificateNameMismatch | SslPolicyErrors.RemoteCertificateChainErrors
                    : Find("ssl.endpoint.identification.algorithm") == "none" ? SslPolicyErrors.RemoteCertificateNameMismatch : default,
            };
        }
        catch (Exception failure) when (failure is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new AuthenticationException($"cannot load the certificates of --source-config: {failure.Message}", failure);
        }
    }

    private X509Certificate2Collection LoadClientCertificates()
    {
        if (Find("ssl.keystore.location") is { } store)
        {
            return X509CertificateLoader.LoadPkcs12CollectionFromFile(store, Find("ssl.keystore.password"));
        }

        if ((ReadPem("ssl.certificate"), ReadPem("ssl.key")) is not ({ } certificates, { } key))
        {
            return [];
        }

        using var own = key.Contains("ENCRYPTED PRIVATE KEY", StringComparison.Ordinal)
            ? X509Certificate2.CreateFromEncryptedPem(certificates, key, Find("ssl.key.password"))
            : X509Certificate2.CreateFromPem(certificates, key);

        // Schannel rejects the ephemeral key of a PEM import.
        return [X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), null), .. CertificatesOf(certificates).Skip(1)];
    }

    /// <summary>Runs OAuth's client credentials flow.</summary>
    private async ValueTask<string> RequestTokenAsync(CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(Find("sasl.oauthbearer.token.endpoint.url"), UriKind.Absolute, out var url)
            || Find("sasl.oauthbearer.client.id") is not { } id || Find("sasl.oauthbearer.client.secret") is not { } secret)
        {
            throw new AuthenticationException("OAUTHBEARER needs a token endpoint, a client ID and a client secret");
        }

        using var handler = new SocketsHttpHandler();
        var authorities = ReadPem("https.ca") is { } trusted ? CertificatesOf(trusted) : null;
        handler.SslOptions = new ClientSecurity { Authorities = authorities }.ForHost(url.Host);
        using var http = new HttpClient(handler) { Timeout = timeout, MaxResponseContentBufferSize = TokenBytesMax };
        http.DefaultRequestHeaders.Authorization =
            new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{id}:{secret}")));
        KeyValuePair<string, string>[] scope = Find("sasl.oauthbearer.scope") is { } wanted ? [new("scope", wanted)] : [];
        using var form = new FormUrlEncodedContent([new("grant_type", "client_credentials"), .. scope]);
        try
        {
            using var response = (await http.PostAsync(url, form, cancellationToken)).EnsureSuccessStatusCode();
            return JsonElement.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken)).GetProperty("access_token").ToString();
        }
        catch (Exception failure)
            when (failure is HttpRequestException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new AuthenticationException($"the token endpoint returned no token: {failure.GetBaseException().Message}", failure);
        }
    }
}
