using Walrus.Peers;

namespace Walrus.Consensus.Runtime;

/// <summary>Submits proposals and linearizable reads from any node, forwarding them to the Raft leader if necessary. Thread-safe.</summary>
/// <remarks>
/// <para>Requests that were not executed are retried until cancelled. A proposal whose response is lost is not retried and completes with
/// <see cref="RaftOutcome.Unknown"/>.</para>
/// <para>Startup order: <see cref="RegisterWith"/>, create the network, start the host, <see cref="Join"/>, start the network.</para>
/// </remarks>
/// <param name="channel">A dedicated channel, identical on all nodes, on a peer connection without bulk traffic.</param>
/// <param name="codec">Serializes state machine results.</param>
/// <param name="time">The clock for retry delays.</param>
public sealed class RaftClient(PeerChannel channel, IResultCodec codec, TimeProvider time)
{
    /// <summary>Timeout of a proposal or read that is forwarded to the leader.</summary>
    public static readonly TimeSpan ForwardTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Backoff when the leader is unknown or busy. A leader change ends it early.</summary>
    public static readonly TimeSpan ForwardPause = TimeSpan.FromMilliseconds(50);

    private readonly ForwardService _service = new(codec);
    private readonly ChangeSignal _news = new();
    private PeerNetwork? _network;
    private RaftHost? _host;

    /// <summary>The message kind of a forwarded proposal.</summary>
    public static Peers.MessageKind ProposalKind { get; } = new(1);

    /// <summary>The message kind of a forwarded read barrier.</summary>
    public static Peers.MessageKind ReadKind { get; } = new(2);

    /// <summary>The response timeout of one attempt.</summary>
    internal TimeSpan Timeout { get; init; } = ForwardTimeout;

    /// <summary>How long a former leader may still take to respond.</summary>
    private TimeSpan FormerLeaderTimeout => Timeout / 10;

    /// <summary>Registers the forwarding handlers. Call before the network starts.</summary>
    public void RegisterWith(PeerServices services) =>
        services.OnRequest(channel, ProposalKind, _service).OnRequest(channel, ReadKind, _service);

