using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Peers;

/// <summary>
/// A node that has no id yet and asks a member, over a connection of its own for each question. It is answered where services are open to guests
/// (<see cref="PeerServices.OnGuestRequest"/>) and the member takes guests (<see cref="PeerOptions.TakesGuests"/>).
/// </summary>
public sealed class PeerGuest
{
    private readonly PeerOptions _options;
    private readonly IConnectionFactory _connections;
    private readonly TimeProvider _time;

    /// <summary>A guest.</summary>
    /// <param name="options">Of the identity only the advertised address counts; node, incarnation and cluster must be none.</param>
    /// <param name="connections">Makes connections. Not disposed.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="ArgumentException">An option is out of range, or the identity is that of a node.</exception>
    public PeerGuest(PeerOptions options, IConnectionFactory connections, TimeProvider time)
    {
        options.CheckBounds();
        if (!options.Identity.Node.IsNone || options.Identity.Incarnation.Value != 0 || options.Identity.Cluster != ClusterId.None)
        {
            throw new ArgumentException("A guest has no node id, no incarnation and no cluster.", nameof(options));
        }

        _options = options;
        _connections = connections;
        _time = time;
    }

    /// <summary>
    /// Asks one question. The identity is the member's own word, null when no node was reached; then the answer is <see cref="PeerOutcome.LinkDown"/> and
    /// <paramref name="unreached"/> is told why.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<(PeerAnswer Answer, PeerIdentity? Member)> AskAsync(
        PeerAddress member, PeerChannel channel, MessageKind kind, PeerPayload question, TimeSpan timeout, Action<HandshakeRefusal, string> unreached, CancellationToken cancellationToken)
    {
        using PeerContext context = new(_options, new PeerServices(), _time, NullLogger.Instance);
        (DialledConnection? connection, Verdict verdict) = await new Dialler(_connections, context).ConnectAsync(member, NodeId.None, channel.Lane, cancellationToken);
        if (connection is null)
        {
            unreached(verdict.Refusal, verdict.Text);
            return (PeerAnswer.Without(PeerOutcome.LinkDown), null);
        }

        context.Live.Add(connection);
        Task running = connection.RunAsync();
        try
        {
            FrameHeader header = new(FrameKind.Request, channel.Number, kind.Value);
            return (await connection.RequestAsync(header, question, timeout, cancellationToken), connection.Peer);
        }
        finally
        {
            connection.Close(LinkEndReason.Stopping);
            await running;
            await connection.ReleaseAsync(isOrderly: false);
        }
    }
}
