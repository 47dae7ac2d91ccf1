using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>Options for a <see cref="WalrusConnection"/>, which copies them at construction.</summary>
public sealed class WalrusOptions
{
    /// <summary>Required: <c>node1:8080,node2:8080</c>, or <c>walrus://user:secret@node1:8080?tls=true&amp;ca=ca.crt</c>.</summary>
    public string? ConnectionString { get; set; }

    /// <summary>The user for a login with <see cref="Password"/>. It overrides the connection string's.</summary>
    public string? User { get; set; }

    /// <summary>The password, for example from a secret store. It is not percent-encoded, and overrides the connection string's.</summary>
    public string? Password { get; set; }

    /// <summary>Whether a missing topic is created on first use, with one partition. Default: true.</summary>
    public bool CreateTopics { get; set; } = true;

    /// <summary>The timeout of one connection attempt. Default: 5 seconds.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The timeout of a request of a consumer, a reader or an administrator. Default: 30 seconds.</summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="WalrusClientOptions.SilenceTimeout"/>
    public TimeSpan SilenceTimeout { get; set; } = WalrusClientOptions.DefaultSilenceTimeout;

    /// <summary>How long the producer retries a record, at most 10 minutes. Default: 2 minutes.</summary>
    public TimeSpan DeliveryTimeout { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>The JSON settings. Default: those of ASP.NET Core, with camel-case names and case-insensitive reading.</summary>
    /// <remarks>Public fields are always included, unless they have <c>[JsonIgnore]</c>.</remarks>
    public JsonSerializerOptions Json { get; set; } =
        new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Credentials that a connection string cannot hold, such as a token callback. The connection string overrides them.</summary>
    public ClientSecurity Security { get; set; } = ClientSecurity.None;

    /// <summary>Receives the client's log. Default: the container's, or none.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>The clock for timestamps, timeouts and lock renewals. Default: the system's, even if the container has another.</summary>
#pragma warning disable RS0030 // A test's frozen clock in the container must not stop lock renewals and reconnects.
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;
#pragma warning restore RS0030

    internal Dictionary<Type, CustomSerializer> Serializers { get; } = [];

    /// <summary>Uses a serializer instead of the default for values of exactly the type <typeparamref name="T"/>.</summary>
    public void AddSerializer<T>(IRecordSerializer<T> serializer)
    {
        ArgumentNullException.ThrowIfNull(serializer);
        Serializers[typeof(T)] = CustomSerializer.Of(serializer);
    }

    /// <summary>Validates the options, and converts them to those of the underlying clients.</summary>
    /// <exception cref="ArgumentException">An option is invalid; the message names it.</exception>
    internal (WalrusClientOptions Client, WalrusProducerOptions Producer) Snapshot()
    {
        ArgumentNullException.ThrowIfNull(Json);
        ArgumentNullException.ThrowIfNull(Security);
        (IReadOnlyList<ServerAddress> servers, ClientSecurity security) = ParseConnectionString();
        security = WithLogin(security);
        ServerEndpoints endpoints = new(TimeProvider);
        WalrusClientOptions client = new()
        {
            Servers = servers,
            Security = security,
            ConnectTimeout = ConnectTimeout,
            RequestTimeout = RequestTimeout,
            SilenceTimeout = SilenceTimeout,
            Endpoints = endpoints,
            TimeProvider = TimeProvider,
            LoggerFactory = LoggerFactory,
        };
        WalrusProducerOptions producer = new()
        {
            Servers = servers,
            Security = security,
            ConnectTimeout = ConnectTimeout,
            DeliveryTimeout = DeliveryTimeout,
            SilenceTimeout = SilenceTimeout,
            Endpoints = endpoints,
            TimeProvider = TimeProvider,
            LoggerFactory = LoggerFactory,
        };
        return (client.Snapshot(), producer.Snapshot());
    }

    private ClientSecurity WithLogin(ClientSecurity security)
    {
        // A secret that is read from a file usually ends with a line break.
        string? user = User?.Trim();
        string? password = Password?.TrimEnd('\r', '\n');
        if (string.IsNullOrEmpty(user) && string.IsNullOrEmpty(password))
        {
            return security;
        }

        ClientSecurity login = security with
        {
            User = string.IsNullOrEmpty(user) ? security.User : user,
            Password = string.IsNullOrEmpty(password) ? security.Password : password,
        };
        return login switch
        {
            { User: null } => throw new ArgumentException($"{nameof(Password)} is set without a user. Set {nameof(User)} too."),
            { Password: null } => throw new ArgumentException($"{nameof(User)} is set without a password. Set {nameof(Password)} too."),
            _ => login,
        };
    }

    private (IReadOnlyList<ServerAddress> Servers, ClientSecurity Security) ParseConnectionString()
    {
        const string Expected = "Use host:port, or walrus://user:secret@host:port with a percent-encoded secret.";
        string text = ConnectionString?.Trim() ?? "";
        if (text.Length == 0)
        {
            throw new ArgumentException($"{nameof(ConnectionString)} is missing. {Expected}");
        }

        if (ConnectionStringParser.TryRead(text, Security, out var servers, out ClientSecurity security, out string? error))
        {
            return (servers, security);
        }

        // The parser's message quotes its input, so the problem is looked for again without the login.
        if (text.LastIndexOf('@') is >= 0 and var login)
        {
            _ = ConnectionStringParser.TryRead($"walrus://{text[(login + 1)..]}", Security, out _, out _, out error);
        }

        throw new ArgumentException($"{nameof(ConnectionString)} is invalid. {error ?? Expected}");
    }
}
