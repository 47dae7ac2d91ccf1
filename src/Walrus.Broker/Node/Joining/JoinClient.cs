using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Cluster;
using Walrus.Peers;
using Walrus.Security;

namespace Walrus.Broker.Node.Joining;

/// <summary>Sends join and discovery requests to seed members, before this node has regular peer connections.</summary>
internal sealed partial class JoinClient(
    BootstrapClient guest, ImmutableArray<PeerAddress> members, TimeProvider time, ILogger<JoinClient> log)
{
    /// <summary>Timeout for joining a cluster at startup.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(60);

    /// <summary>Maximum backoff between join attempts.</summary>
    public static readonly TimeSpan JoinPause = TimeSpan.FromMilliseconds(250);

    /// <summary>Initial backoff between join attempts.</summary>
    public static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// How long a node with an empty data directory keeps trying to join while the cluster still considers a node with the same ID alive.
    /// </summary>
    private static readonly TimeSpan FormerStoreWaitMax = TimeSpan.FromSeconds(8);

    /// <summary>Timeout of a join request.</summary>
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(12);

    private readonly Dictionary<PeerAddress, string> _said = [];

    public static MessageKind Kind => new(1);

    /// <summary>The administrator as whom this node registers. Null if no password is configured.</summary>
    public (string User, string Password)? Credential { get; init; }

    /// <summary>The secrets of the cluster that this node already belongs to.</summary>
    public PeerAuthentication? Authentication { get; init; }

    /// <summary>
    /// Retries until a member registers this node or assigns it a new incarnation (<see cref="JoinResponse.ComeAs"/>). Retries last up to
    /// <see cref="WaitMax"/>, because nodes often start together.
    /// </summary>
    /// <exception cref="NodeStartException">A member rejected the node permanently, or the timeout expired.</exception>
    public async Task<JoinResponse> JoinAsync(JoinRegistration registration, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        while (true)
        {
            string lastError = "no address of a cluster member is configured";
            string? lastRejection = null;
            foreach (PeerAddress member in members)
            {
                (JoinResponse? response, string problem) = await RegisterAsync(member, registration, cancellationToken);
                if (response is { Refusal: null } && response.Cluster != Guid.Empty)
                {
                    LogTaken(registration.Node, response.Cluster, member);
                    return response;
                }

                if (response is { ComeAs: { } incarnation })
                {
                    LogReplaces(registration.Node, member, incarnation);
                    return response;
                }

                if (response is not null && IsPermanent(response, time.GetElapsedTime(began)))
                {
                    throw new NodeStartException($"The member at {member} rejected node {registration.Node}: {response.Refusal}.");
                }

                lastError = $"{member}: {problem}";
                if (response is { IsWaiting: false })
                {
                    lastRejection = lastError;
                }

                LogProblemOnce(member, problem, isWaiting: response is { IsWaiting: true });
            }

            if (time.GetElapsedTime(began) > WaitMax)
            {
                // A member's rejection explains more than another member's silence.
                throw new NodeStartException(
                    $"No member accepted this node within {WaitMax.TotalSeconds:F0} s; last error: "
                        + $"{lastRejection ?? lastError}.");
            }

            await PauseAsync(began, cancellationToken);
        }
    }

    /// <summary>Queries each seed member once for current peer addresses. Used by a node that already belongs to a cluster.</summary>
    /// <exception cref="NodeStartException">A seed address belongs to another cluster.</exception>
    public async Task<FoundMembers> FindAsync(ClusterId own, string directory, CancellationToken cancellationToken)
    {
        List<FoundMember> asked = [];
        List<FoundMember> others = [];
        JoinRequest lookup = new() { MemberToken = Authentication?.Sign(JoinRequest.MemberLabel) };

        // Query in parallel: after a full restart, each member may be waiting for the others.
        (JoinResponse? Answer, PeerIdentity? Member, string Problem)[] answers =
            await Task.WhenAll(members.Select(member => AskAsync(member, lookup, cancellationToken)));
        foreach ((PeerAddress member, (JoinResponse? response, PeerIdentity? identity, string problem)) in members.Zip(answers))
        {
            // Skip a peer that has no cluster yet before comparing cluster IDs, because its handshake carries a random one.
            if (response is null or { IsWaiting: true } || identity is null)
            {
                LogProblemOnce(member, problem, isWaiting: response is not null);
                continue;
            }

            if (identity.Cluster != own)
            {
                throw new NodeStartException(
                    $"--join: {member} belongs to cluster {identity.Cluster}, but the data directory {directory} belongs to cluster {own}. "
                        + $"If {member} has lost its data, keep this directory: stop that node, or omit --join and --initial-peer. "
                        + "Only to abandon this node's data and join the other cluster, start with an empty directory.");
            }

            asked.Add(new FoundMember(identity.Node, identity.Advertised));
            others.AddRange(response.Members.Select(peer => new FoundMember(new NodeId(peer.Node), new PeerAddress(peer.Host, peer.Port))));
        }

        return new FoundMembers([.. asked], [.. others.Where(other => asked.TrueForAll(known => known.Node != other.Node))]);
    }

    /// <summary>
    /// Checks whether any initial peer already belongs to a cluster, in which case this node must join instead of bootstrapping. Retries
    /// until every peer has responded.
    /// </summary>
    /// <exception cref="NodeStartException">A peer did not respond in time, or also intends to bootstrap.</exception>
    public async Task<bool> IsThereAClusterAsync(CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        HashSet<PeerAddress> waiting = [];
        while (waiting.Count < members.Length)
        {
            string problem = "";
            foreach (PeerAddress member in members.Where(member => !waiting.Contains(member)))
            {
                (JoinResponse? response, _, string reason) = await AskAsync(member, new JoinRequest(), cancellationToken);
                if (response is { IsWaiting: false })
                {
                    LogThereIs(member);
                    return true;
                }

                if (response is { Founds: true })
                {
                    throw new NodeStartException(
                        $"--initial-peer: the node at {member} also lists itself first, which would create two clusters. "
                            + $"Give all initial peers the same list in the same order.");
                }

                if (response is null)
                {
                    problem = $"{member}: {reason}";
                    LogProblemOnce(member, reason, isWaiting: false);
                }
                else
                {
                    _ = waiting.Add(member);
                }
            }

            if (waiting.Count < members.Length)
            {
                if (time.GetElapsedTime(began) > WaitMax)
                {
                    throw new NodeStartException(
                        $"--initial-peer: {members.Length - waiting.Count} of the initial peers did not respond within "
                            + $"{WaitMax.TotalSeconds:F0} s ({problem}). A new cluster is bootstrapped only after every peer "
                            + $"confirms that it is not in one already. Start all initial peers. If they already form a cluster, this node "
                            + $"will join it.");
                }

                await PauseAsync(began, cancellationToken);
            }
        }

        return false;
    }

    private static bool IsPermanent(JoinResponse rejection, TimeSpan waited)
    {
        if (rejection.IsIdInUse && waited > FormerStoreWaitMax)
        {
            return true;
        }

        // Releases up to 0.2 report a name that does not resolve yet as a permanent error. Only its text identifies it.
        bool isUnresolved = rejection.Refusal?.Contains(" cannot resolve (", StringComparison.Ordinal) == true;
        return !rejection.MayPass && !isUnresolved;
    }

    /// <summary>
    /// One attempt to register. Tries each SCRAM mechanism, because the administrator may have a credential for only one.
    /// </summary>
    private async Task<(JoinResponse? Answer, string Problem)> RegisterAsync(
        PeerAddress member, JoinRegistration registration, CancellationToken cancellationToken)
    {
        (JoinResponse? response, string problem) = (null, "");
        foreach (ScramMechanism mechanism in ScramMechanisms.All)
        {
            ScramClient? scram = Credential is var (user, password)
                ? new ScramClient(mechanism, user, password, RandomNumberGenerator.GetHexString(32))
                : null;
            JoinRequest request = new() { Register = registration, Login = scram is null ? null : new JoinLogin(mechanism, scram.First) };
            (response, _, problem) = await AskAsync(member, request, cancellationToken);
            if (response is not { NeedsLogin: true } || scram?.Prove(response.LoginToken) is not { } proof)
            {
                break;
            }

            (response, _, problem) =
                await AskAsync(member, request with { Login = request.Login! with { Final = proof } }, cancellationToken);
            if (response is not { NeedsLogin: true })
            {
                break;
            }
        }

        return (response, problem);
    }

    /// <summary>Backs off, briefly at first, because nodes that start together are ready at about the same time.</summary>
    private Task PauseAsync(long began, CancellationToken cancellationToken)
    {
        TimeSpan pause = time.GetElapsedTime(began) / 4;
        return Task.Delay(
            pause < PauseMin ? PauseMin : pause > JoinPause ? JoinPause : pause,
            time,
            cancellationToken);
    }

    /// <summary>Logs a member's problem only when it changes, because requests are retried several times per second.</summary>
    private void LogProblemOnce(PeerAddress member, string problem, bool isWaiting)
    {
        if (_said.GetValueOrDefault(member) == problem)
        {
            return;
        }

        _said[member] = problem;
        if (isWaiting)
        {
            LogWaits(member);
        }
        else
        {
            LogProblem(member, problem);
        }
    }

    private async Task<(JoinResponse? Answer, PeerIdentity? Member, string Problem)> AskAsync(
        PeerAddress member, JoinRequest joinRequest, CancellationToken cancellationToken)
    {
        string problem = "";
        bool isNoPeer = false;
        (PeerResponse response, PeerIdentity? identity) = await guest.AskAsync(
            member,
            ClusterChannels.Joining,
            Kind,
            JsonSerializer.SerializeToUtf8Bytes(joinRequest, JoinJson.Default.JoinRequest),
            AnswerMax,
            (rejection, text) => (isNoPeer, problem) = (rejection == HandshakeError.NoPeer, text),
            cancellationToken);
        using (response)
        {
            if (isNoPeer)
            {
                throw new NodeStartException(
                    $"{member} is not a peer address ({problem}). Use the member's --raft-host and --raft-port (default: 6000), "
                        + $"not its client or HTTP port.");
            }

            if (!response.IsAnswered)
            {
                return (null, identity, problem.Length > 0 ? problem : response.Text);
            }

            try
            {
                JoinResponse? read = JsonSerializer.Deserialize(response.Payload.Span, JoinJson.Default.JoinResponse);
                return (read, identity, read?.Refusal ?? "");
            }
            catch (JsonException)
            {
                return (null, identity, "the response is malformed");
            }
        }
    }

    [LoggerMessage(1300, LogLevel.Information, "Node {Node} joined cluster {Cluster} through the member at {Member}")]
    private partial void LogTaken(long node, Guid cluster, PeerAddress member);

    [LoggerMessage(
        1303,
        LogLevel.Warning,
        "Node {Node} was registered with a different data directory. The current directory replaces it as incarnation {Incarnation}, "
            + "as assigned by the member at {Member}")]
    private partial void LogReplaces(long node, PeerAddress member, long incarnation);

    [LoggerMessage(
        1304,
        LogLevel.Warning,
        "The node at {Member} belongs to a cluster already: this node, whose directory is empty, "
            + "joins that cluster instead of bootstrapping a new one")]
    private partial void LogThereIs(PeerAddress member);

    [LoggerMessage(1301, LogLevel.Warning, "The join or discovery request to {Member} failed: {Problem}")]
    private partial void LogProblem(PeerAddress member, string problem);

    [LoggerMessage(
        1305,
        LogLevel.Information,
        "The peer at {Member} has not joined a cluster yet either; waiting for the first node to bootstrap one")]
    private partial void LogWaits(PeerAddress member);
}
