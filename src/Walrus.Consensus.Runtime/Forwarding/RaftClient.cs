using Walrus.Peers;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// Proposes and reads through the leader, from any node of the cluster, learners included: at this node's own host when that leads, else by a request to the
/// leader (docs/formats/raft-forwarding.md). Thread-safe.
/// </summary>
/// <remarks>
/// <para>What was not carried out is tried again, here or at the next leader, until the caller's token is cancelled. What may have been carried out is not:
/// an answer that got lost is <see cref="RaftEnd.Unknown"/>, and the caller knows whether a repetition does harm.</para>
/// <para>To be put together in this order: <see cref="RegisterWith"/> the services, make the network, start the host, <see cref="Join"/>, start the
/// network. Lives as long as the host.</para>
/// </remarks>
/// <param name="channel">Carries the requests: the same on all nodes, used for nothing else, and of a lane that bulk data does not fill.</param>
/// <param name="codec">The machine's answers as bytes.</param>
/// <param name="time">The clock of the pauses between tries.</param>
public sealed class RaftClient(PeerChannel channel, IAnswerCodec codec, TimeProvider time)
{
    private readonly ForwardService _service = new(codec);
    private readonly ChangeSignal _news = new();
    private PeerNetwork? _network;
    private RaftHost? _host;

    /// <summary>The kind of proposals on the channel.</summary>
    public static Peers.MessageKind ProposalKind { get; } = new(1);

    /// <summary>The kind of read barriers on the channel.</summary>
    public static Peers.MessageKind ReadKind { get; } = new(2);

    /// <summary>How long an answer is waited for.</summary>
    internal TimeSpan Timeout { get; init; } = Limits.ForwardTimeout;

    /// <summary>Adds what this node does for others to the services of a network that has not started.</summary>
    public void RegisterWith(PeerServices services) => services.OnRequest(channel, ProposalKind, _service).OnRequest(channel, ReadKind, _service);

