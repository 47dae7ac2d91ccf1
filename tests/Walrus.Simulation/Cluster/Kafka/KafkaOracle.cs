using System.Text.Json.Nodes;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Testing;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Checks each Kafka response against those that any client had received before the request was sent. <see cref="EntryOracle"/> checks
/// the records for loss, duplicates and order.
/// </summary>
internal sealed class KafkaOracle(ClusterWorld world)
{
    /// <summary>How soon after a node is isolated all its clients must be served again.</summary>
    public static readonly TimeSpan FailoverMax = TimeSpan.FromSeconds(10);

    /// <summary>A response this soon after a network partition may have been confirmed before it.</summary>
    private static readonly TimeSpan InFlightMax = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Commit> _commits = [];
    private readonly List<(string Topic, long Offset, long SeenAt)> _highWatermarks = [];
    private readonly List<(string Topic, long Offset, long SeenAt)> _producedEnds = [];
    private readonly Dictionary<(string Client, string Topic), long> _seen = [];
    private readonly Dictionary<(string Client, string Topic), long> _fetched = [];
    private readonly Dictionary<string, long> _servedAt = [];
    private readonly List<string> _tracked = [];

    /// <summary>Subjects a client to <see cref="FailoverMax"/>.</summary>
    public void Track(string client) => _tracked.Add(client);

    /// <summary>A Fetch proves only that its node was current one lease ago.</summary>
    public void Served(string client, ApiKey api) =>
        _servedAt[client] = world.Loop.Now - (api == ApiKey.Fetch ? MetadataLease.Duration.Ticks : 0);

    /// <summary>
    /// Whether the response must have the latest high watermark. A Fetch need not, if it repeats one on a node that does not lead.
    /// </summary>
    public bool MustBeCurrent(KafkaRequest request, SimKafkaConnection connection)
    {
        if (request.Api != ApiKey.Fetch || connection.Fetched != request.Position.Topic)
        {
            return true;
        }

        PartitionId id = PartitionOf(request.Position.Topic);
        SegmentMetadata newest = world.Oracle.Metadata.Newest.FindPartition(id)!.Last;
        return newest.Leader == connection.Node.Life && connection.Node.View.State.FindPartition(id)?.Last.Number == newest.Number;
    }

    public async Task DemandFailoverAsync(TimeSpan cutAfter)
    {
        long since = world.Loop.Now + (cutAfter + InFlightMax).Ticks;
        await Task.Delay(cutAfter + FailoverMax, world.Clock);
        string? stalled = _tracked.Find(client => _servedAt.GetValueOrDefault(client) < since);
        Demand(stalled is null, "ClientsReachMajority", $"{stalled} was not served within {FailoverMax.TotalSeconds} s of the isolation.");
    }

    /// <summary>Whether the group has committed everything that was acknowledged.</summary>
    public bool IsConsumed(string topic) =>
        Acknowledged(KafkaPlan.ConsumerGroup, topic, long.MaxValue).Select(commit => commit.Offset).DefaultIfEmpty().Max()
        >= Highest(_producedEnds, topic, long.MaxValue);

    public void Sending(KafkaRequest request)
    {
        if (request.Api == ApiKey.Produce)
        {
            Array.ForEach(ValuesOf(request), world.Oracle.Entries.Sending);
        }
        else if (request.Api == ApiKey.OffsetCommit)
        {
            JsonNode commit = request.Fields.Partition();
            _commits[commit.Text("metadata")] =
                new Commit(request.Fields.Text("group"), request.Fields.Topic(), commit.Number("offset"), world.Loop.Now);
        }
    }

    public void Received(string client, KafkaRequest request, long sentAt, bool mustBeCurrent, JsonObject response)
    {
        foreach (int code in AllowedKafkaErrors.ErrorsIn(response))
        {
            CheckError(request, (KafkaError)code);
        }

        switch (response.Error() == KafkaError.None ? request.Api : (ApiKey?)null)
        {
            case ApiKey.Produce:
                Produced(response.Topic(), response.Partition().Number("base"), ValuesOf(request));
                break;
            case ApiKey.Fetch:
                // A session omits a partition whose high watermark has not changed.
                (string topic, long offset) = request.Position;
                long reported = response.Items("topics").Any() ? response.Partition().Number("highWatermark") : _fetched[(client, topic)];
                CheckHighWatermark(client, topic, _fetched[(client, topic)] = reported, sentAt - (mustBeCurrent ? 0 : FailoverMax.Ticks));
                CheckRecords(response, offset);
                break;
            case ApiKey.ListOffsets:
                CheckHighWatermark(client, response.Topic(), response.Partition().Number("offset"), sentAt);
                break;
            case ApiKey.OffsetCommit:
                _commits[request.Fields.Partition().Text("metadata")].AcknowledgedAt = world.Loop.Now;
                break;
            case ApiKey.OffsetFetch:
                CheckCommittedOffset(request.Fields.Text("group"), response.Topic(), response.Partition(), sentAt);
                break;
        }
    }

