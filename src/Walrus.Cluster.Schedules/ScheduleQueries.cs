using System.Buffers;
using System.Text.Json;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Protocol;

namespace Walrus.Cluster.Schedules;

/// <summary>Collects a schedule topic's state from its partitions' leaders (docs/internals/formats/schedules.md).</summary>
internal sealed class ScheduleQueries(IClusterView view, ScheduleHost host, INodeRpcClient calls, TimeProvider time) : IPeerRequestHandler
{
    private static readonly MessageKind Kind = new(16);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(10);

    public static ScheduleDocument Sum(IReadOnlyCollection<ScheduleDocument> parts) => new(
        "",
        parts.Sum(static part => part.Pending),
        parts.Min(static part => part.NextDue),
        parts.Max(static part => part.OverdueMs),
        parts.All(static part => part.IsComplete),
        parts.Select(static part => part.Problem).OfType<string>().FirstOrDefault());

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Figures, Kind, this);

    /// <summary>Returns null for any other topic.</summary>
    public async ValueTask<ScheduleDocument?> DescribeAsync(TopicMetadata topic)
    {
        if (ScheduleSettings.Of(topic.Configuration) is not { } settings)
        {
            return null;
        }

        ScheduleDocument all = await QueryLeadersAsync(topic, flushes: false);
        string? problem = settings.FindObstacle(view.State, topic) ?? all.Problem;
        return all with { Target = settings.Target.Value, DelayMaxMs = settings.DelayMaxMs, Problem = problem };
    }

    /// <summary>Delivers all pending records of a schedule topic now. Returns why that may have failed, or null.</summary>
    public async Task<string?> FlushAsync(TopicMetadata topic)
    {
        // No leader starts before all are ready, because a repeated flush would also deliver what consumers have scheduled since.
        ScheduleDocument ready = (await DescribeAsync(topic))!;
        return ready.Problem ?? (await QueryLeadersAsync(topic, flushes: true)).Problem;
    }

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken) =>
        Query.Decode(request.Payload.Span) is { } query
            ? PeerReply.Answer(JsonSerializer.SerializeToUtf8Bytes(await ExecuteAsync(query), ProtocolJson.Default.ScheduleDocument))
            : PeerReply.Reject(new PeerErrorCode(PeerErrorCode.ServicesFrom), "The schedule request is malformed.");

    private static ScheduleDocument Unknown(string? problem) => new("", 0, null, 0, IsComplete: false, problem);

    private async Task<ScheduleDocument> QueryLeadersAsync(TopicMetadata topic, bool flushes) => Sum(await Task.WhenAll(
        topic.Partitions.CountBy(static one => one.Last.Leader.Node).Select(led => SendAsync(led.Key, new(topic.Id, led.Value, flushes)))));

    private async Task<ScheduleDocument> SendAsync(NodeId node, Query query)
    {
        if (node == view.Own.Node)
        {
            return await ExecuteAsync(query);
        }

        using NodeResponse response = await calls.AskAsync(
            node, ClusterChannels.Figures, Kind, query.Encode(), query.Flushes ? FlushTimeout + Timeout : Timeout, CancellationToken.None);
        return response.Status == NodeResponseStatus.Answered
            ? JsonSerializer.Deserialize(response.Payload.Span, ProtocolJson.Default.ScheduleDocument)!
            : Unknown($"node {node} leads some partitions, but does not respond");
    }

    private async Task<ScheduleDocument> ExecuteAsync(Query query)
    {
        PartitionScheduler[] schedulers = [.. host.ByTopic()[query.Topic]];
        if (schedulers.Length != query.Partitions)
        {
            return Unknown($"the partitions that node {view.Own.Node} leads are changing");
        }

        if (!query.Flushes)
        {
            return Sum([.. schedulers.Select(host.Describe)]);
        }

        Task flushed = Task.WhenAll(schedulers.Select(static scheduler => scheduler.FlushAsync()));
        await flushed.WaitAsync(FlushTimeout, time, CancellationToken.None).Quietly();
        return Unknown(flushed.IsCompleted ? null : $"node {view.Own.Node} has not delivered all records yet");
    }

    /// <summary><paramref name="Partitions"/> is the number of partitions that the sender expects the node to lead.</summary>
    private sealed record Query(TopicId Topic, int Partitions, bool Flushes)
    {
        public static Query? Decode(ReadOnlySpan<byte> bytes)
        {
            MetadataReader reader = new(bytes);
            Query query = new(new TopicId(reader.Number()), reader.Number(PartitionNumber.PartitionsMax), reader.Flag());
            return reader.IsAtEnd && query.Partitions > 0 ? query : null;
        }

        public byte[] Encode()
        {
            ArrayBufferWriter<byte> bytes = new();
            _ = new MetadataWriter(bytes).Number(Topic.Value).Number(Partitions).Flag(Flushes);
            return bytes.WrittenSpan.ToArray();
        }
    }
}