    /// <summary>From here on this node's host is <paramref name="host"/>, and the others are reached by <paramref name="network"/>. Once.</summary>
    /// <exception cref="ArgumentException">The network's frames are too small.</exception>
    public void Join(PeerNetwork network, RaftHost host)
    {
        int bytesMax = Math.Max(ForwardFormat.RequestHeadBytes + Limits.ProposalBytesMax, ForwardFormat.AnswerHeadBytes + Limits.ForwardAnswerBytesMax);
        if (network.Options.FrameBytesMax < bytesMax)
        {
            throw new ArgumentException($"Forwarded proposals need frames of {bytesMax} bytes; these have {network.Options.FrameBytesMax}.", nameof(network));
        }

        host.RoleChanged += (_, _) => _news.Raise();
        _ = host.Stopped.ContinueWith(_ => _news.Raise(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        _service.Join(host);
        Volatile.Write(ref _network, network);
        Volatile.Write(ref _host, host);
    }

    /// <summary>
    /// Proposes a command through the leader, and waits until it is committed and <b>applied on this node</b>, so that the proposer reads its own write. Ends
    /// as <see cref="RaftEnd.Done"/>, <see cref="RaftEnd.TooLarge"/>, <see cref="RaftEnd.Stopped"/> (of this node's own host) or <see cref="RaftEnd.Unknown"/>;
    /// everything else is tried again for as long as the token lasts.
    /// </summary>
    /// <param name="command">Given away: not to be changed any more.</param>
    /// <param name="cancellationToken">Bounds the whole; what was under way may still be applied.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="InvalidOperationException"><see cref="Join"/> was not called.</exception>
    public async ValueTask<RaftAnswer> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        RaftHost host = Joined();
        if (command.Length > Limits.ProposalBytesMax)
        {
            return new RaftAnswer(RaftEnd.TooLarge, LogPosition.Zero, host.Status.Leader);
        }

        RaftAnswer answer = await RunAsync(host, ProposalKind, command, cancellationToken);
        return answer.End == RaftEnd.Done && !await host.WaitAppliedAsync(answer.Position.Index, cancellationToken)
            ? new RaftAnswer(RaftEnd.Unknown, answer.Position, NodeId.None)
            : answer;
    }

    /// <summary>
    /// A linearizable read barrier from any node: once confirmed, <b>this node's</b> machine has applied everything that was answered anywhere before this
    /// call, and may be read. Tried again for as long as the token lasts. Ends as <see cref="RaftEnd.Done"/> or, of this node's own host,
    /// <see cref="RaftEnd.Stopped"/>.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="InvalidOperationException"><see cref="Join"/> was not called.</exception>
    public async ValueTask<RaftAnswer> ReadIndexAsync(CancellationToken cancellationToken)
    {
        RaftHost host = Joined();
        RaftAnswer answer = await RunAsync(host, ReadKind, default, cancellationToken);
        return answer.End == RaftEnd.Done && await host.WaitAppliedAsync(answer.Position.Index, cancellationToken)
            ? answer
            : new RaftAnswer(RaftEnd.Stopped);
    }

    private RaftHost Joined() => Volatile.Read(ref _host) ?? throw new InvalidOperationException($"Call {nameof(Join)} before proposing or reading.");

    /// <summary>Tries until an end that is one.</summary>
    private async ValueTask<RaftAnswer> RunAsync(RaftHost host, Peers.MessageKind kind, ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        LeaderRedirect course = new(host.Status.Id, isRepeatable: kind == ReadKind);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task news = _news.Next();
            NodeId to = course.Next(host.Status);
            RaftAnswer answer = to == host.Status.Id
                ? await AskHereAsync(host, kind, command, cancellationToken)
                : await AskAsync(to, kind, command, cancellationToken);
            RedirectStep step = course.After(to, answer);
            if (step == RedirectStep.End)
            {
                return answer;
            }

            if (host.Stopped.IsCompleted)
            {
                return new RaftAnswer(RaftEnd.Stopped);
            }

            if (step == RedirectStep.Pause)
            {
                // Briefly, or until the leader changes.
                await news.WaitAsync(Limits.ForwardPause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }
    }

    private static ValueTask<RaftAnswer> AskHereAsync(RaftHost host, Peers.MessageKind kind, ReadOnlyMemory<byte> command, CancellationToken cancellationToken) =>
        kind == ReadKind ? host.ReadIndexAsync(cancellationToken) : host.ProposeAsync(command, cancellationToken);

    /// <summary>One request to <paramref name="to"/>.</summary>
    private async ValueTask<RaftAnswer> AskAsync(NodeId to, Peers.MessageKind kind, ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        if (to.IsNone || _network!.Find(RaftMember.NodeOf(to)) is not { } link)
        {
            return new RaftAnswer(to.IsNone ? RaftEnd.NotLeader : RaftEnd.Busy);
        }

        using PeerAnswer answer = await link.RequestAsync(channel, kind, new PeerPayload(ForwardFormat.RequestHead, command), Timeout, cancellationToken);
        return answer.IsAnswered ? Read(answer.Payload.Span, to, kind) : new RaftAnswer(EndOf(answer));
    }

    private RaftAnswer Read(ReadOnlySpan<byte> bytes, NodeId from, Peers.MessageKind kind)
    {
        object? decoded = null;
        if (ForwardFormat.TryReadAnswer(bytes, out RaftAnswer answer, out ReadOnlySpan<byte> machine)
            && (answer.End != RaftEnd.Done || kind == ReadKind || codec.TryDecode(machine, out decoded)))
        {
            return answer with { Answer = decoded };
        }

        _host!.ReportUnreadable(from, "an invalid answer to a forwarded request");
        return new RaftAnswer(RaftEnd.Unknown);
    }

    /// <summary>A request that did not come to an answer: what was certainly not carried out may be tried again.</summary>
    private static RaftEnd EndOf(PeerAnswer answer)
    {
        bool isUndone = answer.Outcome is PeerOutcome.LinkDown or PeerOutcome.QueueFull
            || (answer.Outcome == PeerOutcome.Refused
                && (answer.Code == RefusalCode.Busy || answer.Code == RefusalCode.Stopping || answer.Code == RefusalCode.UnknownKind || answer.Code == ForwardService.Unreadable));
        return isUndone ? RaftEnd.Busy : RaftEnd.Unknown;
    }
}
