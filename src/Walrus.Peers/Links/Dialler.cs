using System.IO.Pipelines;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers;

/// <summary>Makes connections: TCP, TLS where it is asked for, the handshake. Failures are results.</summary>
internal sealed class Dialler(IConnectionFactory connections, PeerContext context)
{
    /// <summary>
    /// One attempt, bounded by <see cref="PeerOptions.HandshakeTimeout"/> for connecting and once more for the handshake. The caller runs and releases the
    /// connection; without one, the verdict says why.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<(DialledConnection? Connection, Verdict Verdict)> ConnectAsync(PeerAddress address, NodeId expected, PeerLane lane, CancellationToken cancellationToken)
    {
        ConnectionContext socket;
        try
        {
            using CancellationTokenSource timeout = new(context.Options.HandshakeTimeout, context.Time);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            socket = await connections.ConnectAsync(address.ToEndPoint(), either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, new Verdict(HandshakeRefusal.TimedOut, $"{address} does not answer"));
        }
        catch (Exception broken) when (broken is SocketException or IOException)
        {
            return (null, new Verdict(HandshakeRefusal.Unreachable, $"{address}: {broken.Message}"));
        }

        SecuredTransport transport = default;
        Verdict verdict = default;
        try
        {
            using CancellationTokenSource timeout = new(context.Options.HandshakeTimeout, context.Time);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            transport = await PeerTls.DialAsync(context.Options.Tls, socket, expected, either.Token);
            verdict = await ShakeHandsAsync(transport.Pipes, expected, lane, either.Token);
            return (verdict.Other is { } welcome ? new DialledConnection(socket, transport, welcome.Identity, lane, context) : null, verdict);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, new Verdict(HandshakeRefusal.TimedOut, "the handshake took too long"));
        }
        catch (AuthenticationException problem)
        {
            return (null, new Verdict(HandshakeRefusal.Tls, problem.InnerException?.Message ?? problem.Message));
        }
        catch (IOException broken)
        {
            return (null, new Verdict(context.Options.Tls is not null && transport.Stream is null ? HandshakeRefusal.Tls : HandshakeRefusal.Unreachable, broken.Message));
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
        Introduction hello = new(VersionRange.Ours, lane, context.Options.Identity, expected);
        await HandshakeIo.IntroduceAsync(pipes.Output, FrameKind.Hello, hello, cancellationToken);
        Verdict received = await HandshakeIo.ReceiveAsync(pipes.Input, FrameKind.Welcome, cancellationToken);
        if (received.Other is not { } welcome)
        {
            return received;
        }

        Verdict verdict = context.Roster.AdmitWelcome(welcome, expected, context.Live.IsConnected);
        if (!verdict.IsAccepted)
        {
            await HandshakeIo.RejectAsync(pipes.Output, verdict, cancellationToken);
        }

        return verdict;
    }
}
