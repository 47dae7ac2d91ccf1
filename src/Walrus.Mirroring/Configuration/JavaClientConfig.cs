using System.Text.RegularExpressions;

namespace Walrus.Mirroring.Configuration;

/// <summary>Translates the security settings of a Java client for librdkafka. Its other settings do not concern a mirror.</summary>
internal sealed partial class JavaClientConfig(Dictionary<string, string> java)
{
    public const string NoIam = "MSK's IAM login is not supported: enable SASL/SCRAM or mutual TLS on the source";
    public const string HostCheck = "ssl.endpoint.identification.algorithm";

    /// <summary>These mean the same to both clients, or only librdkafka has them.</summary>
    private static readonly string[] SharedPrefixes =
    [
        "security.protocol", "sasl.mechanism", "client.id", "client.rack", "ssl.key.", "ssl.ca.", "ssl.certificate.", "sasl.username",
        "sasl.password", "sasl.oauthbearer.token.endpoint.url", "sasl.oauthbearer.scope", "enable.ssl.", "https.",
    ];

    private readonly Dictionary<string, string> _result =
        java.Where(static one => one.Value is not "" && HasPrefix(one.Key, SharedPrefixes)).ToDictionary(StringComparer.Ordinal);

    public static Dictionary<string, string> Translate(Dictionary<string, string> properties) =>
        new JavaClientConfig(properties).Translate();

    private static bool HasPrefix(string name, string[] prefixes) => prefixes.Any(one => name.StartsWith(one, StringComparison.Ordinal));

    /// <summary>Returns the PEM blocks whose label has this ending, with the line breaks that a properties file drops.</summary>
    private static string? SelectPem(string? text, string ending) => string.Concat(
        from block in PemBlock().Matches(text ?? "")
        let label = block.Groups["label"].Value
        where label.EndsWith(ending, StringComparison.Ordinal)
        let lines = block.Groups["body"].Value.Where(static letter => !char.IsWhiteSpace(letter)).Chunk(64).Select(line => new string(line))
        select $"-----BEGIN {label}-----\n{string.Join('\n', lines)}\n-----END {label}-----\n") is [_, ..] pem ? pem : null;

    [GeneratedRegex("-----BEGIN (?<label>[A-Z ]+)-----(?<body>[^-]*)-----END", RegexOptions.NonBacktracking, matchTimeoutMilliseconds: -1)]
    private static partial Regex PemBlock();

    private Dictionary<string, string> Translate()
    {
        var secrets = java.Where(one => HasPrefix(one.Key, ["sasl.", "ssl."]) && java.ContainsKey("config.providers"));
        if (secrets.FirstOrDefault(static one => one.Value.Contains("${", StringComparison.Ordinal)).Key is { } name)
        {
            throw SourceProperties.Invalid($"{name} refers to a config provider: put the value into the file");
        }

        var protocol = Find("security.protocol") ?? "";
        if (protocol.Contains("SASL", StringComparison.OrdinalIgnoreCase))
        {
            TranslateLogin();
        }

        if (protocol.Contains("SSL", StringComparison.OrdinalIgnoreCase))
        {
            TranslateTruststore();
            TranslateKeystore();
            Set(HostCheck, java.GetValueOrDefault(HostCheck) is "" or "none" ? "none" : null);
        }

        return _result;
    }

    private void TranslateTruststore()
    {
        var pem = Find("ssl.truststore.certificates");
        if (pem is null && Find("ssl.truststore.location") is { } path)
        {
            pem = JavaStores.ReadTruststore(path, Find("ssl.truststore.password"));
        }

        if (pem is not null)
        {
            Set("ssl.ca.pem", SelectPem(pem, "CERTIFICATE") ?? throw SourceProperties.Invalid("the truststore has no certificate"));
        }
    }

    private void TranslateKeystore()
    {
        var pem = Find("ssl.keystore.location") is { } path
            ? JavaStores.ReadKeystore(path, Find("ssl.keystore.password"))
            : Find("ssl.keystore.key") + Find("ssl.keystore.certificate.chain");
        if (pem.Length > 0)
        {
            Set("ssl.certificate.pem", SelectPem(pem, "CERTIFICATE"));
            Set("ssl.key.pem", SelectPem(pem, "PRIVATE KEY") ?? throw SourceProperties.Invalid("the keystore has no private key"));
        }
    }

    private string? Find(string name) => java.GetValueOrDefault(name) is [_, ..] value ? value : null;

    private void Set(string name, string? value)
    {
        if (value is not null)
        {
            _result[name] = value;
        }
    }

    private void TranslateLogin()
    {
        var (module, options) = ReadJaas();
        var mechanism = Find("sasl.mechanism") ?? Find("sasl.mechanisms");
        if (mechanism == "AWS_MSK_IAM" || module.Contains("IAMLoginModule", StringComparison.Ordinal)
            || java.Values.Any(static value => value.StartsWith("software.amazon.msk.", StringComparison.Ordinal)))
        {
            throw SourceProperties.Invalid(NoIam);
        }

        if (mechanism is null or "GSSAPI")
        {
            throw SourceProperties.Invalid(
                "Kerberos, which is also Java's default sasl.mechanism, is not supported: use SCRAM, PLAIN, OAUTHBEARER or mutual TLS");
        }

        _result.Remove("sasl.mechanisms");
        Set("sasl.mechanism", mechanism);
        if (mechanism != "OAUTHBEARER")
        {
            Set("sasl.username", options.GetValueOrDefault("username"));
            Set("sasl.password", options.GetValueOrDefault("password"));
            Require("sasl.jaas.config needs a username and a password", "sasl.username", "sasl.password");
            return;
        }

        // The names with dots in the JAAS options are Strimzi's.
        const string prefix = "sasl.oauthbearer.";
        const string extension = "extension_";
        Set($"{prefix}method", "oidc");
        Set($"{prefix}token.endpoint.url", options.GetValueOrDefault("oauth.token.endpoint.uri"));
        Set($"{prefix}client.id", Find($"{prefix}client.credentials.client.id") ?? Option("clientId", "oauth.client.id"));
        Set($"{prefix}client.secret", Find($"{prefix}client.credentials.client.secret") ?? Option("clientSecret", "oauth.client.secret"));
        Set($"{prefix}scope", Find($"{prefix}scope") ?? Option("scope", "oauth.scope"));
        var extensions = options.Where(static one => HasPrefix(one.Key, [extension]))
            .Select(one => $"{one.Key[extension.Length..]}={one.Value}");
        Set($"{prefix}extensions", string.Join(',', extensions) is [_, ..] list ? list : null);
        Require(
            "OAUTHBEARER works only with a token endpoint and client credentials",
            $"{prefix}token.endpoint.url", $"{prefix}client.id", $"{prefix}client.secret");

        string? Option(string name, string other) => options.GetValueOrDefault(name) ?? options.GetValueOrDefault(other);
    }

    private void Require(string problem, params string[] names)
    {
        if (!names.All(_result.ContainsKey))
        {
            throw SourceProperties.Invalid(problem);
        }
    }

    private JaasEntry ReadJaas()
    {
        if (Find("sasl.jaas.config") is not { } text)
        {
            return new JaasEntry("", []);
        }

        return JaasEntry.Parse(text) ?? throw SourceProperties.Invalid(
            "sasl.jaas.config must be one entry of the form MODULE required NAME=\"VALUE\" ...; "
                + "close its quotes, and write comments as /* ... */");
    }
}
