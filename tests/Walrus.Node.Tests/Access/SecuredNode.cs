using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Node.Tests.Access;

/// <summary>Clients of a node on which every password equals its user's name, unless a test changes it.</summary>
internal static class SecuredNode
{
    public static WalrusClient ClientOf(this NodeFixture node, ClientSecurity security) =>
        new(new WalrusClientOptions
        {
            Address = node.Host.Client.ToString(),
            Security = security,
            ConnectTimeout = Wait.Timeout, // Includes the TLS handshake and the login, which are slow on a busy machine.
            RequestTimeout = Wait.Timeout,
        });

    public static WalrusClient ClientOf(this NodeFixture node, string user) =>
        node.ClientOf(new ClientSecurity { User = user, Password = user });

    public static IAdminClient KafkaAdminOf(this NodeFixture node, string user) => new AdminClientBuilder(new AdminClientConfig
    {
        BootstrapServers = node.Host.Client.ToString(),
        SecurityProtocol = SecurityProtocol.SaslPlaintext,
        SaslMechanism = SaslMechanism.Plain,
        SaslUsername = user,
        SaslPassword = user,
    }).Build();

    public static async Task ChangeAsync(this NodeFixture node, AccessPatch patch)
    {
        await using WalrusClient admin = node.ClientOf("admin");
        await admin.ChangeAccessAsync(patch);
    }

    public static UserPatch User(string name, string? password = null) => new(name)
    {
        Credentials = [.. ScramMechanisms.All
            .Select(mechanism => ScramCredential.Of(mechanism, password ?? name, RandomNumberGenerator.GetBytes(16)))
            .Select(key => new CredentialDocument(
                key.Mechanism.NameOf(), key.Iterations, [.. key.Salt], [.. key.StoredKey], [.. key.ServerKey]))],
    };

    public static string Auth(string user, string? password = null) => "AUTH PLAIN " + Base64($"\0{user}\0{password ?? user}");

    public static AuthenticationHeaderValue Basic(string user, string? password = null) =>
        new("Basic", Base64($"{user}:{password ?? user}"));

    public static async Task<HttpStatusCode> StatusAsync(
        this NodeFixture node, AuthenticationHeaderValue login, string path = "api/v1/topics")
    {
        using HttpClient http = new() { DefaultRequestHeaders = { Authorization = login } };
        using HttpResponseMessage response = await http.GetAsync(new Uri($"http://{node.Host.Http}/{path}"));
        return response.StatusCode;
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
