using System.IO.Pipelines;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers;

/// <summary>Opens outbound peer connections: TCP, optional TLS and the handshake. Failures are returned, not thrown.</summary>
internal sealed class Dialler(IConnectionFactory connections, PeerContext context)
{
    /// <summary>
    /// Makes one connection attempt. <see cref="PeerOptions.HandshakeTimeout"/> applies separately to connecting and to the handshake. The
    /// caller runs and releases the connection, which is null on failure. The text of a failure omits the address.
    /// </summary>
    public async Task<(OutboundConnection? Connection, Verdict Verdict)> ConnectAsync(
        PeerAddress address, NodeId expected, PeerLane lane, CancellationToken cancellationToken)
    {
        ConnectionContext socket;
        try
        {
            using CancellationTokenSource timeout = new(context.Options.HandshakeTimeout, context.Time);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            socket = await connections.ConnectAsync(address.ToEndPoint(), either.Token);
        }
        catch (OperationCanceledException late) when (!cancellationToken.IsCancellationRequested)
        {
            string cause = late.InnerException is SocketException lookup ? SocketErrorText.Of(lookup) : "the connection timed out";
            return (null, new Verdict(HandshakeError.TimedOut, cause));
        }
        catch (Exception broken) when (broken is SocketException or IOException)
        {
            return (null, new Verdict(HandshakeError.Unreachable, SocketErrorText.Of(broken)));
        }

        SecuredTransport transport = default;
        Verdict verdict = default;
        try
        {
            using CancellationTokenSource timeout = new(context.Options.HandshakeTimeout, context.Time);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            transport = await PeerTls.DialAsync(context.Options.Tls, socket, expected, either.Token);
            verdict = await ShakeHandsAsync(transport.Pipes, expected, lane, either.Token);
            OutboundConnection? connection = verdict.Other is { } welcome
                ? new OutboundConnection(socket, transport, welcome.Identity, lane, context) { Secret = verdict.Secret }
                : null;
            return (connection, verdict);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, new Verdict(HandshakeError.TimedOut, "the handshake took too long"));
        }
        catch (AuthenticationException problem)
        {
            return (null, new Verdict(HandshakeError.Tls, problem.GetBaseException().Message));
        }
        catch (IOException) when (transport.IsEncrypted)
        {
            // With TLS 1.3, a server rejects a certificate after the client's handshake. The exception then varies between attempts.
            const string Cause = "the TLS connection ended; if this repeats, check that the other node trusts this node's certificate";
            return (null, new Verdict(HandshakeError.Unreachable, Cause));
        }
        catch (IOException broken)
        {
            HandshakeError error = context.Options.Tls is null ? HandshakeError.Unreachable : HandshakeError.Tls;
            return (null, new Verdict(error, broken.GetBaseException().Message));
        }
        finally
        {
            if (verdict.Other is null)
            {
                await transport.DisposeAsync();
                await ConnectionEnding.CloseAsync(socket, isOrderly: verdict.IsOurs, context.Time);
            }
        }
    }

    private async Task<Verdict> ShakeHandsAsync(IDuplexPipe pipes, NodeId expected, PeerLane lane, CancellationToken cancellationToken)
    {
        Verdict received = await ExchangeAsync(pipes, expected, lane, cancellationToken);
        Verdict verdict = received.Other is { } welcome
            ? context.Roster.AdmitWelcome(welcome, expected, context.Live.IsConnected) with { Secret = received.Secret }
            : received;
        if ((received.IsAccepted && !verdict.IsAccepted) || verdict is { IsOurs: true, Rejection: HandshakeError.Unauthenticated })
        {
            await HandshakeIo.RejectAsync(pipes.Output, verdict, cancellationToken);
        }

        return verdict;
    }

    /// <summary>
    /// Sends the handshake request, responds to the server's authentication challenge if there is one, and returns the server's acceptance
    /// or rejection.
    /// </summary>
    private async Task<Verdict> ExchangeAsync(IDuplexPipe pipes, NodeId expected, PeerLane lane, CancellationToken cancellationToken)
    {
        PeerAuthentication? authentication = context.Authentication;
        byte[] hello = IntroductionCodec.Write(new Introduction(VersionRange.Ours, lane, context.Options.Identity, expected)
        {
            Nonce = authentication is null ? null : MembershipProof.NewNonce(),
        });
        await HandshakeIo.SendAsync(pipes.Output, FrameKind.Hello, hello, cancellationToken);
        HandshakeFrame frame = await HandshakeIo.ReceiveAsync(pipes.Input, cancellationToken);
        if (authentication is null || frame.Header.Kind != FrameKind.Challenge)
        {
            // The server has not authenticated. If authentication is required, distrust its acceptance, and also the rejections Removed,
            // StaleIncarnation and NodeTwice, because those would make this node shut down.
            Verdict received = frame.ReadIntroduction(FrameKind.Welcome);
            bool needsTrust = received.IsAccepted
                || received.Rejection is HandshakeError.Removed or HandshakeError.StaleIncarnation or HandshakeError.NodeTwice;
            return needsTrust && authentication is { IsRequired: true } ? Verdict.Unauthenticated(expected) : received;
        }

        if (new MembershipProof(authentication, hello).Respond(frame.Payload) is not var (secret, proof))
        {
            return Verdict.Unauthenticated(expected);
        }

        await HandshakeIo.SendAsync(pipes.Output, FrameKind.Proof, proof, cancellationToken);
        frame = await HandshakeIo.ReceiveAsync(pipes.Input, cancellationToken);
        return frame.ReadIntroduction(FrameKind.Welcome) with { Secret = secret };
    }
}
