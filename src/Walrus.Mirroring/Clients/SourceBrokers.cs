using Walrus.Kafka;
using Walrus.Mirroring.Configuration;
using Walrus.Protocol;

namespace Walrus.Mirroring.Clients;

/// <summary>A group with the broker that coordinates it.</summary>
internal sealed record CoordinatedGroup(GroupListing Listing, SourceConnection Coordinator)
{
    public bool IsShare => Is("share");

    /// <summary>True for Kafka Streams' own rebalance protocol.</summary>
    public bool IsStreams => Is("streams");

    public bool HasMembers => Listing.State is not ("Empty" or "Dead");

    private bool Is(string type) => Listing.Protocol == type || Listing.Type.Equals(type, StringComparison.OrdinalIgnoreCase);
}

/// <summary>Reads share groups, commit metadata, group configs and quotas from the source's brokers. Not thread-safe.</summary>
internal sealed class SourceBrokers(SourceLogin login, TimeSpan timeout, TimeProvider time) : IDisposable
{
    private const int ConfigsAtOnce = 50;

    private Dictionary<(string Host, int Port), SourceConnection> _connections = [];
    private SourceConnection? _reached;

    /// <summary>Adds the commit metadata. An offset that has moved meanwhile is taken with it, because the two belong together.</summary>
    public static async Task<SourceGroup> AddMetadataAsync(SourceGroup group, SourceConnection coordinator)
    {
        var found = await coordinator.FetchOffsetsAsync(group.Name);
        var commits = found.Topics
            .SelectMany(static topic => topic.Partitions, static (topic, at) => (new PartitionKey(topic.Topic, at.Partition), at))
            .Where(static commit => commit.at is { Offset: >= 0, Metadata.Length: > 0 }).ToDictionary();
        return group with
        {
            Offsets = group.Offsets.ToDictionary(
                static offset => offset.Key, offset => commits.TryGetValue(offset.Key, out var commit) ? commit.Offset : offset.Value),
            Details = commits.ToDictionary(static commit => commit.Key, static commit => new OffsetDetails(commit.Value.Metadata)),
            Error = ErrorOf(found.Error),
        };
    }

    /// <summary>Lists the groups of all brokers. The error names a broker whose groups are missing.</summary>
    /// <exception cref="IOException">No broker responded.</exception>
    public async Task<(Dictionary<string, CoordinatedGroup> Groups, string? Error)> ListAsync(IEnumerable<(string Host, int Port)> nodes)
    {
        var connections = nodes.Distinct().ToDictionary(
            static address => address,
            address => _connections.Remove(address, out var open) ? open : new(address.Host, address.Port, login, timeout, time));
        Dispose();
        _connections = connections;
        _reached = null;
        var groups = new Dictionary<string, CoordinatedGroup>(StringComparer.Ordinal);
        string? problem = null;
        foreach (var (broker, listing) in connections.Values.Select(static broker => (broker, broker.ListGroupsAsync())).ToArray())
        {
            try
            {
                var (error, listed) = await listing;
                _reached = broker;
                if (error != KafkaError.None)
                {
                    problem = $"a broker cannot list its groups: {error}";
                }

                Array.ForEach(listed, group => groups[group.Name] = new CoordinatedGroup(group, broker));
            }
            catch (IOException failure)
            {
                problem = failure.Message;
            }
        }

        return _reached is null ? throw new IOException(problem) : (groups, problem);
    }

