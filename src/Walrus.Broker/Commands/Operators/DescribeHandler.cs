using System.Text.Json;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands.Operators;

/// <summary><c>DESCRIBE topic</c>: its settings and its chain of segments.</summary>
internal sealed class DescribeHandler(TopicLookup topics, IClusterView view, CommittedEnds ends) : ICommandHandler
{
    public RequestKind Kind => RequestKind.Describe;

    public ValueTask<Reply> HandleAsync(in Request request) => DescribeAsync(request.Topic);

    private async ValueTask<Reply> DescribeAsync(TopicName name)
    {
        TopicSearch search = await topics.FindAsync(name);
        if (search.Topic is not { } found)
        {
            return search.NotFound;
        }

        (TopicMetadata topic, Offset?[] endOffsets) = await topics.FindEndsAsync(found, ends);
        DescriptionDocument document = new()
        {
            Name = topic.Name.Value,
            Id = topic.Id.Value,
            Settings = SettingsText.Of(view.State.SettingsOf(topic)),
            OwnSettings = SettingsText.Described(topic.Configuration, view.State.Configuration.TopicDefaults),
            Partitions = [.. topic.Partitions.Select((partition, number) =>
                new DescribedPartitionDocument(number, [.. partition.Segments.Select(segment => Describe(segment, endOffsets[number]))]))],
        };
        return Reply.Json(JsonSerializer.SerializeToUtf8Bytes(document, ProtocolJson.Default.DescriptionDocument));
    }

    private static DescribedSegmentDocument Describe(SegmentMetadata segment, Offset? end) => new()
    {
        Segment = segment.Number.Value,
        Status = segment.Status switch
        {
            SegmentStatus.Open => "open",
            SegmentStatus.Sealing => "sealing",
            _ => "sealed",
        },
        Base = segment.Base.Value,
        Count = segment.IsSealed ? segment.SealedEntries : end - segment.Base,
        Leader = segment.Leader.Node.Value,
        Replicas = [.. segment.Replicas.Nodes.Select(node => node.Value)],
        Epoch = segment.Epoch.Value,
    };
}