    /// <summary>Returns the offset to fetch after a response. A consumer that retention has overtaken resets to the log start.</summary>
    public long NextOffset(string topic, long offset, JsonObject? response) => response.Error() == KafkaError.OffsetOutOfRange
        ? StartOf(topic)
        : (response?.Records().LastOrDefault()?.Number("offset") + 1) ?? offset;

    private long StartOf(string topic) => world.Oracle.Metadata.Newest.FindPartition(PartitionOf(topic))!.Start.Value;

    private void CheckError(KafkaRequest request, KafkaError error)
    {
        (ApiKey api, (string topic, long offset)) = (request.Api, request.Position);
        string seen = $"{api} returned {error}.";
        Demand(AllowedKafkaErrors.ByApi[$"{api}"].Contains((int)error), "AllowedErrors", seen);
        Demand(api != ApiKey.OffsetFetch || error == KafkaError.CoordinatorLoading, "OffsetFetchIsRetried", seen);
        Demand(error != KafkaError.OffsetOutOfRange || offset < StartOf(topic), "ConsumedOffsetStaysValid", seen);
    }

    private static string[] ValuesOf(KafkaRequest produce) =>
        [.. produce.Fields.Partition()["records"]!.Items("records").Select(record => record.Text("v"))];

    private static void Demand(bool holds, string rule, string otherwise)
    {
        if (!holds)
        {
            throw new ClusterViolationException(rule, otherwise);
        }
    }

    private void Produced(string topic, long first, string[] values)
    {
        foreach ((int index, string value) in values.Index())
        {
            world.Oracle.Entries.Acknowledge(PartitionOf(topic), new Offset(first + index), value);
        }

        _producedEnds.Add((topic, first + values.Length, world.Loop.Now));
    }

    private void CheckRecords(JsonObject response, long next)
    {
        // The first batch may start before the requested offset.
        int earlier = response.Records().FirstOrDefault()?.Parent!.AsArray().SkipLast(1).Count(one => one!.Number("offset") < next) ?? 0;
        foreach (JsonNode record in response.Records().Skip(earlier))
        {
            long offset = record.Number("offset");
            Demand(offset == next, "FetchIsContiguous", $"{response.Topic()} returned offset {offset} in place of {next}.");
            world.Oracle.Entries.See(PartitionOf(response.Topic()), new Offset(next++), record.Text("v"), "a Kafka consumer");
        }
    }

    /// <summary>The offset must cover all that this client has seen, and all that any client had seen at <paramref name="asOf"/>.</summary>
    private void CheckHighWatermark(string client, string topic, long offset, long asOf)
    {
        long known = Math.Max(Highest(_highWatermarks, topic, asOf), _seen.GetValueOrDefault((client, topic)));
        long produced = Highest(_producedEnds, topic, asOf);
        _seen[(client, topic)] = offset;
        Demand(offset >= known, "HighWatermarkNeverGoesBack", $"{topic} reported {offset} after {known}.");
        Demand(offset >= produced, "AcknowledgedIsReadable", $"{topic} ends at {offset}, but {produced} records were acknowledged.");
        _highWatermarks.Add((topic, offset, world.Loop.Now));
    }

    /// <summary>A commit is superseded by one sent after its acknowledgement. A failed commit may take effect at any time.</summary>
    private void CheckCommittedOffset(string group, string topic, JsonNode fetched, long sentAt)
    {
        long offset = fetched.Number("offset");
        Commit? source = _commits.GetValueOrDefault(fetched.Text("metadata"));
        Demand(offset == (source?.Offset ?? -1), "Provenance", $"OffsetFetch of {topic} returned {offset}, which was not committed.");
        Commit? newer = Acknowledged(group, topic, sentAt)
            .LastOrDefault(commit => source is null || commit.SentAt >= source.AcknowledgedAt);
        Demand(newer is null, "OffsetFetchSeesCommits", $"{topic} returned {offset} after a later commit of {newer?.Offset}.");
    }

    private IEnumerable<Commit> Acknowledged(string group, string topic, long before) =>
        _commits.Values.Where(commit => commit.Group == group && commit.Topic == topic && commit.AcknowledgedAt < before);

    private static long Highest(List<(string Topic, long Offset, long SeenAt)> offsets, string topic, long before) =>
        offsets.Where(seen => seen.Topic == topic && seen.SeenAt < before).Select(seen => seen.Offset).DefaultIfEmpty().Max();

    private PartitionId PartitionOf(string topic) => world.Oracle.Metadata.Newest.FindTopic(new TopicName(topic))!.PartitionId(0);

    private sealed record Commit(string Group, string Topic, long Offset, long SentAt)
    {
        public long AcknowledgedAt { get; set; } = long.MaxValue;
    }
}
