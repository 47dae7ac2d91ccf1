using System.Diagnostics;
using System.Text;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>The commands that administer and describe topics.</summary>
internal sealed class TopicCommands(
    TopicService topics, SegmentContents sizes, ScheduleQueries schedules, IClusterView view, Authorizer authorizer) : ICommandHandler
{
    public IEnumerable<RequestKind> Kinds =>
    [
        RequestKind.Register, RequestKind.Configure, RequestKind.Delete, RequestKind.Trim,
        RequestKind.Topics, RequestKind.State, RequestKind.Describe,
    ];

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => request.Kind switch
    {
        RequestKind.Register => Reply.OfAsync(topics.EnsureAsync(request.Topic, request.Partitions)),
        RequestKind.Configure when authorizer.AuthorizeTarget(session, request.Settings!, request.Topic) is { } denied =>
            new(Reply.Of(denied)),
        RequestKind.Configure => Reply.OfAsync(topics.ConfigureAsync(request.Topic, request.Settings!)),
        RequestKind.Delete => Reply.OfAsync(topics.DeleteAsync(request.Topic)),
        RequestKind.Trim => TrimAsync(request),
        RequestKind.Topics => ListAsync(session),
        RequestKind.State => Reply.OfAsync(topics.DescribeAsync(request.Topic), found => EncodeState(found.Topic, found.Ends)),
        RequestKind.Describe => DescribeAsync(request.Topic),
        _ => throw new UnreachableException(),
    };

    private ValueTask<Reply> ListAsync(ClientSession session) => Reply.OfAsync(topics.ListAsync(), all =>
    {
        IEnumerable<TopicDocument> visible = all
            .Where(topic => authorizer.Shows(session, topic.Name))
            .Select(static topic => new TopicDocument(topic.Name.Value, topic.Partitions.Length));
        return Reply.Json(new TopicsDocument([.. visible]), ProtocolJson.Default.TopicsDocument);
    });

    private ValueTask<Reply> TrimAsync(Request request) => Reply.OfAsync(
        topics.TrimAsync(request.Topic, request.Partition, request.Segment, request.Index),
        trim => trim.HasFreed ? Reply.Ok : NothingFreed(request.Topic, trim.Before, request.Partition));

    /// <summary>Explains a trim that had no effect. On a full disk, a plain OK would suggest that space was freed.</summary>
    private static Reply NothingFreed(TopicName name, PartitionMetadata partition, int number)
    {
        string later = partition.Last.Base > partition.Start
            ? $"TRIM {name} {partition.Last.Number} {number} frees all sealed segments; "
            : "";
        return Reply.Entry(Encoding.UTF8.GetBytes(
            $"nothing was freed: nothing lies before that segment. {later}CONFIGURE {name} {{\"retention_bytes\":1073741824}} frees what "
                + $"is beyond so many bytes, also of the open segment, and DELETE {name} all of it"));
    }

    private Reply EncodeState(TopicMetadata topic, PartitionEnd?[] endOffsets)
    {
        PartitionDocument[] partitions = [.. topic.Partitions.Select((metadata, number) => Describe(number, metadata, endOffsets[number]))];
        PartitionDocument first = partitions[0];
        StateDocument document = new()
        {
            CurrentSegment = first.CurrentSegment,
            LeaderNode = first.LeaderNode,
            LastSealedEntryOffset = first.LastSealedEntryOffset,
            SealedSegments = first.SealedSegments,
            SegmentLeaders = new SortedDictionary<int, long>(
                topic.Partitions[0].Segments.ToDictionary(segment => segment.Number.Value, segment => segment.Leader.Node.Value)),
            Partitions = partitions,
            Id = topic.Id.Value,
            Partitioner = SettingsMapper.Of(view.State.SettingsOf(topic)).Partitioner,
            ScheduleTarget = topic.Configuration.Extra.ScheduleTarget?.Value,
        };
        return Reply.Json(document, ProtocolJson.Default.StateDocument);
    }

    private static PartitionDocument Describe(int number, PartitionMetadata metadata, PartitionEnd? end)
    {
        SegmentMetadata open = metadata.Last;
        return new PartitionDocument
        {
            Partition = number,
            CurrentSegment = open.Number.Value,
            LeaderNode = open.Leader.Node.Value,
            LastSealedEntryOffset = open.Base.Value,
            StartOffset = metadata.Start.Value,
            EndOffset = end?.HighWatermark.Value,
            StableOffset = end?.Stable?.Value,
            CompactedEnd = metadata.CompactedEnd?.Value,
            SealedSegments = new SortedDictionary<int, long>(
                metadata.Segments.Where(segment => segment.SealedEnd > metadata.Start || segment.SealedLength == 0 && segment.IsSealed)
                    .ToDictionary(segment => segment.Number.Value, segment => segment.SealedLength)),
        };
    }

    private async ValueTask<Reply> DescribeAsync(TopicName name)
    {
        Result<(TopicMetadata Topic, PartitionEnd?[] Ends)> found = await topics.DescribeAsync(name);
        if (found.Error is { } error)
        {
            return Reply.Of(error);
        }

        (TopicMetadata topic, PartitionEnd?[] endOffsets) = found.Value;
        long?[] bytes = await Task.WhenAll(topic.Partitions.Select((metadata, number) =>
            sizes.MeasureAsync(topic.PartitionId(number), metadata, endOffsets[number]?.HighWatermark)));
        DescriptionDocument document = new()
        {
            Name = topic.Name.Value,
            Id = topic.Id.Value,
            Settings = SettingsMapper.Of(view.State.SettingsOf(topic)),
            OwnSettings = SettingsMapper.Described(topic.Configuration, view.State.Configuration.TopicDefaults) with
            {
                // A producer must partition scheduled records as it would the target's.
                Partitioner = (view.State.FindTopic(topic.Configuration.Extra.ScheduleTarget ?? name) ?? topic).Configuration.Extra
                    .Find(ExtraTopicSettings.PartitionerName),
            },
            InheritedRetention = SettingsMapper.InheritedRetentionOf(topic.Configuration),
            Configs = SettingsMapper.ConfigsOf(topic.Configuration),
            MirrorOf = topic.IsMirror ? topic.Configuration.Extra.Mirror!.Source : null,
            Schedule = await schedules.DescribeAsync(topic),
            DeadLetterGroups = view.State.Queues.WithDeadLettersIn(topic.Name).Count(),
            Partitions = [.. topic.Partitions.Select((partition, number) =>
                new DescribedPartitionDocument(
                    number, [.. partition.Segments.Select(segment => Describe(segment, endOffsets[number]?.HighWatermark) with
                    {
                        Object = segment.Object?.KeyOf(topic.Uuid, new PartitionNumber(number), segment.Number).ToString(),
                    })])
                {
                    Start = partition.Start.Value,
                    End = endOffsets[number]?.HighWatermark.Value,
                    Bytes = bytes[number],
                    Compaction = CompactionMapper.Of(partition, view.State.Compacts(topic)),
                })],
        };
        return Reply.Json(document, ProtocolJson.Default.DescriptionDocument);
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
        LeaderChange = LeaderChangeText.NameOf(segment.Origin.Change),
    };
}
