using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Identity;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Broker.Node.Joining;

/// <summary>Handles join requests: authorizes the new node and registers it. The Raft leader then adds it to the metadata group.</summary>
/// <param name="view">This node's metadata.</param>
/// <param name="proposer">Commits the registration.</param>
/// <param name="members">The peer addresses of the members.</param>
/// <param name="catchUp">A Raft read barrier. Returns false if Raft has stopped on this node.</param>
/// <param name="time">The clock.</param>
/// <param name="logging">Creates the service's logger and the audit logger.</param>
internal sealed partial class JoinService(
    IClusterView view,
    IMetadataProposer proposer,
    Func<ImmutableArray<PeerRecord>> members,
    Func<CancellationToken, ValueTask<bool>> catchUp,
    TimeProvider time,
    ILoggerFactory logging) : IPeerRequestHandler
{
    /// <summary>Maximum size of a join request.</summary>
    public const int QuestionBytesMax = 4 * 1024;

    /// <summary>
    /// How long a cluster member tries to register a joining node in the metadata. Shorter than <see cref="JoinClient.AnswerMax"/>, so that
    /// the joining node receives the error before its request times out.
    /// </summary>
    public static readonly TimeSpan ProposalMax = TimeSpan.FromSeconds(10);

    private const string Starting = "this node is still starting";

    private readonly JoinAuthorizer _authorizer = new(RandomNumberGenerator.GetBytes(HMACSHA256.HashSizeInBytes));
    private readonly ILogger _log = logging.CreateLogger<JoinService>();
    private readonly ILogger _audit = logging.CreateLogger(AuditLog.Category);
    private readonly RejectionLogFilter _logFilter = new();
    private readonly long _started = time.GetTimestamp();

    /// <summary>Checks the host names that joining nodes advertise.</summary>
    public HostResolver Resolver { get; init; } = new();

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        if (request.Payload.Length > QuestionBytesMax || Read(request.Payload.Span) is not { } joinRequest)
        {
            return PeerReply.Reject(new PeerErrorCode(PeerErrorCode.ServicesFrom), "the join request is malformed");
        }

        JoinResponse response = new() { Cluster = view.State.Cluster.Value };
        bool isRegistered = false;
        if (joinRequest.Register is { } registration)
        {
            response = await JoinAsync(request, registration, joinRequest.Login, response, cancellationToken);
            isRegistered = response.Refusal is null;
            if (response is { Refusal: { } rejection, ComeAs: null, NeedsLogin: false })
            {
                LogRejection(registration.Node, request.From.Advertised, rejection);
            }
        }

        // Read the cluster secret only after the registration was applied. The new node then either gets the secret in this response, or,
        // if the secret is created later, is among the nodes that must confirm it.
        ClusterMetadata state = view.State;
        response = response with
        {
            Cluster = state.Cluster.Value,
            Members = isRegistered || JoinAuthorizer.MayListMembers(state, joinRequest) ? members() : [],
            Secret = isRegistered && state.PeerAuthentication is { } authentication ? SecretRecord.Of(authentication) : null,
        };
        return PeerReply.Answer(JsonSerializer.SerializeToUtf8Bytes(response, JoinJson.Default.JoinResponse));
    }

    private static JoinRequest? Read(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, JoinJson.Default.JoinRequest);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static JoinResponse Reject(JoinResponse response, string why, bool mayPass = false) =>
        response with { Refusal = why, MayPass = mayPass };

    private void LogRejection(long node, PeerAddress advertised, string rejection)
    {
        if (!_logFilter.ShouldLog(node, rejection, time.GetElapsedTime(_started)))
        {
            return;
        }

        if (rejection.Contains(advertised.ToString(), StringComparison.Ordinal))
        {
            LogAddressRejected(_log, node, rejection);
        }
        else
        {
            LogRefused(_log, node, advertised.Host, advertised.Port, rejection);
        }
    }

    private async Task<JoinResponse> JoinAsync(
        PeerMessage sender, JoinRegistration asked, JoinLogin? login, JoinResponse response, CancellationToken cancellationToken)
    {
        if (view.State.Cluster == ClusterId.None)
        {
            return Reject(response, Starting, mayPass: true);
        }

        using CancellationTokenSource timeout = new(ProposalMax, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            // Catch up before authorizing, because stale metadata could allow anonymous access or an old password. An empty node list means
            // that the first node is still bootstrapping: it registers itself only after setting the password and the access mode.
            if (!await catchUp(either.Token) || view.State.Nodes.IsEmpty)
            {
                return Reject(response, Starting, mayPass: true);
            }

            (string? rejection, byte[]? token) = _authorizer.Authorize(view.State.Access, sender, asked, login);
            if (rejection is null)
            {
                return await RegisterAsync(asked, response, either.Token);
            }

            if (token is null)
            {
                LogDenied(_audit, asked.Node, sender.From.Advertised, rejection);
                await Task.Delay(Authenticator.LoginPause, time, cancellationToken);
            }

            return Reject(response, rejection) with { NeedsLogin = true, LoginToken = token };
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            // The join is also rejected if most voters have lost their disks, because empty nodes must not form a new majority.
            string problem = "has no leader because a majority of its voters is unreachable; start them before joining";
            return Reject(response, $"cluster {view.State.Cluster} {problem}", mayPass: true);
        }
    }

    private async Task<JoinResponse> RegisterAsync(JoinRegistration asked, JoinResponse response, CancellationToken cancellationToken)
    {
        if (asked.Cluster != Guid.Empty && asked.Cluster != view.State.Cluster.Value)
        {
            return Reject(
                response,
                $"the joining node's data directory belongs to cluster {asked.Cluster}, not to cluster {view.State.Cluster}; start the "
                    + $"joining node with an empty directory");
        }

        if (!NodeAddress.TryCreate(asked.ClientHost, asked.ClientPort, out NodeAddress client)
            || !NodeAddress.TryCreate(asked.PeerHost, asked.PeerPort, out NodeAddress peer)
            || !NodeMetadata.IsName(asked.Name) || asked.Node <= 0)
        {
            return Reject(response, "the joining node's name, ID, client address or peer address is invalid");
        }

        if (await ResolveAsync(peer.Host, cancellationToken) is { } unresolved)
        {
            // DNS publishes a new pod's name some seconds after the pod has started.
            return Reject(
                response,
                $"node {view.Own.Node} cannot resolve the joining node's address {peer} yet ({unresolved}); if that name is wrong, set "
                    + "--raft-advertise-host",
                mayPass: true);
        }

        if (asked.Replaces && IsOfAnotherStore(asked) && view.IsLive(new NodeId(asked.Node)))
        {
            return InUse(response, asked.Node);
        }

        RegisterNode command = new()
        {
            Cluster = view.State.Cluster,
            Node = new NodeId(asked.Node),
            Store = new StoreId(asked.Store),
            ReplacesStore = asked.Replaces,
            Incarnation = new Incarnation(asked.Incarnation),
            Name = asked.Name,
            ClientAddress = client,
            PeerAddress = peer,
        };
        return await proposer.ProposeAsync(command, cancellationToken) switch
        {
            { IsSuccess: true } => response with { StoreNumber = view.State.FindNode(new NodeId(asked.Node))?.StoreNumber ?? 0 },
            { Result: { } rejected } => Rejected(response, asked, rejected),
            _ => Reject(response, "the cluster did not confirm the registration in time", mayPass: true),
        };
    }

    /// <summary>
    /// Builds the response to a rejected registration. A new store may take over the ID of an unreachable node, as after a disk
    /// replacement. If the old node is actually alive, the committed replacement fences it.
    /// </summary>
    private JoinResponse Rejected(JoinResponse response, JoinRegistration asked, MetadataResult rejected)
    {
        bool isKnownOtherwise = rejected.Rejection == MetadataError.NodeIdTaken
            || (rejected.Rejection == MetadataError.StaleIncarnation && asked.Replaces && IsOfAnotherStore(asked));
        if (!isKnownOtherwise)
        {
            return Reject(response, MetadataErrorTexts.Describe(rejected));
        }

        return view.IsLive(rejected.Node.Node)
            ? InUse(response, asked.Node)
            : Reject(response, MetadataErrorTexts.Describe(rejected), mayPass: true) with { ComeAs = rejected.Node.Incarnation.Value + 1 };
    }

    private JoinResponse InUse(JoinResponse response, long node)
    {
        NodeMetadata? known = view.State.FindNode(new NodeId(node));
        return Reject(
            response,
            $"node id {node} is in use by the node running at {known?.PeerAddress}, which has a different data directory; give each node a "
                + $"unique --node-id",
            mayPass: true) with { IsIdInUse = true };
    }

    private bool IsOfAnotherStore(JoinRegistration asked) =>
        view.State.FindNode(new NodeId(asked.Node)) is { } known && known.Store.Value != asked.Store;

    /// <summary>Returns null if the host name resolves before the token is cancelled, otherwise the reason.</summary>
    private async Task<string?> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        if (IPAddress.TryParse(host, out _))
        {
            return null;
        }

        try
        {
            HostLookup lookup = await Resolver.ResolveAsync(host).WaitAsync(cancellationToken);
            return lookup.Error == SocketError.Success ? null : SocketErrorText.Of(new SocketException((int)lookup.Error));
        }
        catch (OperationCanceledException)
        {
            return SocketErrorText.Of(new SocketException((int)SocketError.TryAgain));
        }
    }

    [LoggerMessage(1302, LogLevel.Warning, "Rejected the join request of node {Node}, advertised at {Host}:{Port}: {Refusal}")]
    private static partial void LogRefused(ILogger logger, long node, string host, int port, string refusal);

    [LoggerMessage(1307, LogLevel.Warning, "Rejected the join request of node {Node}: {Rejection}")]
    private static partial void LogAddressRejected(ILogger logger, long node, string rejection);

    [LoggerMessage(1306, LogLevel.Warning, "Denied the registration of node {Node}, advertised at {Address}: {Reason}")]
    private static partial void LogDenied(ILogger logger, long node, PeerAddress address, string reason);
}
