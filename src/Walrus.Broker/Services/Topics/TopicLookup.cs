using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>
/// Finds topics in the metadata. Another node may have just created a topic, so this node catches up with the metadata leader before it
/// reports a topic as unknown. <paramref name="catchUp"/> is the Raft read barrier.
/// </summary>
internal sealed class TopicLookup(IClusterView view, Func<CancellationToken, ValueTask<bool>> catchUp, TimeProvider time) : ITopicResolver
{
    private volatile UuidIndex _uuids = new(ClusterMetadata.Empty);
    private volatile FoundTopics _found = new(ClusterMetadata.Empty.Topics);

    /// <summary>Finds a topic in the local metadata.</summary>
    public TopicMetadata? Find(TopicName name)
    {
        ClusterMetadata state = view.State;
        FoundTopics found = _found;
        if (!ReferenceEquals(found.Of, state.Topics))
        {
            _found = found = new FoundTopics(state.Topics);
        }

        return found.ByName.TryGetValue(name, out TopicMetadata? known) ? known
            : state.FindTopic(name) is { } topic ? found.ByName.GetOrAdd(name, topic)
            : null;
    }

    /// <summary>
    /// Finds a topic by Kafka topic ID in the local metadata. Uses an index, because one Fetch can name thousands of topics.
    /// </summary>
    public TopicMetadata? Find(Guid uuid)
    {
        ClusterMetadata state = view.State;
        UuidIndex index = _uuids;
        if (!index.Covers(state))
        {
            _uuids = index = new UuidIndex(state);
        }

        return index.Ids.TryGetValue(uuid, out TopicId id) ? state.FindTopic(id) : null;
    }

    /// <summary>Finds a topic. If it is unknown locally, first brings this node's metadata up to date with the metadata leader.</summary>
    public ValueTask<TopicSearch> FindAsync(TopicName name) =>
        Find(name) is { } known ? new ValueTask<TopicSearch>(new TopicSearch(name, known, IsCertain: true)) : CatchUpAndFindAsync(name);

    /// <summary>Finds a topic and checks its ID, unless <paramref name="id"/> is None. A recreated topic has a different ID.</summary>
    public async ValueTask<TopicSearch> FindAsync(TopicName name, TopicId id)
    {
        TopicSearch search = await FindAsync(name);
        if (id == TopicId.None || search.Topic is null || search.Topic.Id == id)
        {
            return search;
        }

        search = await CatchUpAndFindAsync(name); // The local metadata may predate the topic's recreation.
        return search.Topic?.Id == id ? search : search with { Topic = null };
    }

    /// <summary>
    /// Finds the topic for a request that names a partition and optionally a segment. If either is unknown locally, first brings this
    /// node's metadata up to date. If that fails, the result has no topic and is marked as uncertain.
    /// </summary>
    public async ValueTask<TopicSearch> FindAsync(TopicName name, TopicId id, int partition, SegmentNumber segment = default)
    {
        TopicSearch search = await FindAsync(name, id);
        if (search.Topic is not { } topic
            || (partition < topic.Partitions.Length && segment.Value <= topic.Partitions[partition].Last.Number.Value))
        {
            return search;
        }

        return await TryCatchUpAsync() ? await FindAsync(name, id) : new TopicSearch(name, null, IsCertain: false);
    }

    /// <summary>
    /// Brings this node's metadata up to date, then finds the topic. Even a locally known topic may just have been deleted through another
    /// node.
    /// </summary>
    public async ValueTask<TopicSearch> CatchUpAndFindAsync(TopicName name)
    {
        bool isCertain = await TryCatchUpAsync();
        return new TopicSearch(name, Find(name), isCertain);
    }

    /// <summary>Applies every metadata change acknowledged before this call. False when the metadata leader is unreachable.</summary>
    public async ValueTask<bool> TryCatchUpAsync()
    {
        using CancellationTokenSource timeout = new(MetadataLease.TopicLookupMax, time);
        try
        {
            return view.HasMajority && await catchUp(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Catches up with the metadata leader. Returns an error if this node's metadata may still be stale.</summary>
    public async ValueTask<BrokerError?> CatchUpAsync() =>
        await TryCatchUpAsync() ? null : BrokerError.Unavailable("this node cannot reach the metadata leader; retry or use another node");

    public Result<TopicMetadata>? TryResolve(TopicName name) => Find(name) is { } topic ? topic : default(Result<TopicMetadata>?);

    public async ValueTask<Result<TopicMetadata>> ResolveAsync(
        TopicName name, TopicId id, int partition = 0, SegmentNumber segment = default)
    {
        TopicSearch search = await FindAsync(name, id, partition, segment);
        return search.Topic is not { } topic ? search.Error
            : partition >= topic.Partitions.Length ? BrokerError.UnknownPartition(name, partition)
            : topic;
    }

    /// <summary>
    /// Queries each partition's end offsets (null if unavailable). Also returns refreshed topic metadata, because segments can roll over
    /// during the query.
    /// </summary>
    public async Task<(TopicMetadata Topic, PartitionEnd?[] Ends)> FindEndsAsync(TopicMetadata topic, CommittedEnds ends)
    {
        (SegmentNumber, ReplicaEnds Ends)?[] found = await Task.WhenAll(topic.Partitions.Select((_, number) =>
            ends.FindEndsAsync(topic.PartitionId(number), needsStable: true, CancellationToken.None).AsTask()));
        ClusterMetadata state = view.State;
        TopicMetadata after = state.FindTopic(topic.Id) ?? topic;
        return (
            after, [.. after.Partitions.Zip(found, (metadata, end) => end is not (_, var known) ? default(PartitionEnd?) : new PartitionEnd(
            Offset.Max(known.Committed, metadata.Last.Base), // Sealed segments are fully committed.
            state.HasTransactions() || known.Stable < known.Committed ? Offset.Max(known.Stable!.Value, metadata.Start) : null))]);
    }

    /// <summary>
    /// Caches topic lookups by name for one metadata version. Without it, every append would search two sorted trees (name to ID, and ID to
    /// topic), which causes CPU cache misses.
    /// </summary>
    private sealed record FoundTopics(ImmutableSortedDictionary<TopicId, TopicMetadata> Of)
    {
        public ConcurrentDictionary<TopicName, TopicMetadata> ByName { get; } = new();
    }

    /// <summary>Maps Kafka topic UUIDs to internal topic IDs. It is rebuilt when a topic is created.</summary>
    private sealed class UuidIndex(ClusterMetadata state)
    {
        private readonly TopicId _nextTopic = state.NextTopic;

        public Dictionary<Guid, TopicId> Ids { get; } = state.Topics.Values
            .DistinctBy(static topic => topic.Uuid.Value)
            .ToDictionary(static topic => topic.Uuid.Value, static topic => topic.Id);

        public bool Covers(ClusterMetadata current) => _nextTopic == current.NextTopic;
    }
}