    /// <summary>Attaches the peer network and the local host. Call once.</summary>
    /// <exception cref="ArgumentException">The network's frame size limit is too small.</exception>
    public void Join(PeerNetwork network, RaftHost host)
    {
        int bytesMax = Math.Max(
            ForwardFormat.RequestHeadBytes + RaftLimits.ProposalBytesMax, ForwardFormat.AnswerHeadBytes + ForwardFormat.AnswerBytesMax);
        if (network.Options.FrameBytesMax < bytesMax)
        {
            throw new ArgumentException(
                $"Forwarded proposals need frames of {bytesMax} bytes, but FrameBytesMax is {network.Options.FrameBytesMax}.",
                nameof(network));
        }

        host.RoleChanged += (_, _) => _news.Raise();
        _ = host.Stopped.ContinueWith(_ => _news.Raise(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        _service.Join(host);
        Volatile.Write(ref _network, network);
        Volatile.Write(ref _host, host);
    }

    /// <summary>
    /// Proposes a command and waits until it is applied <b>on this node</b>, which gives read-your-writes consistency. Retries until the
    /// outcome is <see cref="RaftOutcome.Done"/>, <see cref="RaftOutcome.TooLarge"/>, <see cref="RaftOutcome.Stopped"/> (local host) or
    /// <see cref="RaftOutcome.Unknown"/>. The caller must not modify <paramref name="command"/> afterwards.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. The command may still be applied.</exception>
    /// <exception cref="InvalidOperationException"><see cref="Join"/> was not called.</exception>
    public async ValueTask<RaftResult> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        RaftHost host = Joined();
        if (command.Length > RaftLimits.ProposalBytesMax)
        {
            return new RaftResult(RaftOutcome.TooLarge, LogPosition.Zero, host.Status.Leader);
        }

        RaftResult response = await RunAsync(host, ProposalKind, command, cancellationToken);
        return response.End == RaftOutcome.Done && !await host.WaitAppliedAsync(response.Position.Index, cancellationToken)
            ? new RaftResult(RaftOutcome.Unknown, response.Position, NodeId.None)
            : response;
    }

    /// <summary>
    /// A linearizable read barrier for any node. After <see cref="RaftOutcome.Done"/>, the <b>local</b> state machine contains every write
    /// acknowledged before this call. Retries until it succeeds or the local host stops.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="InvalidOperationException"><see cref="Join"/> was not called.</exception>
    public async ValueTask<RaftResult> ReadIndexAsync(CancellationToken cancellationToken)
    {
        RaftHost host = Joined();
        RaftResult response = await RunAsync(host, ReadKind, default, cancellationToken);
        return response.End == RaftOutcome.Done && await host.WaitAppliedAsync(response.Position.Index, cancellationToken)
            ? response
            : new RaftResult(RaftOutcome.Stopped);
    }

    private RaftHost Joined() =>
        Volatile.Read(ref _host) ?? throw new InvalidOperationException($"Call {nameof(Join)} before proposing or reading.");

    /// <summary>Retries until the outcome is final.</summary>
    private async ValueTask<RaftResult> RunAsync(
        RaftHost host, Peers.MessageKind kind, ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        LeaderRedirect course = new(host.Status.Id, isRepeatable: kind == ReadKind);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task news = _news.Next();
            NodeId to = course.Next(host.Status);
            RaftResult response = to == host.Status.Id
                ? await AskHereAsync(host, kind, command, cancellationToken)
                : await AskUntilReplacedAsync(host, to, kind, command, cancellationToken);
            RedirectStep step = course.After(to, response);
            if (step == RedirectStep.End)
            {
                return response;
            }

            if (host.Stopped.IsCompleted)
            {
                return new RaftResult(RaftOutcome.Stopped);
            }

            if (step == RedirectStep.Pause)
            {
                // Back off briefly. A leader change ends the wait early.
                await news.WaitAsync(ForwardPause, time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }
    }

    private static ValueTask<RaftResult> AskHereAsync(
        RaftHost host, Peers.MessageKind kind, ReadOnlyMemory<byte> command, CancellationToken cancellationToken) =>
        kind == ReadKind ? host.ReadIndexAsync(cancellationToken) : host.ProposeAsync(command, cancellationToken);

    /// <summary>
    /// Forwards a request, and stops waiting soon after another leader is elected. A leader whose disk hangs keeps its connections open,
    /// but never responds.
    /// </summary>
    private async ValueTask<RaftResult> AskUntilReplacedAsync(
        RaftHost host, NodeId to, Peers.MessageKind kind, ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        Task news = _news.Next();
        Task<RaftResult> request = AskAsync(to, kind, command, cancellationToken).AsTask();
        while (await Task.WhenAny(request, news) != request)
        {
            news = _news.Next();
            if (host.Status.Leader is { IsNone: false } leader && leader != to)
            {
                await ((Task)request).WaitAsync(FormerLeaderTimeout, time, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                break;
            }
        }

        return request.IsCompleted ? await request : new RaftResult(RaftOutcome.Unknown);
    }

    private async ValueTask<RaftResult> AskAsync(
        NodeId to, Peers.MessageKind kind, ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        if (to.IsNone || _network!.Find(RaftMember.NodeOf(to)) is not { } link)
        {
            return new RaftResult(to.IsNone ? RaftOutcome.NotLeader : RaftOutcome.Busy);
        }

        using PeerResponse response =
            await link.RequestAsync(channel, kind, new PeerPayload(ForwardFormat.RequestHead, command), Timeout, cancellationToken);
        return response.IsAnswered ? Read(response.Payload.Span, to, kind) : new RaftResult(EndOf(response));
    }

    private RaftResult Read(ReadOnlySpan<byte> bytes, NodeId from, Peers.MessageKind kind)
    {
        object? decoded = null;
        if (ForwardFormat.TryReadAnswer(bytes, out RaftResult response, out ReadOnlySpan<byte> machine)
            && (response.End != RaftOutcome.Done || kind == ReadKind || codec.TryDecode(machine, out decoded)))
        {
            return response with { Answer = decoded };
        }

        _host!.ReportUnreadable(from, "the response to a forwarded Raft request is invalid");
        return new RaftResult(RaftOutcome.Unknown);
    }

    /// <summary>Classifies a transport failure. Only a request that was certainly not executed is retriable.</summary>
    private static RaftOutcome EndOf(PeerResponse response)
    {
        bool isUndone = response.Outcome is PeerOutcome.LinkDown or PeerOutcome.QueueFull
            || (response.Outcome == PeerOutcome.Refused
                && (response.Code == PeerErrorCode.Busy
                    || response.Code == PeerErrorCode.Stopping
                    || response.Code == PeerErrorCode.UnknownKind
                    || response.Code == ForwardService.Unreadable));
        return isUndone ? RaftOutcome.Busy : RaftOutcome.Unknown;
    }
}
