using System.Buffers;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Kafka.Transactions;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster.Coordinators;

/// <summary>Connects transaction coordinators with their participants, on this node and others. Thread-safe.</summary>
internal sealed partial class TransactionService : IPeerRequestHandler
{
    private static readonly MessageKind Kind = new(6);
    private static readonly TimeSpan FailurePauseMax = TimeSpan.FromSeconds(10);

    private readonly IClusterView _view;
    private readonly TimeProvider _time;
    private readonly INodeRpcClient _calls;
    private readonly PartitionRouter _router;
    private readonly GroupHost _groups;

    /// <summary>Creates the service and its coordinators. <paramref name="decorate"/> lets the simulator inject faults.</summary>
    public TransactionService(
        CoordinatorDependencies context,
        INodeRpcClient calls,
        LeadershipCheck isLed,
        PartitionRouter router,
        GroupHost groups,
        Func<MarkerWriter, MarkerWriter>? decorate = null)
    {
        (_view, _time, _calls, _router, _groups) = (context.View, context.Time, calls, router, groups);
        MarkerWriter writeMarkers = decorate?.Invoke(WriteMarkersAsync) ?? WriteMarkersAsync;
        Coordinators = new TransactionHost(context, isLed, Retrying(writeMarkers, context.Time, context.Log));
    }

    public TransactionHost Coordinators { get; }

    /// <summary>Logs unexpected exceptions and writes the markers again, because a transaction without markers blocks consumers.</summary>
    public static MarkerWriter Retrying(MarkerWriter write, TimeProvider time, ILogger log) => async (decided, cancellationToken) =>
    {
        for (Backoff? backoff = null; ;)
        {
            try
            {
                await write(decided, cancellationToken);
                return;
            }
            catch (Exception failure)
            {
                cancellationToken.ThrowIfCancellationRequested();
                LogMarkersFailed(log, decided.Marker.Id, failure);
            }

            backoff ??= new Backoff(ClusterTimeouts.RoutePauseMax, FailurePauseMax, static () => 0);
            await Task.Delay(backoff.Next(), time, cancellationToken);
        }
    };

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Groups, Kind, this);

    /// <summary>Makes one attempt to deliver a request. Returns COORDINATOR_NOT_AVAILABLE if there is no response.</summary>
    public async Task<TransactionResult> SendAsync(TransactionPeerRequest request)
    {
        NodeIncarnation? coordinator = request switch
        {
            JoinTransaction join => Coordinators.LeaderOf(join.Id),
            GroupMarker group => _groups.LeaderOf(group.Marker.Group),
            _ => CoordinatorTopics.LeaderOf(
                _view, _view.State.FindTopic(TransactionTopic.Name)?.PartitionId(((PartitionRequest)request).Partition)),
        };
        PeerCall<TransactionResult> call =
            new(_calls, Kind, () => ExecuteAsync(request, CancellationToken.None), request.Encode, TransactionResult.Read);
        TransactionResult? result = coordinator is not { Node: var node } ? null
            : (await CoordinatorRouter.SendAsync(_view, node, call, 2 * ClusterTimeouts.RouteWaitMax)).Response;
        return result ?? new TransactionResult(KafkaError.CoordinatorNotAvailable);
    }

    /// <summary>Makes one attempt to write a marker. Returns true once it is committed, or if the topic is deleted.</summary>
    public async Task<bool> TryWriteAsync(Participant participant, TransactionMarker marker)
    {
        if (participant.Group is { } group)
        {
            TransactionEnded ended = new(group, marker.Producer.Value, marker.Number, marker.IsCommit);
            return (await SendAsync(new GroupMarker(ended))).Error == KafkaError.None;
        }

        BatchAppend append = new(ControlBatches.Marker(marker, EntryTimestamp.From(_time.GetUtcNow())), AckPolicy.Quorum);
        RoutedAppend result =
            await _router.AppendAsync(new PartitionId(participant.Topic, new PartitionNumber(participant.Partition)), append);

        // This node may not know the topic or the partition yet.
        ClusterMetadata state = _view.State;
        return result.Outcome == RoutingOutcome.Acknowledged
            || (participant.Topic < state.NextTopic && state.FindTopic(participant.Topic) is null);
    }

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        if (TransactionPeerRequest.Decode(request.Payload) is not { } decoded)
        {
            return PeerReply.Reject(CoordinatorRelay.NotReady, "The transaction request is malformed.");
        }

        ArrayBufferWriter<byte> response = new();
        (await ExecuteAsync(decoded, cancellationToken)).Write(new KafkaWriter(response, version: 0, isFlexible: true));
        return PeerReply.Answer(new PeerPayload(response.WrittenMemory));
    }

    private async Task<TransactionResult> ExecuteAsync(TransactionPeerRequest request, CancellationToken stopWaiting)
    {
        switch (request)
        {
            case JoinTransaction join:
                return await Coordinators.RunAsync(
                    join.Id,
                    (table, now, effects) => join.Adds
                        ? table.Add(join.Id, join.Producer, [join.Participant], new TransactionCall(now, effects))
                        : table.Verify(join.Id, join.Producer, join.Participant, new TransactionCall(now, effects, join.Connection)),
                    awaitsMarkers: false,
                    stopWaiting);
            case GroupMarker { Marker: var marker }:
                return (TransactionResult)await _groups.AskAsync(
                    marker.Group,
                    (table, now, effects, _) =>
                    {
                        table.End(marker, now, effects);
                        return new TransactionResult(KafkaError.None);
                    },
                    static error => new TransactionResult(error),
                    stopWaiting);
            default:
                return await ExecuteAsync((PartitionRequest)request, stopWaiting) ?? new TransactionResult(KafkaError.NotCoordinator);
        }
    }

    /// <summary>Returns null if this node is not the coordinator.</summary>
    private async Task<TransactionResult?> ExecuteAsync(PartitionRequest request, CancellationToken stopWaiting) =>
        await Coordinators.FindConfirmedAsync(request.Partition, stopWaiting) is not { } coordinator ? null : request switch
        {
            HoldCommits hold => new TransactionResult(await coordinator.HoldCommitsAsync(hold.Id, hold.Lease)),
            ReleaseCommits release => new TransactionResult(coordinator.ReleaseCommits(release.Id)),
            FindUnfinished { Producer: var id } => coordinator.Read((table, _) => new TransactionResult(KafkaError.None)
            {
                Number = table.Unfinished.FirstOrDefault(state => state.Producer.Id == id || state.Marker.Id == id)?.Number ?? 0,
            }),
        };

    private Task WriteMarkersAsync(TransactionState decided, CancellationToken cancellationToken)
    {
        TransactionMarker marker = new(
            new ProducerId(decided.Marker.Id), new ProducerEpoch(decided.Marker.Epoch), decided.Number, decided.IsCommitted is true);
        return Task.WhenAll(decided.Participants.Select(async participant =>
        {
            Backoff backoff = new(ClusterTimeouts.RoutePauseMin, ClusterTimeouts.RoutePauseMax, static () => 0);
            while (!await TryWriteAsync(participant, marker))
            {
                await Task.Delay(backoff.Next(), _time, cancellationToken);
            }
        }));
    }

    [LoggerMessage(1621, LogLevel.Error, "Writing the transaction markers of producer {Producer} failed unexpectedly, and will be retried")]
    private static partial void LogMarkersFailed(ILogger logger, long producer, Exception failure);
}
