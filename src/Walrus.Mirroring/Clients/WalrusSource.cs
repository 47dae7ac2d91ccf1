using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Mirroring.Clients;

/// <summary>Reads what only the native protocol shows of a Walrus cluster: partitioners, native groups and cursors.</summary>
internal sealed class WalrusSource(WalrusClient client)
{
    private const string Grant = "grant `all` on the cluster to the source's user";

    private bool _isAdministrator = true;

    /// <summary>Adds each topic's effective partitioner to its configs.</summary>
    public async Task<IReadOnlyList<SourceTopic>> AddPartitionersAsync(
        IReadOnlyList<SourceTopic> topics, CancellationToken cancellationToken)
    {
        var cluster = await TrySaveAsync(cancellationToken);
        var saved = cluster?.Topics.ToDictionary(static topic => topic.Name, static topic => topic.Settings, StringComparer.Ordinal);
        var described = new List<SourceTopic>();
        foreach (var topic in topics)
        {
            string? partitioner = null;
            string? set = null;
            if (topic.Error is null && saved?.GetValueOrDefault(topic.Name) is { } own)
            {
                set = own.Partitioner;
                partitioner = set ?? cluster!.Defaults.Partitioner;
            }
            else if (topic.Error is null)
            {
                var description = await client.DescribeAsync(topic.Name, cancellationToken);
                set = description.OwnSettings.Partitioner;
                partitioner = description.Settings.Partitioner;
            }

            var config = new SourceConfig(MirroredConfigs.Partitioner, partitioner ?? Partitioners.NameOf(default), IsOverride: false);
            SourceConfig[] marker = set == "crc32c" ? [new(SettingNames.OwnPartitioner, set, IsOverride: true)] : [];
            described.Add(topic with { Configs = [.. topic.Configs, config, .. marker] });
        }

        return described;
    }

    /// <summary>Returns all readers, as a backup has them. Returns null if the user may not take a backup.</summary>
    public async Task<List<SourceGroup>?> TryListAsync(CancellationToken cancellationToken)
    {
        if (await TrySaveAsync(cancellationToken) is not { } cluster)
        {
            return null;
        }

        var shards = new List<PositionsDocument>();
        while (shards.Count < cluster.Shares)
        {
            shards.Add(await client.SavePositionsAsync(shards.Count, cancellationToken));
        }

        var all = PositionsDocument.Concat(shards);

        // A group's first item only declares it, as offset 0 of partition 0.
        var progress = all.Groups.Reverse().Concat(ListBeginnings(all.Groups, cluster));
        return
        [
            .. from saved in progress.DistinctBy(static at => (at.Group, at.Topic, at.Partition))
               group saved by (saved.Group, saved.IsShareGroup) into queue
               select GroupOf(queue.Key.Group, queue.Select(static at => (at.Topic, at.Partition, at.Position))) with
               {
                   Kind = queue.Key.IsShareGroup ? ReaderKind.ShareGroup : ReaderKind.NativeGroup,
                   Details = queue.ToDictionary(
                       static at => new PartitionKey(at.Topic, at.Partition), static at => new OffsetDetails(null, at.Done, at.Failures)),
               },
            .. all.Cursors.GroupBy(static at => at.Cursor, static at => (at.Topic, at.Partition, at.Position), StringComparer.Ordinal)
                .Select(static cursor => GroupOf(cursor.Key, cursor) with { Kind = ReaderKind.Cursor }),
            .. all.KafkaGroups.GroupBy(static at => at.Group, static at => (at.Topic, at.Partition, at.Position), StringComparer.Ordinal)
                .Select(static commits => GroupOf(commits.Key, commits)),
        ];
    }

    /// <summary>Names what stays behind if <see cref="TryListAsync"/> fails. The Kafka protocol still shows the share groups.</summary>
    public async Task<IEnumerable<Difference>> FindHiddenAsync(
        Func<string, bool> isMirrored, Func<string, bool> isShareGroup, CancellationToken cancellationToken) =>
    [
        .. from one in await client.ListGroupsAsync(cancellationToken: cancellationToken)
           where one.Kind == GroupKind.Native && isMirrored(one.Topics[0]) && !isShareGroup(one.Group)
           select Difference.Loss($"native group {one.Group} would start again in {one.Topics[0]}: {Grant}"),
        Difference.Loss($"any shared cursors would start again, and delivery counts are not copied: {Grant}"),
    ];

    /// <summary>Returns the topics in which the queue has locked records. A native consumer that only waits cannot be seen.</summary>
    public async Task<string[]> FindBusyTopicsAsync(SourceGroup queue, IReadOnlySet<string> topics, CancellationToken cancellationToken)
    {
        var busy = new List<string>();
        foreach (var topic in queue.Offsets.Keys.Select(static key => key.Topic).Intersect(topics, StringComparer.Ordinal))
        {
            if ((await client.GroupAsync(topic, queue.Name, cancellationToken)).Partitions.Any(static one => one.InFlight > 0))
            {
                busy.Add(topic);
            }
        }

        return [.. busy];
    }

    /// <summary>A queue starts at the beginning of a partition for which it has stored nothing. Its copy must do so too.</summary>
    private static IEnumerable<SavedGroupDocument> ListBeginnings(IEnumerable<SavedGroupDocument> groups, SavedClusterDocument cluster)
    {
        var partitions = cluster.Topics.ToDictionary(static topic => topic.Id, static topic => topic.Partitions);
        return from queue in groups.DistinctBy(static at => (at.Group, at.Topic))
               from number in Enumerable.Range(0, partitions.GetValueOrDefault(queue.Id))
               select queue with { Partition = number, Position = 0, Done = [], Failures = null };
    }

    private static SourceGroup GroupOf(string name, IEnumerable<(string Topic, int Partition, long Position)> positions) =>
        new(name, positions.ToDictionary(static at => new PartitionKey(at.Topic, at.Partition), static at => at.Position), Reads: []);

    /// <summary>A denied request is not repeated, because each one would reach the source's audit log.</summary>
    private async Task<SavedClusterDocument?> TrySaveAsync(CancellationToken cancellationToken)
    {
        if (!_isAdministrator)
        {
            return null;
        }

        try
        {
            return await client.SaveAsync(cancellationToken);
        }
        catch (ServerErrorException denied) when (denied.Code == ServerErrorCode.AccessDenied)
        {
            _isAdministrator = false;
            return null;
        }
    }
}
