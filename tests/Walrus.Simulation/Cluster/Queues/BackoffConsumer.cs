using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Simulation.Cluster;

/// <summary>Releases every record in a group whose backoff outlasts the simulation, so no record may return after a confirmation.</summary>
internal sealed class BackoffConsumer(ClusterWorld world, TopicId topic)
{
    public const string BackoffSurvivesMoves = nameof(BackoffSurvivesMoves);
    public const string Group = "sleepers";

    private const string BackoffMs = "43200000";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);

    private readonly HashSet<(PartitionNumber, long)> _released = [];

    public static Dictionary<string, string?> Configs =>
        new() { [QueueConfig.Backoff.Name] = BackoffMs, [QueueConfig.BackoffMax.Name] = BackoffMs };

    public async Task ReleaseSomeAsync()
    {
        if (world.Plan.HasWrongClocks)
        {
            return;
        }

        QueueRpcRequest request = new(QueueVerb.Receive, new(topic, new(Group))) { EntriesMax = 4, Visibility = RequestTimeout };
        using QueueRpcResponse received = await CallAsync(request);
        DeliveryReceipt[] receipts = [.. received.Deliveries.Select(static delivery => delivery.Receipt)];
        foreach (DeliveryReceipt receipt in receipts)
        {
            QueueOracle.Demand(!_released.Contains(RecordOf(receipt)), BackoffSurvivesMoves, $"{receipt} returned in its backoff.");
        }

        if (receipts is [])
        {
            return;
        }

        QueueRpcResponse response = await CallAsync(request with { Verb = QueueVerb.Release, Receipts = [.. receipts] });

        // A move of the coordinator before the release has ended the attempt, which then neither counts nor has a backoff.
        SegmentNumber coordinator = world.Oracle.Metadata.Newest.FindTopic(CursorTopic.Name)!.Partitions[0].Last.Number;
        if (response.Status == CursorStatus.Done && receipts[0].Stamp.Segment == coordinator)
        {
            _released.UnionWith(receipts.Where((_, at) => !response.Late.Contains(at)).Select(RecordOf));
        }
    }

    private static (PartitionNumber, long) RecordOf(DeliveryReceipt receipt) => (receipt.Partition, receipt.Offset.Value);

    private async Task<QueueRpcResponse> CallAsync(QueueRpcRequest request)
    {
        QueueRpcResponse response = (world.Any() is not { HasEntered: true } any ? null
            : await any.AskAsync(node => node.Data.Groups.CallAsync(request, CancellationToken.None), world.Clock, RequestTimeout))
            ?? QueueRpcResponse.Changing;
        IEnumerable<DeliveryReceipt> receipts = request.Receipts.Concat(response.Deliveries.Select(static one => one.Receipt));
        world.Trace?.Note(Group, $"{request.Verb} {string.Join(' ', receipts)}: {response.Status}");
        return response;
    }
}
