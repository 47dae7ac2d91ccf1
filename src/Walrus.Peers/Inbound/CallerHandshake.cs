using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>The handshake of the side that was called: TLS, the hello, and a welcome or the reason why not, which is sent, logged and counted.</summary>
internal sealed partial class CallerHandshake(ConnectionContext connection, PeerContext context) : IAsyncDisposable
{
    /// <summary>What to talk over, from an accepted handshake until this is disposed.</summary>
    public SecuredTransport Transport { get; private set; }

    /// <summary>Tells a caller why there is no place for it.</summary>
    public async Task<Verdict> TurnAwayAsync(bool isStopping)
    {
        using CancellationTokenSource timeout = new(context.Options.HandshakeTimeout, context.Time);
        Transport = await PeerTls.AcceptAsync(context.Options.Tls, connection, timeout.Token);
        Verdict verdict = isStopping
            ? Verdict.Refuse(HandshakeRefusal.Stopping, "the node is stopping")
            : Verdict.Refuse(HandshakeRefusal.TooMany, $"{Limits.PeerConnectionsMax} connections are open");
        return await RejectAsync(verdict, timeout.Token);
    }

    /// <summary>Shakes hands within the time for it, once <paramref name="open"/>.</summary>
    /// <exception cref="OperationCanceledException">The node stops.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public async Task<Verdict> ShakeHandsAsync(Task open, CancellationToken stopping)
    {
        using CancellationTokenSource timeout = new(context.Options.HandshakeTimeout, context.Time);
        // Not the connection's own token: it fires already when the caller says that it sends no more, and what it sent before that is to be read and answered.
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        try
        {
            await open.WaitAsync(either.Token);
            Transport = await PeerTls.AcceptAsync(context.Options.Tls, connection, either.Token);
            HandshakeFrame first = await HandshakeIo.ReceiveAsync(Transport.Pipes.Input, either.Token);
            Verdict received = first.ReadIntroduction(FrameKind.Hello);
            Verdict verdict = received.Other is null ? received : await AdmitAsync(received.Other, first.Payload, either.Token);
            if (verdict.Other is not { } hello)
            {
                return await RejectAsync(verdict, either.Token);
            }

            Introduction welcome = new(new VersionRange(verdict.Version, verdict.Version), hello.Lane, context.Options.Identity, hello.Identity.Node);
            await HandshakeIo.SendAsync(Transport.Pipes.Output, FrameKind.Welcome, IntroductionCodec.Write(welcome), either.Token);
            return verdict;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return await RejectAsync(Verdict.Refuse(HandshakeRefusal.TimedOut, "the handshake took too long"), either.Token);
        }
        catch (AuthenticationException problem)
        {
            return await RejectAsync(Verdict.Refuse(HandshakeRefusal.Tls, problem.InnerException?.Message ?? problem.Message), either.Token);
        }
    }

    public ValueTask DisposeAsync() => Transport.DisposeAsync();

    /// <summary>Authenticates first: the roster must not record an incarnation or address that a stranger claims.</summary>
    private async ValueTask<Verdict> AdmitAsync(Introduction hello, byte[] payload, CancellationToken cancellationToken)
    {
        if (context.Options.TakesOnlyGuests && !hello.IsGuest)
        {
            return Verdict.Refuse(HandshakeRefusal.Stopping, "the node is not in a cluster yet");
        }

        NodeId node = hello.Identity.Node;
        if (!PeerTls.Names(context.Options.Tls, Transport.Certificate, node))
        {
            return Verdict.Refuse(
                HandshakeRefusal.Certificate, $"the certificate '{Transport.Certificate?.Subject}' is not for {PeerTls.NameOf(node)}");
        }

        PeerAuthentication? authentication = hello.IsGuest ? null : context.Authentication;
        if (authentication is null || hello.Nonce is null || hello.Identity.Cluster != context.Options.Identity.Cluster)
        {
            return authentication is { IsRequired: true }
                ? context.Roster.RejectUnauthenticated(hello)
                : context.Roster.Admit(hello, context.Live.IsConnected);
        }

        MembershipProof proof = new(authentication.Secret, payload);
        byte[] challenge = proof.Challenge(MembershipProof.NewNonce());
        await HandshakeIo.SendAsync(Transport.Pipes.Output, FrameKind.Challenge, challenge, cancellationToken);
        HandshakeFrame response = await HandshakeIo.ReceiveAsync(Transport.Pipes.Input, cancellationToken);
        return response.Header.Kind == FrameKind.Proof && proof.Verify(challenge, response.Payload)
            ? context.Roster.Admit(hello, context.Live.IsConnected) with { IsAuthenticated = true }
            : response.Failure ?? Verdict.Unauthenticated(node);
    }

    /// <summary>Refuses. A caller that is silent or speaks another protocol would not understand the reason, so its connection is only closed.</summary>
    private async ValueTask<Verdict> RejectAsync(Verdict verdict, CancellationToken cancellationToken)
    {
        context.Meter.Refused(verdict.Refusal, isOurs: true);
        string remote = connection.RemoteEndPoint?.ToString() ?? connection.ConnectionId;
        LogRefused(context.Log, verdict.Refusal == HandshakeRefusal.Stopping ? LogLevel.Debug : LogLevel.Warning, remote, verdict.Refusal, verdict.Text);
        if (verdict.Refusal < HandshakeRefusal.TimedOut)
        {
            await HandshakeIo.RejectAsync(Transport.Pipes.Output, verdict, cancellationToken);
        }

        return verdict;
    }

    [LoggerMessage(EventId = 3200, Message = "Refused a node at {Remote}: {Refusal}: {Text}")]
    private static partial void LogRefused(ILogger logger, LogLevel level, string remote, HandshakeRefusal refusal, string text);
}
