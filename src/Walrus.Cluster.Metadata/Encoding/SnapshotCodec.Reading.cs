using System.Collections.Immutable;
using Walrus.Security;

namespace Walrus.Cluster.Metadata;

/// <content>Decoding.</content>
public static partial class SnapshotCodec
{
    private static bool ReadMagic(ref MetadataReader from) =>
        (from.Byte() | (from.Byte() << 8) | (from.Byte() << 16) | (from.Byte() << 24)) == Magic;

    private static ClusterMetadata? Read(ref MetadataReader from)
    {
        if (!ReadMagic(ref from) || from.Byte() is var version && version is not (First or Second))
        {
            return null;
        }

        ClusterMetadata state = ClusterMetadata.Empty with
        {
            Level = version == First ? FormatLevel.First : from.ReadLevel(),
            Seed = version == First ? default : from.Guid(),
            Version = new MetadataVersion(from.Number()),
            Cluster = new ClusterId(from.Guid()),
            ConfigurationVersion = new ConfigurationVersion(from.Number()),
            Configuration = new ClusterConfiguration(from.ReadSettings()),
            NextTopic = new TopicId(from.Number()),
            NextNode = new NodeId(from.Number()),
        };
        if (version != First)
        {
            state = state with { NextSerial = new SegmentSerial(from.Number()), NextProducer = new ProducerId(from.Number()) };
        }

        if (state.Level >= FormatLevel.Two)
        {
            state = state with { Secret = from.ReadSecret(), FirstEpochs = ReadFirstEpochs(ref from), Schemas = from.ReadSchemas() };
            state = state with { TierId = from.Guid(), IsRebuilt = from.Flag() };
        }

        if (state.Level >= FormatLevel.Three)
        {
            state = state with { SecretGeneration = from.Number(), PreviousSecret = from.ReadSecret(), Queues = from.ReadQueues() };
        }

        if (state.Level >= FormatLevel.Four)
        {
            state = state with { Reassignments = from.ReadReassignments() };
        }

        Dictionary<ReplicaSet, ReplicaSet> sets = [];
        ImmutableArray<NodeMetadata> nodes = from.List(NodeId.ClusterNodesMax, (ref from) => ReadNode(state.Level, ref from));
        ImmutableArray<TopicMetadata> topics = from.List(MetadataRules.TopicsMax, (ref from) => ReadTopic(state.Level, ref from, sets));
        from.Require(nodes.AscendBy(static node => node.Id) && topics.AscendBy(static topic => topic.Id));
        ProducerId nextProducer = from.IsAtEnd || version != First ? state.NextProducer : ReadNextProducer(ref from);
        AccessTable access = from.IsAtEnd || version == First ? AccessTable.Empty : from.ReadAccess();
        return from.IsBroken ? null : state with
        {
            Access = access,
            NextProducer = nextProducer,
            Nodes = nodes.ToImmutableSortedDictionary(static node => node.Id, static node => node),
            Topics = topics.ToImmutableSortedDictionary(static topic => topic.Id, static topic => topic),

            // Duplicate topic names are not rejected here, but by the invariant check after decoding.
            TopicIds = state.TopicIds.SetItems(topics.Select(static topic => KeyValuePair.Create(topic.Name, topic.Id))),
            SegmentCount = topics.Sum(topic => topic.Partitions.Sum(partition => (long)partition.Segments.Count)),
        };
    }

    /// <summary>
    /// Reads the next unused producer ID. A snapshot of format level 0 has this field only if producer IDs were ever reserved.
    /// </summary>
    private static ProducerId ReadNextProducer(ref MetadataReader from)
    {
        ProducerId next = new(from.Number());
        return from.Checked(next, next > ClusterMetadata.Empty.NextProducer);
    }

    private static FirstEpochs ReadFirstEpochs(ref MetadataReader from)
    {
        LeaderEpoch floor = new(from.Number(FirstEpochs.EpochMax));
        ImmutableArray<KeyValuePair<string, LeaderEpoch>> deleted = from.List(
            FirstEpochs.NamesMax,
            static (ref from) => KeyValuePair.Create(from.Name(), new LeaderEpoch(from.Number(FirstEpochs.EpochMax))));
        FirstEpochs epochs = new(floor, FirstEpochs.Initial.Deleted.SetItems(deleted));
        bool isCanonical = epochs.Deleted.SequenceEqual(deleted);
        return from.Checked(epochs, isCanonical && floor >= LeaderEpoch.First && deleted.All(item => item.Value >= floor));
    }

    private static NodeMetadata ReadNode(FormatLevel level, ref MetadataReader from)
    {
        NodeId id = new(from.Number());
        StoreId store = new(from.Guid());
        Incarnation incarnation = new(from.Number());
        long standing = from.Number();
        return new NodeMetadata
        {
            Id = id,
            Store = store,
            StoreNumber = standing / StatusPlaces,
            Incarnation = incarnation,
            Status = (NodeStatus)(standing % StatusPlaces),
            Name = from.ReadNodeName(),
            ClientAddress = from.ReadAddress(),
            PeerAddress = from.ReadAddress(),
            Listeners = level >= FormatLevel.Two ? from.ReadListeners() : AdvertisedListeners.None,
            LacksSecret = level >= FormatLevel.Two && from.Flag(),
            Rack = level >= FormatLevel.Three ? from.ReadRack() : null,
        };
    }

    private static TopicMetadata ReadTopic(FormatLevel level, ref MetadataReader from, Dictionary<ReplicaSet, ReplicaSet> sets) => new()
    {
        Id = new TopicId(from.Number()),
        Uuid = level == FormatLevel.First ? TopicUuid.None : from.ReadTopicUuid(),
        Name = from.ReadTopicName(),
        ConfigurationVersion = new ConfigurationVersion(from.Number()),
        Configuration = from.ReadConfiguration(),
        Partitions = from.List(PartitionNumber.PartitionsMax, (ref from) => ReadPartition(level, ref from, sets)),
    };

    /// <summary>Derives each segment's number and base offset from its predecessor. Only the last segment may be unsealed.</summary>
    private static PartitionMetadata ReadPartition(FormatLevel level, ref MetadataReader from, Dictionary<ReplicaSet, ReplicaSet> sets)
    {
        SegmentNumber number = from.ReadSegmentNumber();
        Offset start = new(from.Number());
        long trimmed = level == FormatLevel.First ? 0 : from.Number();
        int count = from.Count(MetadataRules.SegmentsMax);
        from.Require(count > 0 && number.Value + (long)count <= SegmentNumber.ValueMax + 1L);
        List<SegmentMetadata> segments = new(count);
        while (segments.Count < count
            && (level == FormatLevel.First
                ? from.ReadSegment(number, start)
                : from.ReadRecord(number, start, segments.LastOrDefault())) is { } segment)
        {
            // Intern replica sets, because thousands of segments share a few.
            _ = sets.TryAdd(segment.Replicas, segment.Replicas);
            segments.Add(segment with { Replicas = sets[segment.Replicas] });
            from.Require(segment.IsSealed == (segments.Count < count));
            number = number.Next;
            start = segment.Base + segment.SealedLength;
        }

        return new PartitionMetadata([.. segments])
        {
            Trimmed = trimmed,
            Compaction = level >= FormatLevel.Two ? from.ReadCompaction() : CompactionState.None,
            RebuiltAt = new Offset(level >= FormatLevel.Two ? from.Number() : 0),
            Loss = level >= FormatLevel.Six && from.Flag() ? from.ReadLoss() : null,
        };
    }
}
