using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Peers;

/// <summary>
/// The client that a joining node (a guest) uses before it has an ID. Opens a connection per request, and can only call handlers registered
/// with <see cref="PeerServices.OnGuestRequest"/>.
/// </summary>
public sealed class BootstrapClient
{
    private readonly PeerOptions _options;
    private readonly IConnectionFactory _connections;
    private readonly TimeProvider _time;

    /// <summary>
    /// Creates the client. The identity in <paramref name="options"/> must have an advertised address but no IDs or incarnation. The caller
    /// owns <paramref name="connections"/>.
    /// </summary>
    /// <exception cref="ArgumentException">An option is out of range, or the identity has a node ID, incarnation or cluster ID.</exception>
    public BootstrapClient(PeerOptions options, IConnectionFactory connections, TimeProvider time)
    {
        options.CheckBounds();
        if (!options.Identity.Node.IsNone || options.Identity.Incarnation.Value != 0 || options.Identity.Cluster != ClusterId.None)
        {
            throw new ArgumentException("A joining node must not have a node ID, incarnation or cluster ID.", nameof(options));
        }

        _options = options;
        _connections = connections;
        _time = time;
    }

    /// <summary>
    /// Sends one request to the cluster member at <paramref name="member"/>. Returns the response and the identity from that member's
    /// handshake. If connecting fails, calls <paramref name="unreached"/> and returns <see cref="PeerOutcome.LinkDown"/> with a null
    /// identity.
    /// </summary>
    public async Task<(PeerResponse Answer, PeerIdentity? Member)> AskAsync(
        PeerAddress member,
        PeerChannel channel,
        MessageKind kind,
        PeerPayload request,
        TimeSpan timeout,
        Action<HandshakeError, string> unreached,
        CancellationToken cancellationToken)
    {
        using PeerContext context = new(_options, new PeerServices(), _time, NullLogger.Instance);
        (OutboundConnection? connection, Verdict verdict) =
            await new Dialler(_connections, context).ConnectAsync(member, NodeId.None, channel.Lane, cancellationToken);
        if (connection is null)
        {
            unreached(verdict.Rejection, verdict.Text);
            return (PeerResponse.Without(PeerOutcome.LinkDown), null);
        }

        context.Live.Add(connection);
        Task running = connection.RunAsync();
        try
        {
            FrameHeader header = new(FrameKind.Request, channel.Number, kind.Value);
            return (await connection.RequestAsync(header, request, timeout, cancellationToken), connection.Peer);
        }
        finally
        {
            connection.Close(LinkEndReason.Stopping);
            await running;
            await connection.ReleaseAsync(isOrderly: false);
        }
    }
}
