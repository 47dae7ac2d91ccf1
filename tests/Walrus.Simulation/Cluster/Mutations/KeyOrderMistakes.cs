using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Peers;
using Walrus.Storage;
using PartitionId = Walrus.Cluster.Metadata.PartitionId;

namespace Walrus.Simulation.Cluster;

/// <summary>An injected bug in ordered queues. Most change the key that the coordinator reads.</summary>
internal abstract class KeyOrderMistake(string rule) : QueueMistake(rule)
{
    public override bool CanShowIn(ClusterPlan plan) => plan is { Features.KeyOrder: true, HasGroups: false };

    public override IPartitionReader CursorReader(IPartitionReader right, NodeSetting node) => new Front(right, this, node);

    protected virtual Entry Change(Entry record, PartitionId partition, NodeSetting node) => record;

    private sealed class Front(IPartitionReader right, KeyOrderMistake bug, NodeSetting node) : ReaderInFront(right)
    {
        public override async ValueTask<PartitionRead> LendAsync(
            PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
        {
            PartitionRead read = await base.LendAsync(partition, from, bytesMax, cancellationToken);
            return read with { Entries = [.. read.Entries.Select(record => bug.Change(record, partition, node))] };
        }
    }
}

/// <summary>A new coordinator does not learn the keys of the records that its predecessor had read.</summary>
internal sealed class SkipsKeysAfterFailover() : KeyOrderMistake(KeyOrderOracle.PredecessorsFinishFirst)
{
    private readonly Dictionary<(PartitionId, Offset), NodeSetting> _firstReaders = [];

    protected override Entry Change(Entry record, PartitionId partition, NodeSetting node)
    {
        if (!_firstReaders.TryGetValue((partition, record.Offset), out NodeSetting? first) || first.World != node.World)
        {
            _firstReaders[(partition, record.Offset)] = first = node;
        }

        return ReferenceEquals(first, node) ? record : record with { Key = null };
    }
}

internal sealed class IgnoresKeys() : KeyOrderMistake(KeyOrderOracle.OneLockPerKey)
{
    protected override Entry Change(Entry record, PartitionId partition, NodeSetting node) => record with { Key = null };
}

internal sealed class BlocksAllKeys() : KeyOrderMistake(KeyOrderOracle.OnlyItsKeyWaits)
{
    protected override Entry Change(Entry record, PartitionId partition, NodeSetting node) => record with { Key = new byte[1] };
}

/// <summary>The first delivery of a record that a later record has overtaken has the count 2.</summary>
internal sealed class CountsWaitingAsAnAttempt() : KeyOrderMistake(KeyOrderOracle.WaitingUsesNoAttempt)
{
    public override INodeRpcClient QueueCalls(INodeRpcClient right) => new Responses(right);

    private sealed class Responses(INodeRpcClient right) : INodeRpcClient
    {
        private Offset _highest;

        public async ValueTask<NodeResponse> AskAsync(
            NodeId node, PeerChannel channel, MessageKind kind, PeerPayload question, TimeSpan timeout, CancellationToken cancellationToken)
        {
            NodeResponse sent = await right.AskAsync(node, channel, kind, question, timeout, cancellationToken);
            return QueueResponseCodec.Decode(sent.Payload.Span) is { Deliveries: [_, ..] deliveries } response
                ? sent with { Payload = QueueResponseCodec.Encode(response with { Deliveries = [.. deliveries.Select(Count)] }, true) }
                : sent;
        }

        public Task ConnectedAsync(NodeId node, PeerLane lane, CancellationToken cancellationToken) =>
            right.ConnectedAsync(node, lane, cancellationToken);

        private QueueDelivery Count(QueueDelivery delivery)
        {
            _highest = Offset.Max(_highest, delivery.Entry.Offset);
            return delivery.Count == 1 && delivery.Entry.Offset < _highest ? delivery with { Count = 2 } : delivery;
        }
    }
}
