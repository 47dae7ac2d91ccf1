using System.Security.Cryptography;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Walrus.Mirroring.Clients;

/// <summary>Describes the source's consumer groups. The failure of one group is part of the result. Not thread-safe.</summary>
internal sealed class KafkaGroups(Func<IAdminClient> connect, TimeSpan timeout, TimeProvider time) : IDisposable
{
    private const int RequestsAtOnce = 32;

    /// <summary>
    /// librdkafka 2.16 aborts the process if it finds a coordinator after the request has timed out (its issue 4605). So requests get
    /// the longest timeout that it allows, and a client with an overdue request is replaced.
    /// </summary>
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromHours(1);

    private IAdminClient _admin = connect();
    private volatile bool _isStale;
    private bool? _seesAllGroups;

    /// <summary>Describes all groups but share groups. <paramref name="known"/> has those whose type the brokers have told.</summary>
    public async Task<IReadOnlyList<SourceGroup>> ListAsync(
        Dictionary<string, CoordinatedGroup> known, IReadOnlySet<string>? promoting, CancellationToken cancellationToken)
    {
        // ListConsumerGroupsAsync would tell the types too, but with Confluent.Kafka 2.16 a broker's error in it aborts the process.
        var listed = known.Count > 0
            ? known.Values.Where(static group => !group.IsShare).Select(static group => (group.Listing.Name, group.Listing.Protocol))
            : _admin.ListGroups(timeout).Select(static group => (Name: group.Group, Protocol: group.ProtocolType));
        var protocols = listed.Where(static one => one.Protocol != "share")
            .ToLookup(static one => one.Name, static one => one.Protocol, StringComparer.Ordinal);
        var consumers = protocols.Where(static group => group.First() is "" or "consumer").Select(static group => group.Key)
            .ToHashSet(StringComparer.Ordinal);
        var names = protocols.Select(static group => group.Key);
        var groups = new List<SourceGroup>();
        foreach (var chunk in names.Where(static name => name.Length > 0).Chunk(RequestsAtOnce))
        {
            cancellationToken.ThrowIfCancellationRequested();
            groups.AddRange(await Task.WhenAll(chunk.Select(name => DescribeAsync(name, promoting, consumers.Contains(name)))));
            if (_isStale)
            {
                using var stale = _admin;
                _admin = connect();
                _isStale = false;
            }
        }

        return groups;
    }

    /// <summary>
    /// Whether the user may describe any group. A broker silently omits the others from its list. The source is asked once, because a
    /// denial reaches its audit log.
    /// </summary>
    public async Task<bool> SeesAllGroupsAsync()
    {
        if (_seesAllGroups is { } known)
        {
            return known;
        }

        try
        {
            _ = await FetchOffsetsAsync(RandomNumberGenerator.GetHexString(32, lowercase: true), stable: null);
            _seesAllGroups = true;
        }
        catch (KafkaException failure) when (ErrorOf(failure).Code is ErrorCode.GroupAuthorizationFailed or ErrorCode.GroupIdNotFound)
        {
            _seesAllGroups = ErrorOf(failure).Code == ErrorCode.GroupIdNotFound;
        }
        catch (Exception failure) when (failure is KafkaException or TimeoutException)
        {
            _isStale = true;
            throw new IOException($"the source does not tell whether its user may describe all groups: {failure.Message}", failure);
        }

        return _seesAllGroups.Value;
    }

    public void Dispose() => _admin.Dispose();

    private static Error ErrorOf(KafkaException failure) => failure switch
    {
        DescribeConsumerGroupsException { Results.ConsumerGroupDescriptions: [var group] } => group.Error,
        ListConsumerGroupOffsetsException { Results: [var group] } =>
            group.Partitions.Find(static partition => partition.Error.IsError)?.Error ?? group.Error,
        _ => failure.Error,
    };

    private async Task<SourceGroup> DescribeAsync(string name, IReadOnlySet<string>? promoting, bool isConsumerGroup)
    {
        var offsets = new Dictionary<PartitionKey, long>();
        try
        {
            offsets = await FetchOffsetsAsync(name, stable: null);

            // Applications that stay on the source have open transactions all the time, so only the promoted topics must be stable.
            var promoted = offsets.Keys.Where(key => promoting?.Contains(key.Topic) == true).ToList();
            if (promoted.Count > 0)
            {
                offsets = await FetchOffsetsAsync(name, promoted);
            }

            string[]? topics = null;
            if (promoting is not null && isConsumerGroup)
            {
                topics = await FindTopicsAsync(name, promoted);
            }

            return new SourceGroup(name, offsets, topics);
        }
        catch (TimeoutException)
        {
            _isStale = true;
            return new SourceGroup(name, offsets, [], "its coordinator on the source does not respond");
        }
        catch (KafkaException failure)
        {
            var error = ErrorOf(failure);
            return new SourceGroup(name, offsets, [], error.Code switch
            {
                ErrorCode.GroupIdNotFound => null,
                ErrorCode.UnstableOffsetCommit => "its offsets are in an open transaction on the source: end it, or wait for its timeout",
                _ => $"the source cannot describe it: {error.Reason}",
            });
        }
    }

    private async Task<Dictionary<PartitionKey, long>> FetchOffsetsAsync(string name, List<PartitionKey>? stable)
    {
        var options = new ListConsumerGroupOffsetsOptions { RequestTimeout = TimeoutMax, RequireStableOffsets = stable is not null };
        var partitions = stable?.ConvertAll(static key => new TopicPartition(key.Topic, key.Number));
        var groups = await _admin.ListConsumerGroupOffsetsAsync([new(name, partitions)], options).WaitAsync(timeout, time);
        return groups[0].Partitions
            .Where(static offset => offset.Offset >= 0)
            .ToDictionary(static offset => new PartitionKey(offset.Topic, offset.Partition), static offset => offset.Offset.Value);
    }

    /// <summary>During a rebalance, members have no assignments. The topics with committed offsets then count as theirs.</summary>
    private async Task<string[]> FindTopicsAsync(string name, IEnumerable<PartitionKey> committed)
    {
        var result = await _admin.DescribeConsumerGroupsAsync([name], new() { RequestTimeout = TimeoutMax }).WaitAsync(timeout, time);
        var group = result.ConsumerGroupDescriptions[0];
        var assigned = group.Members.SelectMany(static member => member.Assignment?.TopicPartitions ?? []).Select(static one => one.Topic);
        var isRebalancing = group.Members.Count > 0 && group.State != ConsumerGroupState.Stable;
        return [.. assigned.Union(isRebalancing ? committed.Select(static key => key.Topic) : [], StringComparer.Ordinal)];
    }
}
