using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Lists, describes, resets and deletes Kafka and native consumer groups.</summary>
internal sealed class ConsumerGroupService(
    LogServices log, OffsetResolver offsets, GroupAdminService native, KafkaGroupClient kafka, IClusterView view)
{
    private const string UnknownState = "Dead";
    private const int ConcurrentRequests = 16;

    /// <summary>
    /// Lists all groups, or only those that read the topic <paramref name="only"/> if it is set. Topics for which <paramref name="shows"/>
    /// returns false are left out, together with their native groups.
    /// </summary>
    public async ValueTask<Result<GroupSummaryDocument[]>> ListAsync(TopicName? only, Func<TopicName, bool> shows)
    {
        Result<TopicMetadata[]> topics = await SelectTopicsAsync(only, shows);
        if (topics.Error is not null)
        {
            return topics.Error;
        }

        Result<string[]> names = Array.Empty<string>();
        if (kafka.HasGroups)
        {
            names = await kafka.ListAsync();
        }

        if (names.Error is not null)
        {
            return names.Error;
        }

        Result<GroupSummaryDocument[]> ofKafka = await CollectAsync<string, GroupSummaryDocument>(names.Value, SummarizeKafkaAsync);
        if (ofKafka.Error is not null)
        {
            return ofKafka.Error;
        }

        Result<GroupSummaryDocument[]> ofTopics = await CollectAsync<TopicMetadata, GroupSummaryDocument>(topics.Value, ListNativeAsync);
        return ofTopics.Map(found => ofKafka.Value.Concat(found).OrderBy(static group => group.Group, StringComparer.Ordinal).ToArray());

        async Task<Result<GroupSummaryDocument[]>> SummarizeKafkaAsync(string name)
        {
            Result<GroupDetailDocument[]> described = await DescribeKafkaAsync(name, shows);
            return described.Map(found => found.Select(Summarize).Where(IsSelected).ToArray());
        }

        bool IsSelected(GroupSummaryDocument group) => only is not { } topic || group.Topics.Contains(topic.Value, StringComparer.Ordinal);
    }

    /// <summary>
    /// Describes the Kafka group and all native groups with this name. The filter parameters work as in <see cref="ListAsync"/>.
    /// </summary>
    public async ValueTask<Result<GroupDetailsDocument>> DescribeAsync(string group, TopicName? only, Func<TopicName, bool> shows)
    {
        Result<TopicMetadata[]> topics = await SelectTopicsAsync(only, shows);
        if (topics.Error is not null)
        {
            return topics.Error;
        }

        Result<GroupDetailDocument[]> ofKafka = await DescribeKafkaAsync(group, topic => (only is null || topic == only) && shows(topic));
        if (ofKafka.Error is { } error)
        {
            return error;
        }

        GroupDetailDocument[] withLag = await Task.WhenAll(ofKafka.Value.Select(async found =>
            found with { Offsets = await Task.WhenAll(found.Offsets.Select(AddLagAsync)) }));
        bool mayBeNative = GroupAdminService.TryParseName(group, out CursorName name);
        Result<GroupDetailDocument[]> ofTopics = await CollectAsync<TopicMetadata, GroupDetailDocument>(
            mayBeNative ? topics.Value : [], topic => DescribeNativeAsync(topic.Name, name));
        return ofTopics.Map(found => new GroupDetailsDocument([.. withLag, .. found]));
    }

    public async ValueTask<Result<OffsetsDocument>> ResetAsync(TopicName topic, ResetOffsetsRequest request)
    {
        CursorName name = default;
        bool isNative = request.Kind == GroupKind.Native;
        bool isValidName = isNative ? GroupAdminService.TryParseName(request.Group, out name) : IsKafkaName(request.Group);
        if (!isValidName)
        {
            return BrokerError.Invalid(GroupErrors.InvalidGroupName(request.Group));
        }

        if (await CheckTimeUnitAsync(topic, request) is { } ambiguous)
        {
            return ambiguous;
        }

        Task<Result<GroupDetailDocument[]>> describing =
            isNative ? DescribeNativeAsync(topic, name) : DescribeKafkaAsync(request.Group, other => other == topic);
        Result<GroupDetailDocument[]> current = await describing;
        if (current.Error is { } unknown)
        {
            return unknown;
        }

        Dictionary<int, long?> previous =
            current.Value.SelectMany(static group => group.Offsets).ToDictionary(static at => at.Partition, static at => at.Offset);
        Result<(TopicMetadata Topic, PartitionOffsetDocument[] Offsets)> targets =
            await offsets.ResolveAsync(topic, request.To, request.Partitions, previous);
        if (targets.Error is not null)
        {
            return targets.Error;
        }

        if (current.Value is [{ Members.Count: > 0 }])
        {
            return KafkaGroupClient.ErrorOf(request.Group, KafkaError.NonEmptyGroup);
        }

        if (!request.DryRun && await StoreAsync(request, name, targets.Value.Topic, targets.Value.Offsets) is { } error)
        {
            return error;
        }

        return new OffsetsDocument(
            [.. targets.Value.Offsets.Select(at => at with { Previous = previous.GetValueOrDefault(at.Partition) })]);
    }

    private ValueTask<BrokerError?> StoreAsync(
        ResetOffsetsRequest request, CursorName nativeName, TopicMetadata topic, PartitionOffsetDocument[] targets)
    {
        if (request.Kind == GroupKind.Native)
        {
            return native.MoveAsync(topic, nativeName, [.. targets.Select(static at => (at.Partition, new Offset(at.Offset)))]);
        }

        CommittedPosition[] positions = [.. targets.Select(static at => new CommittedPosition(at.Partition, at.Offset, -1, ""))];
        return kafka.CommitAsync(request.Group, [new(topic.Name.Value, positions)]);
    }

    /// <summary>
    /// Rejects a time that does not look like Unix milliseconds. Producers can choose any timestamps, so such a time is accepted if records
    /// have timestamps of the same magnitude.
    /// </summary>
    private async ValueTask<BrokerError?> CheckTimeUnitAsync(TopicName topic, ResetOffsetsRequest request)
    {
        const int Magnitude = 10;
        if (PositionTime.FindAmbiguity(request.To) is not { } ambiguity)
        {
            return null;
        }

        // Resolve the upper bound first, so that a concurrent append does not look like a record between the bounds.
        Result<(TopicMetadata Topic, PartitionOffsetDocument[] Offsets)> upper =
            await offsets.ResolveAsync(topic, request.To with { Value = request.To.Value * Magnitude }, request.Partitions);
        if (upper.Error is not null)
        {
            return upper.Error;
        }

        Result<(TopicMetadata Topic, PartitionOffsetDocument[] Offsets)> lower =
            await offsets.ResolveAsync(topic, request.To with { Value = request.To.Value / Magnitude }, request.Partitions);
        if (lower.Error is { } error)
        {
            return error;
        }

        bool hasSuchRecords = lower.Value.Offsets.Zip(upper.Value.Offsets).Any(static bounds => bounds.First.Offset < bounds.Second.Offset);
        return hasSuchRecords ? null : BrokerError.Invalid(ambiguity);
    }

    public async ValueTask<BrokerError?> DeleteKafkaGroupAsync(string group)
    {
        if (await CheckKafkaGroupsAsync(group) is { } error)
        {
            return error;
        }

        return await kafka.DeleteAsync(group);
    }

    public async ValueTask<BrokerError?> DeleteOffsetsAsync(TopicName topic, DeleteOffsetsRequest request)
    {
        Result<(TopicMetadata Topic, int[] Partitions)> selected = await offsets.SelectAsync(topic, request.Partitions);
        if (selected.Error is not null)
        {
            return selected.Error;
        }

        if (await CheckKafkaGroupsAsync(request.Group) is { } error)
        {
            return error;
        }

        return await kafka.DeleteOffsetsAsync(request.Group, new TopicItems<int>(topic.Value, selected.Value.Partitions));
    }

    private async ValueTask<BrokerError?> CheckKafkaGroupsAsync(string group)
    {
        if (await log.Lookup.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        return kafka.HasGroups && IsKafkaName(group) ? null : KafkaGroupClient.ErrorOf(group, KafkaError.GroupIdNotFound);
    }

    /// <summary>Kafka encodes the length of a group ID in 16 bits.</summary>
    private static bool IsKafkaName(string group) => System.Text.Encoding.UTF8.GetByteCount(group) is > 0 and <= short.MaxValue;

    private static GroupSummaryDocument Summarize(GroupDetailDocument group) =>
        new(group.Group, group.Kind, group.State, group.Members.Count,
            [.. group.Offsets.Select(static at => at.Topic).Distinct(StringComparer.Ordinal)]);

    /// <summary>Runs a query for each item, a few at a time, and concatenates the results. Stops at the first error.</summary>
    private static async ValueTask<Result<TResult[]>> CollectAsync<TItem, TResult>(
        IEnumerable<TItem> items, Func<TItem, Task<Result<TResult[]>>> query)
    {
        List<TResult> all = [];
        foreach (TItem[] chunk in items.Chunk(ConcurrentRequests))
        {
            foreach (Result<TResult[]> result in await Task.WhenAll(chunk.Select(query)))
            {
                if (result.Error is { } error)
                {
                    return error;
                }

                all.AddRange(result.Value);
            }
        }

        return all.ToArray();
    }

    private async ValueTask<Result<TopicMetadata[]>> SelectTopicsAsync(TopicName? only, Func<TopicName, bool> shows)
    {
        Result<TopicMetadata[]> listed = await log.Topics.ListAsync();
        Result<TopicMetadata[]> topics =
            listed.Map(all => all.Where(topic => (only is null || topic.Name == only) && shows(topic.Name)).ToArray());
        return only is { } name && topics is { Error: null, Value: [] } ? BrokerError.UnknownTopic(name) : topics;
    }

    /// <summary>Returns a topic's native groups, or an empty array if the topic was deleted during the request.</summary>
    private async Task<Result<GroupSummaryDocument[]>> ListNativeAsync(TopicMetadata topic)
    {
        Result<CursorName[]> names = await native.ListAsync(topic.Name);
        Result<GroupSummaryDocument[]> groups = names.Map(found =>
            found.Select(group => new GroupSummaryDocument(group.Value, GroupKind.Native, null, null, [topic.Name.Value])).ToArray());
        return groups.Error is not null && view.State.FindTopic(topic.Id) is null ? Array.Empty<GroupSummaryDocument>() : groups;
    }

    /// <summary>Returns the native group, or nothing if the topic has none of that name.</summary>
    private async Task<Result<GroupDetailDocument[]>> DescribeNativeAsync(TopicName topic, CursorName group)
    {
        Result<GroupDocument> found = await native.DescribeAsync(topic, group);
        if (found.Error?.Code == BrokerErrorCode.NotFound)
        {
            return Array.Empty<GroupDetailDocument>();
        }

        return found.Map<GroupDetailDocument[]>(one =>
        [
            new(group.Value, GroupKind.Native, State: null, Assignor: null, Members: [], [.. one.Partitions.Select(OffsetOf)])
            {
                Queue = QueueOf(one),
            },
        ]);

        GroupOffsetDocument OffsetOf(GroupPartitionDocument at) =>
            new(topic.Value, at.Partition, at.Position, at.End, at.Lag, MemberId: null) { DoneAbove = at.DoneAbove };
    }

    private QueueDocument QueueOf(GroupDocument group)
    {
        QueueSettings settings = view.State.Queues.Of(group.Group);
        RetryPolicy policy = settings.PolicyFor(view.State.FindTopic(new TopicName(group.Topic))?.Id ?? default);
        return new QueueDocument(
            group.Partitions.Sum(static at => at.InFlight),
            group.Partitions.Sum(static at => at.Retrying),
            group.Partitions.Sum(static at => at.Archiving),
            HasDeadLetterTopic: !settings.DropsFailed)
        {
            DeliveryLimit = policy.DeliveryLimit,
            BackoffMs = (int)policy.Backoff.TotalMilliseconds,
            OrdersByKey = settings.OrdersByKey,
            Waiting = settings.OrdersByKey ? [.. group.Partitions.Select(static at => at.Waiting).OfType<WaitingRecordsDocument>()] : null,
        };
    }

    /// <summary>Returns the Kafka group without lag, or nothing if it does not exist. A share group appears as native groups.</summary>
    private async Task<Result<GroupDetailDocument[]>> DescribeKafkaAsync(string name, Func<TopicName, bool> shows)
    {
        if (await CheckKafkaGroupsAsync(name) is { } absent)
        {
            return absent.Code == BrokerErrorCode.NotFound ? Array.Empty<GroupDetailDocument>() : absent;
        }

        Result<DescribedGroup> described = await kafka.DescribeAsync(name);
        if (described.Error is not null)
        {
            return described.Error;
        }

        Result<GroupPositions> committed = await kafka.FetchOffsetsAsync(name);
        return committed.Map<GroupDetailDocument[]>(positions =>
            described.Value is { State: UnknownState } or { ProtocolType: Kafka.Groups.GroupTable.ShareType }
                ? []
                : [Describe(described.Value, positions, shows)]);
    }

    private GroupDetailDocument Describe(DescribedGroup group, GroupPositions committed, Func<TopicName, bool> shows)
    {
        Dictionary<(string Topic, int Partition), GroupOffsetDocument> rows = [];
        foreach ((string topic, IReadOnlyList<CommittedPosition> positions) in committed.Topics)
        {
            foreach (CommittedPosition at in positions.Where(static at => at.Offset >= 0))
            {
                rows[(topic, at.Partition)] = new(topic, at.Partition, at.Offset, End: null, Lag: null, MemberId: null);
            }
        }

        foreach (DescribedMember member in group.Members)
        {
            foreach ((string Topic, int Partition) key in ConsumerProtocol.AssignmentOf(group.ProtocolType, member.Assignment)
                .SelectMany(static topic => topic.Partitions, static (topic, partition) => (topic.Topic, partition)))
            {
                rows[key] = new(key.Topic, key.Partition, rows.GetValueOrDefault(key)?.Offset, End: null, Lag: null, member.MemberId);
            }
        }

        // Subscribers read every partition, so those without a commit still count once the members have left.
        string[] topics = group.ProtocolType.Length == 0 ? [] : [.. rows.Keys.Select(static key => key.Topic)];
        foreach (string name in topics.Distinct(StringComparer.Ordinal))
        {
            int count = TopicName.TryParse(name, out TopicName parsed) ? log.Lookup.Find(parsed)?.Partitions.Length ?? 0 : 0;
            for (int partition = 0; partition < count; partition++)
            {
                _ = rows.TryAdd((name, partition), new(name, partition, Offset: null, End: null, Lag: null, MemberId: null));
            }
        }

        return new GroupDetailDocument(
            group.Group,
            GroupKind.Kafka,
            group.State,
            group.Protocol.Length == 0 ? null : group.Protocol,
            [.. group.Members.Select(static one => new GroupMemberDocument(one.MemberId, one.InstanceId, one.ClientId, one.Host))],
            [
                .. rows.Values.Where(row => TopicName.TryParse(row.Topic, out TopicName topic) && !topic.IsReserved && shows(topic))
                    .OrderBy(static row => row.Topic, StringComparer.Ordinal).ThenBy(static row => row.Partition),
            ]);
    }

    public async Task<GroupOffsetDocument> AddLagAsync(GroupOffsetDocument row)
    {
        if (log.Lookup.Find(new TopicName(row.Topic)) is not { } topic || (uint)row.Partition >= topic.Partitions.Length)
        {
            return row;
        }

        if (await log.Fetch.FindEndAsync(topic.PartitionId(row.Partition), CancellationToken.None) is not { Value: var end })
        {
            return row;
        }

        Offset position = Offset.Max(new Offset(row.Offset ?? 0), topic.Partitions[row.Partition].Start);
        position = await log.Fetch.SkipHiddenAsync(topic.PartitionId(row.Partition), position, new Offset(end));
        return row with { End = end, Lag = Math.Max(0, end - position.Value) };
    }
}
