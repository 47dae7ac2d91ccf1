using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Cluster;
using Walrus.Peers;
using Walrus.Security;

namespace Walrus.Broker.Node.Joining;

/// <summary>Asks members from outside the cluster: to be taken in, or for their identity.</summary>
internal sealed partial class JoinClient(PeerGuest guest, ImmutableArray<PeerAddress> members, TimeProvider time, ILogger<JoinClient> log)
{
    private readonly Dictionary<PeerAddress, string> _said = [];

    public static MessageKind Kind => new(1);

    /// <summary>The administrator as whom this node registers. Null if no password is configured.</summary>
    public (string User, string Password)? Credential { get; init; }

    /// <summary>The secret of the cluster that this node already belongs to.</summary>
    public ClusterSecret? Secret { get; init; }

    /// <summary>
    /// Asks until a member takes the node in, or says as which incarnation it is to come again (<see cref="JoinResponse.ComeAs"/>). Members that do not answer
    /// are asked again, for <see cref="Limits.JoinWaitMax"/>: nodes of a cluster are often started together.
    /// </summary>
    /// <exception cref="NodeStartException">A member refused for good, or none answered in time; the message quotes the last answer.</exception>
    public async Task<JoinResponse> JoinAsync(JoinRegistration registration, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        while (true)
        {
            string problem = "no member was asked";
            foreach (PeerAddress member in members)
            {
                (JoinResponse? answer, problem) = await RegisterAsync(member, registration, cancellationToken);
                if (answer is { Refusal: null } && answer.Cluster != Guid.Empty)
                {
                    LogTaken(registration.Node, answer.Cluster, member);
                    return answer;
                }

                if (answer is { ComeAs: { } incarnation })
                {
                    LogReplaces(registration.Node, member, incarnation);
                    return answer;
                }

                bool isGoodbye = answer is { MayPass: false } || (answer is { IsIdInUse: true } && time.GetElapsedTime(began) > Limits.FormerStoreWaitMax);
                if (isGoodbye)
                {
                    throw new NodeStartException($"--join: the member at {member} refuses node {registration.Node}: {answer!.Refusal}.");
                }

                SayProblem(member, problem, isWaiting: answer is { IsWaiting: true });
            }

            if (time.GetElapsedTime(began) > Limits.JoinWaitMax)
            {
                throw new NodeStartException($"--join: no member took this node in within {Limits.JoinWaitMax.TotalSeconds:F0} s; the last one asked: {problem}.");
            }

            await PauseAsync(began, cancellationToken);
        }
    }

    /// <summary>
    /// Asks each member once for its identity, for a node that has a cluster: finds the others when all have moved, and notices a member of another cluster.
    /// </summary>
    /// <exception cref="NodeStartException">An address leads to another cluster.</exception>
    public async Task<FoundMembers> FindAsync(ClusterId own, string directory, CancellationToken cancellationToken)
    {
        List<FoundMember> asked = [];
        List<FoundMember> others = [];
        JoinRequest lookup = new() { MemberToken = Secret?.Sign(JoinRequest.MemberLabel) };

        // At the same time: after a restart of all nodes each has to wait for the others to serve.
        (JoinResponse? Answer, PeerIdentity? Member, string Problem)[] answers =
            await Task.WhenAll(members.Select(member => AskAsync(member, lookup, cancellationToken)));
        foreach ((PeerAddress member, (JoinResponse? answer, PeerIdentity? identity, string problem)) in members.Zip(answers))
        {
            // A node that waits for a cluster introduces itself with one that does not exist, so that without an answer nothing is known.
            if (answer is null or { IsWaiting: true } || identity is null)
            {
                SayProblem(member, problem, isWaiting: answer is not null);
                continue;
            }

            if (identity.Cluster != own)
            {
                throw new NodeStartException(
                    $"--join: {member} belongs to cluster {identity.Cluster}, the data directory {directory} to cluster {own}. Leave the flag out, or start with an empty directory to join.");
            }

            asked.Add(new FoundMember(identity.Node, identity.Advertised));
            others.AddRange(answer.Members.Select(peer => new FoundMember(new NodeId(peer.Node), new PeerAddress(peer.Host, peer.Port))));
        }

        return new FoundMembers([.. asked], [.. others.Where(other => asked.TrueForAll(known => known.Node != other.Node))]);
    }

