using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Testing;

namespace Walrus.Simulation.Cluster;

/// <summary>A native or a share consumer. It accepts, releases, rejects and renews records, some too late, and abandons some.</summary>
internal sealed class QueueConsumer(ClusterWorld world, QueueOracle oracle, IReadOnlyList<TopicMetadata> topics, string name)
{
    public static readonly CursorName Group = new("workers");

    private const int SlowPerMille = 30;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);

    /// <summary>In the order of Kafka's acknowledge types, from 1.</summary>
    private static readonly QueueVerb[] Verbs = [QueueVerb.Acknowledge, QueueVerb.Release, QueueVerb.Reject, QueueVerb.Extend];

    private readonly DelayingConnection _coordinator = new(world, name, delayedPerMille: 0);
    private readonly List<(QueueRecord Record, QueueOracle.Moment Asked)> _acquired = [];
    private SimKafkaConnection? _connection;

    /// <summary>Half of the sessions acknowledge on a second connection.</summary>
    private SimKafkaConnection? _forAcknowledgements;
    private int _sessionEpoch;
    private long _memberEpoch;

    public async Task ReceiveAsync()
    {
        TopicId topic = world.Loop.Random.Pick(topics).Id;
        QueueRpcRequest request = new(QueueVerb.Receive, new(topic, Group))
        {
            EntriesMax = world.Loop.Random.Between(1, 8),
            Visibility = TimeSpan.FromMilliseconds(QueueOracle.LockMs),
            IsWhole = true,
        };

        // Half of the requests are those of the typed client.
        bool isTyped = request.EntriesMax % 2 == 0;
        QueueOracle.Moment asked = oracle.Now;
        using QueueRpcResponse received = await CallAsync(request with { IsolatesSuspects = isTyped });
        foreach (QueueDelivery delivery in received.Deliveries)
        {
            oracle.Deliver(RecordOf(delivery.Receipt), delivery.Count, asked);
        }

        foreach (QueueDelivery suspect in received.Deliveries.Where(static delivery => delivery.IsSuspect))
        {
            _ = await CallAsync(request with { Verb = QueueVerb.Extend, Receipts = [suspect.Receipt], RunsAlone = true });
        }

        await ProcessAsync();
        foreach (IGrouping<QueueVerb, DeliveryReceipt> same in received.Deliveries.GroupBy(_ => Choose(), static one => one.Receipt))
        {
            DeliveryReceipt[] receipts = [.. same];
            TimeSpan? delay = isTyped && same.Key == QueueVerb.Release ? request.Visibility : null;

            // A delay of one lock duration withholds a record for as long as a renewal does.
            Array.ForEach(receipts, receipt => oracle.Sending(RecordOf(receipt), delay is null ? same.Key : QueueVerb.Extend));
            QueueRpcResponse response = await CallAsync(request with { Verb = same.Key, Receipts = [.. receipts], Delay = delay });
            foreach (DeliveryReceipt done in receipts.Where((_, at) => response.Status == CursorStatus.Done && !response.Late.Contains(at)))
            {
                oracle.Confirmed(RecordOf(done), same.Key);
            }
        }

        QueueRecord RecordOf(DeliveryReceipt receipt) => new(new PartitionId(topic, receipt.Partition), receipt.Offset.Value);
    }

    public async Task ShareFetchAsync()
    {
        await (world.Loop.Random.Chance(200) ? HeartbeatAsync() : Task.CompletedTask);
        if (_connection is null || _connection.IsClosed || world.Loop.Random.Chance(50))
        {
            (_connection, _sessionEpoch) = (world.Any() is { HasEntered: true } node ? new(node, null) : null, 0);
            _forAcknowledgements = _connection is not null && world.Loop.Random.Chance(500) ? new(_connection.Node, null) : _connection;

            // A new session releases the records of the member's previous session on that node.
            _acquired.ForEach(one => oracle.Abandon(one.Record, one.Asked));
            _acquired.Clear();
        }

        QueueOracle.Moment asked = oracle.Now;
        JsonObject? fetched = await SendAsync(ApiKey.ShareFetch, new JsonObject
        {
            ["maxWait"] = 200,
            ["maxBytes"] = 4_096,
            ["maxRecords"] = world.Loop.Random.Between(1, 20),
            ["topics"] = new JsonArray([.. topics.Where(_ => _sessionEpoch == 0).Select(static topic =>
                TopicOf(topic, topic.Partitions.Select(static (_, index) => new JsonObject { ["index"] = index })))]),
        });
        (QueueRecord Record, int Count)[] acquired =
        [
            .. from topic in fetched?.Items("topics") ?? []
               from partition in topic.Items("partitions")
               from range in partition.Items("acquired")
               from offset in Enumerable.Sequence(range.Number("first"), range.Number("last"), 1)
               let id = topics.Single(known => IdOf(known) == topic.Text("id")).PartitionId((int)partition.Number("index"))
               select (new QueueRecord(id, offset), (int)range.Number("deliveries")),
        ];
        Array.ForEach(acquired, one => oracle.Deliver(one.Record, one.Count, asked));
        _acquired.AddRange(acquired.Select(one => (one.Record, asked)));
        await ProcessAsync();
        foreach (IGrouping<PartitionId, QueueRecord> records in acquired.GroupBy(static one => one.Record.Partition, one => one.Record))
        {
            await AcknowledgeAsync(records.Key, [.. records.Select(record => (record, Choose()))]);
        }
    }

    private static string IdOf(TopicMetadata topic) => topic.Uuid.Value.ToString("N");

    private static JsonObject TopicOf(TopicMetadata topic, IEnumerable<JsonNode> partitions) =>
        new() { ["id"] = IdOf(topic), ["partitions"] = new JsonArray([.. partitions]) };

    private Task ProcessAsync() => _coordinator.PauseAsync(world.Loop.Random.Chance(SlowPerMille) ? 4 * QueueOracle.LockMs : 150);

    /// <summary>A renewed record is then abandoned.</summary>
    private QueueVerb Choose() => world.Loop.Random.PickWeighted([(Verbs[0], 5), (Verbs[1], 3), (Verbs[2], 1), (Verbs[3], 1)]);

    private async Task HeartbeatAsync()
    {
        JsonObject? response = await _coordinator.SendAsync(new(ApiKey.ShareGroupHeartbeat, 1, new JsonObject
        {
            ["group"] = Group.Value,
            ["member"] = name,
            ["memberEpoch"] = _memberEpoch,
            ["topics"] = new JsonArray([.. topics.Select(static topic => (JsonNode)topic.Name.Value)]),
        }));
        _memberEpoch = response?.Number("memberEpoch") ?? _memberEpoch;
    }

    private async Task AcknowledgeAsync(PartitionId partition, (QueueRecord Record, QueueVerb Verb)[] records)
    {
        Array.ForEach(records, one => oracle.Sending(one.Record, one.Verb));
        JsonArray acks = new([.. records.Select(static one => new JsonObject
        {
            ["first"] = one.Record.Offset, ["last"] = one.Record.Offset, ["types"] = new JsonArray(Array.IndexOf(Verbs, one.Verb) + 1),
        })]);
        JsonObject topic = TopicOf(
            topics.Single(one => one.Id == partition.Topic), [new JsonObject { ["index"] = partition.Number.Value, ["acks"] = acks }]);
        JsonObject? response = await SendAsync(ApiKey.ShareAcknowledge, new() { ["isRenewal"] = true, ["topics"] = new JsonArray(topic) });
        if (response.Error() == KafkaError.None)
        {
            Array.ForEach(records, one => oracle.Confirmed(one.Record, one.Verb));
        }
    }

    private async Task<JsonObject?> SendAsync(ApiKey api, JsonObject fields)
    {
        (fields["group"], fields["member"], fields["sessionEpoch"]) = (Group.Value, name, _sessionEpoch++);
        SimKafkaConnection? connection = _connection is not null && api == ApiKey.ShareAcknowledge ? _forAcknowledgements : _connection;
        JsonObject? response = connection is null ? null : (await connection.Node.AskAsync(
            async _ => ImmutableArray.Create(await connection.HandleAsync(new(api, 2, fields))), world.Clock, RequestTimeout))?[0];
        world.Trace?.Note(name, $"{api} {fields.ToJsonString()}: {response?.ToJsonString()}");
        AllowedKafkaErrors.Check($"{api}", response ?? []);
        QueueOracle.Demand(
            response?.Number("error") != (long)KafkaError.ShareSessionNotFound || connection!.IsClosed || _connection!.IsClosed,
            QueueOracle.SessionOutlivesRequests,
            $"{name} lost its share session at {api}.");
        _connection = response?.Number("error") == 0 ? _connection : null;
        return response;
    }

    private async Task<QueueRpcResponse> CallAsync(QueueRpcRequest request)
    {
        QueueRpcResponse response = (world.Any() is not { HasEntered: true } any ? null
            : await any.AskAsync(node => node.Data.Groups.CallAsync(request, CancellationToken.None), world.Clock, RequestTimeout))
            ?? QueueRpcResponse.Changing;
        world.Trace?.Note(
            name, $"{request.Verb} {string.Join(' ', request.Receipts.Concat(response.Deliveries.Select(static one => one.Receipt)))}: "
                + $"{response.Status} {response.Reason}");
        return response;
    }
}