    /// <summary>Returns a share group's progress in the selected topics. Its members count as readers of all of them.</summary>
    public async Task<SourceGroup> DescribeShareGroupAsync(CoordinatedGroup group, Func<string, bool> selects)
    {
        var name = group.Listing.Name;
        var (partitions, failure) = await group.Coordinator.FetchShareOffsetsAsync(name);
        var offsets = new Dictionary<PartitionKey, long>();
        var lags = new Dictionary<PartitionKey, long>();
        var details = new Dictionary<PartitionKey, OffsetDetails>();
        foreach (var partition in partitions)
        {
            var key = partition.Key;
            if (partition.Outcome.Error != KafkaError.None)
            {
                failure = selects(key.Topic) && partition.Outcome.Error != KafkaError.UnknownTopicOrPartition ? partition.Outcome : failure;
            }
            else if (selects(key.Topic) && partition.Start >= 0 && await TryReadStateAsync(name, partition) is { } state)
            {
                (offsets[key], details[key]) = state.ToProgress();
            }
            else
            {
                offsets[key] = partition.Start;
                lags[key] = partition.Lag;
            }
        }

        return new SourceGroup(
            name, offsets, group.HasMembers ? [.. offsets.Keys.Select(static key => key.Topic).Distinct(StringComparer.Ordinal)] : [],
            ErrorOf(failure.Error))
        {
            Kind = ReaderKind.ShareGroup,
            Details = details,
            Lags = lags,
        };
    }

    /// <summary>Returns the configs of the listed groups, and of those that have only configs. Adds each failure to the list.</summary>
    public async Task<Dictionary<string, Dictionary<string, string>>> DescribeConfigsAsync(
        IEnumerable<SourceGroup> groups, List<Difference> unknown)
    {
        var configs = new Dictionary<string, Dictionary<string, string>>(StringComparer.Ordinal);

        // Group configs came with version 1 of this API. An older broker may close the connection if it is asked for them.
        if (_reached is not { } broker || !broker.Supports(ApiKey.ConsumerGroupDescribe, 1))
        {
            return configs;
        }

        var kinds = groups.Where(static group => group.Kind != ReaderKind.Cursor)
            .ToLookup(static one => one.Name, static one => one.Kind, StringComparer.Ordinal);
        string[] unused = [];
        if (broker.Supports(ApiKey.ListConfigResources, 1))
        {
            (_, unused) = await broker.ListConfiguredGroupsAsync();
        }

        foreach (var some in kinds.Select(static group => group.Key).Union(unused, StringComparer.Ordinal).Chunk(ConfigsAtOnce))
        {
            foreach (var group in await broker.DescribeConfigsAsync(some))
            {
                var isQueue = kinds[group.Name].Any(static kind => kind != ReaderKind.ConsumerGroup);
                if (group.Error != KafkaError.None)
                {
                    var fix = group.Error == KafkaError.GroupAuthorizationFailed ? "grant describe-configs on all groups" : "try again";
                    unknown.Add(new($"the source does not show the configs of group {group.Name} ({group.Error}): {fix}", isQueue));
                    continue;
                }

                // A share group also gets the defaults that the source's operator has changed.
                configs[group.Name] = group.Configs
                    .Where(config => config is { Value.Length: > 0, Source: not ConfigSource.Default }
                        && (config.Source == ConfigSource.Group || (isQueue && config.Name.StartsWith("share.", StringComparison.Ordinal))))
                    .ToDictionary(static config => config.Name, static config => config.Value!, StringComparer.Ordinal);
            }
        }

        return configs;
    }

    /// <summary>Returns null if the source does not tell.</summary>
    public async Task<int?> CountQuotasAsync()
    {
        if (_reached is not { } broker)
        {
            return null;
        }

        if (!broker.Supports(ApiKey.DescribeClientQuotas, 0))
        {
            return 0;
        }

        try
        {
            var (error, count) = await broker.CountQuotasAsync();
            return error == KafkaError.None ? count : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        foreach (var connection in _connections.Values)
        {
            connection.Dispose();
        }
    }

    private static string? ErrorOf(KafkaError error) =>
        error is KafkaError.None or KafkaError.GroupIdNotFound ? null : $"the source cannot describe it: {error}";

    private async Task<ShareState?> TryReadStateAsync(string group, SharePartition partition)
    {
        foreach (var broker in _connections.Values)
        {
            if (await ShareState.TryReadAsync(broker, group, partition) is { } state)
            {
                return state;
            }
        }

        return null;
    }
}
