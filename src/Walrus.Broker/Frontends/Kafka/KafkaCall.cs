using System.Net;
using Microsoft.AspNetCore.Connections;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Kafka.Fetching;
using Walrus.Broker.Frontends.Kafka.Librdkafka;
using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Broker.Frontends.Kafka.Shares;
using Walrus.Broker.Security;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Security;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>A decoded Kafka request with its connection's state.</summary>
/// <param name="Header">The request header.</param>
/// <param name="Fields">The decoded request body.</param>
/// <param name="Client">The connection's addresses.</param>
/// <param name="Left">Cancelled when the client disconnects.</param>
/// <param name="StopWaiting">Ends long polls. Cancelled when the client disconnects or the node is stopping.</param>
internal readonly record struct KafkaCall(
    RequestHeader Header, object Fields, ClientOrigin Client, CancellationToken Left, CancellationToken StopWaiting)
{
    /// <summary>The encoded request, including its header. Valid only until the handler returns its task.</summary>
    public ReadOnlyMemory<byte> Frame { get; init; }

    public required ClientSession Session { get; init; }

    /// <summary>The request's buffer, if the storage engine may retain it to avoid copying batches.</summary>
    public IBatchMemory? Memory { get; init; }

    /// <summary>The memory budget for fetched records. Null for a request without a connection.</summary>
    public ByteBudget? Responses { get; init; }

    /// <summary>The connection's unacknowledged batches. Null for a request without a connection.</summary>
    public InFlightBatches? InFlightBatches { get; init; }

    /// <summary>The connection's state for the librdkafka workarounds. Null for a request without a connection.</summary>
    public LibrdkafkaClient? Librdkafka { get; init; }

    /// <summary>The connection's fetch session. Null for a request without a connection.</summary>
    public FetchSessionHolder? FetchSession { get; init; }

    /// <summary>The share sessions that end with the connection. Null for a request without a connection.</summary>
    public OpenedShareSessions? ShareSessions { get; init; }

    /// <summary>Authorizes the topics of the share APIs, whose requests need not name them. The authorizer sets it for a user.</summary>
    public Func<Operation, string, bool> AllowsTopic { get; init; } = static (_, _) => true;

    /// <summary>True if another node forwarded the request. Such a request is not forwarded again.</summary>
    public bool IsRelayed { get; init; }

    /// <summary>The authenticated user, including for a request that another node has forwarded. Null for an anonymous client.</summary>
    public GroupPrincipal? Principal =>
        Session.User is { } user ? new(user, Session.Terms.Subject, Session.Host) { TokenGroups = Session.GrantedGroups } : null;

    /// <summary>Whether this request is from librdkafka, and the workaround is enabled.</summary>
    public bool Needs(Workarounds workaround) => Librdkafka?.Needs(workaround, Header.Version) == true;

    /// <summary>Copies the request out of the connection's buffer, which the next request overwrites.</summary>
    public KafkaCall Keep()
    {
        byte[] frame = Frame.ToArray();
        return RequestHeader.TryRead(frame, out RequestHeader header, out KafkaReader from)
            && RequestReading.Read(header.Range.Key, ref from) is { } fields
            ? this with { Fields = fields, Frame = frame, Memory = null }
            : throw new InvalidOperationException(
                $"Internal error: a valid Kafka {Header.Range.Key} request could not be decoded after it was copied.");
    }
}

/// <summary>The remote and local endpoints of a client connection.</summary>
internal sealed record ClientOrigin(EndPoint? Remote, IPEndPoint? Local)
{
    public static ClientOrigin Of(ConnectionContext connection) =>
        new(connection.RemoteEndPoint, connection.LocalEndPoint is IPEndPoint local
            ? new IPEndPoint(local.Address.IsIPv4MappedToIPv6 ? local.Address.MapToIPv4() : local.Address, local.Port)
            : null);

    /// <summary>The client host in Kafka's format, such as <c>/10.0.0.1</c>.</summary>
    public string HostText { get; init; } = Remote is IPEndPoint ip ? $"/{ip.Address}" : "/unknown";

    /// <summary>
    /// The connection ID with which the transaction coordinator detects delayed requests from an earlier connection (see
    /// <see cref="Walrus.Kafka.Transactions.ConnectionFence"/>). Empty disables that check for this client.
    /// </summary>
    public Guid Connection { get; set; }

    /// <summary>True for <c>walrus-cli mirror</c>, which copies the retries that are hidden from other clients.</summary>
    public bool IsMirror { get; set; }

    /// <summary>
    /// Assigns a new <c>Connection</c> ID after a forwarded request got no response. If that request reaches the transaction coordinator
    /// late, it then counts as a delayed request from an earlier connection.
    /// </summary>
    public void RenewConnection() => Connection = Connection == Guid.Empty ? Guid.Empty : Guid.NewGuid();
}

/// <summary>A handler's result.</summary>
/// <param name="Answer">The response, or null if none is sent (acks=0).</param>
/// <param name="Buffers">The buffers that the response references. Disposed after the response is written.</param>
internal readonly record struct KafkaReply(IKafkaResponse? Answer, IDisposable? Buffers = null)
{
    /// <summary>Whether to close the connection after this reply.</summary>
    public bool EndsConnection { get; init; }

    /// <summary>Whether a response that another node has encoded reports a failure.</summary>
    public bool HasRelayedFailure { get; init; }
}

/// <summary>Handles one Kafka API, or several related ones.</summary>
internal interface IKafkaHandler
{
    IEnumerable<ApiKey> Keys { get; }

    /// <summary>
    /// Handles a request. The request's buffer is valid until this method returns, not until the task completes. An exception indicates a
    /// bug and closes the connection.
    /// </summary>
    ValueTask<KafkaReply> HandleAsync(KafkaCall call);
}