    /// <summary>
    /// Whether any of the others, all of which are to begin a cluster together with this node, belongs to one already: then this node is not the first but one
    /// that has lost its directory. Asks until it is known of each.
    /// </summary>
    /// <exception cref="NodeStartException">Of some it could not be known in time, or another one is to found the cluster as well.</exception>
    public async Task<bool> IsThereAClusterAsync(CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        HashSet<PeerAddress> waiting = [];
        while (waiting.Count < members.Length)
        {
            string problem = "";
            foreach (PeerAddress member in members.Where(member => !waiting.Contains(member)))
            {
                (JoinResponse? answer, _, string reason) = await AskAsync(member, new JoinRequest(), cancellationToken);
                if (answer is { IsWaiting: false })
                {
                    LogThereIs(member);
                    return true;
                }

                if (answer is { Founds: true })
                {
                    throw new NodeStartException(
                        $"--initial-peer: the node at {member} is the first in its list, too, and there would be two clusters. Give all first members the same list in the same order.");
                }

                if (answer is null)
                {
                    problem = reason;
                    SayProblem(member, reason, isWaiting: false);
                }
                else
                {
                    _ = waiting.Add(member);
                }
            }

            if (waiting.Count < members.Length)
            {
                if (time.GetElapsedTime(began) > Limits.JoinWaitMax)
                {
                    throw new NodeStartException(
                        $"--initial-peer: a new cluster begins only when each of its first members has said that it has none yet, and {members.Length - waiting.Count} did not answer within {Limits.JoinWaitMax.TotalSeconds:F0} s ({problem}). "
                            + "Start all of them; if this node has lost its directory, they let it in again.");
                }

                await PauseAsync(began, cancellationToken);
            }
        }

        return false;
    }

    /// <summary>One attempt to register. Tries each SCRAM mechanism, because the administrator may have a credential for only one.</summary>
    private async Task<(JoinResponse? Answer, string Problem)> RegisterAsync(
        PeerAddress member, JoinRegistration registration, CancellationToken cancellationToken)
    {
        (JoinResponse? answer, string problem) = (null, "");
        foreach (ScramMechanism mechanism in ScramMechanisms.All)
        {
            ScramClient? scram = Credential is var (user, password)
                ? new ScramClient(mechanism, user, password, RandomNumberGenerator.GetHexString(32))
                : null;
            JoinRequest request = new() { Register = registration, Login = scram is null ? null : new JoinLogin(mechanism, scram.First) };
            (answer, _, problem) = await AskAsync(member, request, cancellationToken);
            if (answer is not { NeedsLogin: true } || scram?.Prove(answer.LoginToken) is not { } proof)
            {
                break;
            }

            (answer, _, problem) = await AskAsync(member, request with { Login = request.Login! with { Final = proof } }, cancellationToken);
            if (answer is not { NeedsLogin: true })
            {
                break;
            }
        }

        return (answer, problem);
    }

    /// <summary>Short at first: nodes that are started together are up within moments of each other.</summary>
    private Task PauseAsync(long began, CancellationToken cancellationToken)
    {
        TimeSpan pause = time.GetElapsedTime(began) / 4;
        return Task.Delay(pause < Limits.JoinPauseMin ? Limits.JoinPauseMin : pause > Limits.JoinPause ? Limits.JoinPause : pause, time, cancellationToken);
    }

    /// <summary>Once, until it is another one: members are asked several times a second.</summary>
    private void SayProblem(PeerAddress member, string problem, bool isWaiting)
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

    private async Task<(JoinResponse? Answer, PeerIdentity? Member, string Problem)> AskAsync(PeerAddress member, JoinRequest question, CancellationToken cancellationToken)
    {
        string problem = "";
        bool isNoPeer = false;
        (PeerAnswer answer, PeerIdentity? identity) = await guest.AskAsync(
            member,
            ClusterChannels.Joining,
            Kind,
            JsonSerializer.SerializeToUtf8Bytes(question, JoinJson.Default.JoinRequest),
            Limits.JoinAnswerMax,
            (refusal, text) => (isNoPeer, problem) = (refusal == HandshakeRefusal.NoPeer, text),
            cancellationToken);
        using (answer)
        {
            if (isNoPeer)
            {
                throw new NodeStartException($"{member} is no address for nodes ({problem}). Name the member's --raft-host and --raft-port (6000 unless set), not its port for clients or for health.");
            }

            if (!answer.IsAnswered)
            {
                return (null, identity, $"{member}: {(problem.Length > 0 ? problem : answer.Text)}");
            }

            try
            {
                JoinResponse? read = JsonSerializer.Deserialize(answer.Payload.Span, JoinJson.Default.JoinResponse);
                return (read, identity, $"{member}: {read?.Refusal}");
            }
            catch (JsonException)
            {
                return (null, identity, $"{member}: its answer cannot be read");
            }
        }
    }

    [LoggerMessage(1300, LogLevel.Information, "Node {Node} was taken into cluster {Cluster} by the member at {Member}")]
    private partial void LogTaken(long node, Guid cluster, PeerAddress member);

    [LoggerMessage(1303, LogLevel.Warning, "The cluster knows node {Node} with another store, which is gone: this one takes its place as incarnation {Incarnation}, says the member at {Member}")]
    private partial void LogReplaces(long node, PeerAddress member, long incarnation);

    [LoggerMessage(1304, LogLevel.Warning, "The node at {Member} belongs to a cluster already: this node, whose directory is empty, joins it instead of beginning another")]
    private partial void LogThereIs(PeerAddress member);

    [LoggerMessage(1301, LogLevel.Warning, "The member at {Member} did not help: {Problem}")]
    private partial void LogProblem(PeerAddress member, string problem);

    [LoggerMessage(1305, LogLevel.Information, "The node at {Member} waits for a cluster as well")]
    private partial void LogWaits(PeerAddress member);
}
