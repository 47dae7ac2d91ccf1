using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>
/// The server side of the peer handshake. Negotiates TLS, reads the client's identity, authenticates the client, and then accepts or
/// rejects it.
/// </summary>
internal sealed partial class ServerHandshake(ConnectionContext connection, PeerContext context) : IAsyncDisposable
{
    /// <summary>The established transport. Valid from a successful handshake until disposal.</summary>
    public SecuredTransport Transport { get; private set; }

    /// <summary>Rejects a client because of the connection limit or shutdown.</summary>
    public async Task<Verdict> TurnAwayAsync(bool isStopping)
    {
        using CancellationTokenSource timeout = new(context.Options.HandshakeTimeout, context.Time);
        Transport = await PeerTls.AcceptAsync(context.Options.Tls, connection, timeout.Token);
        Verdict verdict = isStopping
            ? Verdict.Reject(HandshakeError.Stopping, "the node is stopping")
            : Verdict.Reject(HandshakeError.TooMany, $"{PeerOptions.ConnectionsMax} connections are open");
        return await RejectAsync(verdict, timeout.Token);
    }

    /// <summary>Waits for <paramref name="open"/> and performs the handshake, both within the handshake timeout.</summary>
    /// <exception cref="OperationCanceledException">The node is stopping.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public async Task<Verdict> ShakeHandsAsync(Task open, CancellationToken stopping)
    {
        using CancellationTokenSource timeout = new(context.Options.HandshakeTimeout, context.Time);
        // Do not link the connection's ConnectionClosed token. It also fires when the client half-closes the connection, and such a client
        // still needs a response.
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        try
        {
            await open.WaitAsync(either.Token);
            Transport = await PeerTls.AcceptAsync(context.Options.Tls, connection, either.Token);
            HandshakeFrame first = await HandshakeIo.ReceiveAsync(Transport.Pipes.Input, either.Token);
            Verdict received = first.ReadIntroduction(FrameKind.Hello);
            Verdict verdict = received.Other is null ? received : await AdmitAsync(received.Other, first.Payload, either.Token);
            if (verdict.Rejection == HandshakeError.WrongCluster && received.Other?.Expected == context.Options.Identity.Node)
            {
                foreach (IPeerObserver observer in context.Services.Observers)
                {
                    observer.ExpectedByOtherCluster(received.Other.Identity);
                }
            }

            if (verdict.Other is not { } hello)
            {
                return await RejectAsync(verdict, either.Token);
            }

            Introduction welcome =
                new(new VersionRange(verdict.Version, verdict.Version), hello.Lane, context.Options.Identity, hello.Identity.Node);
            await HandshakeIo.SendAsync(Transport.Pipes.Output, FrameKind.Welcome, IntroductionCodec.Write(welcome), either.Token);
            return verdict;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return await RejectAsync(Verdict.Reject(HandshakeError.TimedOut, "the handshake took too long"), either.Token);
        }
        catch (AuthenticationException problem)
        {
            return await RejectAsync(Verdict.Reject(HandshakeError.Tls, problem.GetBaseException().Message), either.Token);
        }
    }

    public ValueTask DisposeAsync() => Transport.DisposeAsync();

    /// <summary>
    /// Authenticates the client and then validates its identity. This order keeps an unauthenticated client from changing the recorded
    /// incarnation (start counter) or address of a node.
    /// </summary>
    private async ValueTask<Verdict> AdmitAsync(Introduction hello, byte[] payload, CancellationToken cancellationToken)
    {
        if (context.Options.TakesOnlyGuests && !hello.IsGuest)
        {
            return Verdict.Reject(HandshakeError.Stopping, "the node is not in a cluster yet");
        }

        NodeId node = hello.Identity.Node;
        if (!PeerTls.Names(context.Options.Tls, Transport.Certificate, node))
        {
            return Verdict.Reject(
                HandshakeError.Certificate, $"the certificate '{Transport.Certificate?.Subject}' is not for {PeerTls.NameOf(node)}");
        }

        PeerAuthentication? authentication = hello.IsGuest ? null : context.Authentication;
        if (authentication is null || hello.Nonce is null || hello.Identity.Cluster != context.Options.Identity.Cluster)
        {
            return authentication is { IsRequired: true }
                ? context.Roster.RejectUnauthenticated(hello)
                : context.Roster.Admit(hello, context.Live.IsConnected);
        }

        MembershipProof proof = new(authentication, payload);
        byte[] challenge = proof.Challenge(MembershipProof.NewNonce());
        await HandshakeIo.SendAsync(Transport.Pipes.Output, FrameKind.Challenge, challenge, cancellationToken);
        HandshakeFrame response = await HandshakeIo.ReceiveAsync(Transport.Pipes.Input, cancellationToken);
        return response.Header.Kind == FrameKind.Proof && proof.Verify(challenge, response.Payload) is { } secret
            ? context.Roster.Admit(hello, context.Live.IsConnected) with { Secret = secret }
            : response.Failure ?? Verdict.Unauthenticated(node);
    }

    /// <summary>Logs, counts and sends the rejection. A client that timed out or uses another protocol is only disconnected.</summary>
    private async ValueTask<Verdict> RejectAsync(Verdict verdict, CancellationToken cancellationToken)
    {
        context.Meter.Rejected(verdict.Rejection, isOurs: true);
        string remote = connection.RemoteEndPoint?.ToString() ?? connection.ConnectionId;
        LogRefused(
            context.Log,
            verdict.Rejection == HandshakeError.Stopping ? LogLevel.Debug : LogLevel.Warning,
            remote,
            verdict.Rejection,
            verdict.Text);
        if (verdict.Rejection < HandshakeError.TimedOut)
        {
            await HandshakeIo.RejectAsync(Transport.Pipes.Output, verdict, cancellationToken);
        }

        return verdict;
    }

    [LoggerMessage(EventId = 3200, Message = "Rejected a peer connection from {Remote}: {Refusal}: {Text}")]
    private static partial void LogRefused(ILogger logger, LogLevel level, string remote, HandshakeError refusal, string text);
}
