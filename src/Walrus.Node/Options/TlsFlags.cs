using System.CommandLine;
using Walrus.Broker.Configuration;
using static Walrus.Node.Options.FlagFactory;

namespace Walrus.Node.Options;

/// <summary>Whether a port with TLS also accepts plaintext connections.</summary>
internal enum TlsMode
{
    Require,
    Accept,
}

/// <summary>The flags of TLS for clients and between nodes.</summary>
internal sealed class TlsFlags
{
    public Option<string?> PeerCertificate { get; } =
        OptionalPath("--peer-cert", "PEM certificate for mutual TLS between nodes. Requires --peer-key and --peer-ca.");

    public Option<string?> PeerKey { get; } = OptionalPath("--peer-key", "PEM private key for --peer-cert.");

    public Option<string?> PeerAuthorities { get; } =
        OptionalPath("--peer-ca", "PEM file with the CA certificates that verify other nodes.");

    public Option<string?> CertificatesDirectory { get; } = OptionalPath(
        "--certs-dir", "Enables TLS on all ports with ca.crt, node.crt and node.key from this directory. walrus-cli certs creates them.");

    public Option<TlsMode> ClientTlsMode { get; } = TlsModeFlag(
        "--client-tls", "With TLS configured, 'require' rejects plaintext clients, and 'accept' allows them during a migration.");

    public Option<ClientCertificateOptions?> ClientCertificateRules { get; } = Flag<ClientCertificateOptions?>(
        "--client-cert-rules", "RULES",
        "Maps client certificates to users, like Kafka's ssl.principal.mapping.rules (default: every subject maps to its common name).",
        null, "NONE, or a list of DEFAULT and rules such as RULE:CN=([^,]+),O=Acme/$1/", ClientCertificateOptions.TryParse);

    public Option<TlsMode> PeerTlsMode { get; } = TlsModeFlag(
        "--peer-tls", "With peer TLS configured, 'require' rejects plaintext nodes, and 'accept' allows them during a migration.");

    public NodeOptions Apply(ParseResult parsed, NodeOptions options) => options with
    {
        PeerTls = parsed.GetValue(PeerCertificate) is { } certificate
            ? new PeerTlsFiles(certificate, parsed.GetValue(PeerKey)!, parsed.GetValue(PeerAuthorities)!)
            : parsed.GetValue(CertificatesDirectory) is { } forNodes ? PeerTlsFiles.In(forNodes) : null,
        ClientTls = parsed.GetValue(CertificatesDirectory) is { } forClients ? PeerTlsFiles.In(forClients) : null,
        ClientTlsTakesPlain = parsed.GetValue(ClientTlsMode) == TlsMode.Accept,
        ClientCertificates = parsed.GetValue(ClientCertificateRules),
        PeerTlsTakesPlain = parsed.GetValue(PeerTlsMode) == TlsMode.Accept,
    };

    /// <summary>Returns an error for an invalid combination of flags, otherwise null.</summary>
    public string? FindContradiction(ParseResult parsed)
    {
        int given = new[] { PeerCertificate, PeerKey, PeerAuthorities }.Count(flag => parsed.GetValue(flag) is not null);
        if (given is not (0 or 3))
        {
            return "--peer-cert: TLS between nodes needs all of --peer-cert, --peer-key and --peer-ca.";
        }

        if (parsed.GetValue(CertificatesDirectory) is not null)
        {
            return null;
        }

        if (IsRequired(ClientTlsMode))
        {
            return "--client-tls require: the node has no certificate, and would serve plaintext. Add --certs-dir.";
        }

        return given == 0 && IsRequired(PeerTlsMode)
            ? "--peer-tls require: the node has no certificate, and would serve plaintext. Add --certs-dir."
            : null;

        bool IsRequired(Option<TlsMode> flag) => parsed.GetResult(flag) is { Implicit: false } && parsed.GetValue(flag) == TlsMode.Require;
    }

    private static Option<TlsMode> TlsModeFlag(string name, string description) =>
        Flag(name, "accept|require", description, TlsMode.Require, "accept or require", static (string text, out TlsMode mode) =>
        {
            mode = text == "accept" ? TlsMode.Accept : TlsMode.Require;
            return text is "accept" or "require";
        });
}
