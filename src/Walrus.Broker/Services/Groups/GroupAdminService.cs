using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Lists, describes, seeks and deletes native consumer groups.</summary>
internal sealed class GroupAdminService(TopicLookup topics, QueueRouter groups, CommittedEnds ends, CommittedReader reader)
{
    /// <summary>Removes a deleted group's topic from its share group.</summary>
    public QueueConfigService? Configs { get; init; }

    /// <summary>Protects the offsets of a share group that has members.</summary>
    public ShareGroupService? Shares { get; init; }

    /// <summary>Parses the name of a native group. Fails for reserved names.</summary>
    public static bool TryParseName(string text, out CursorName name) =>
        CursorName.TryParse(text, out name) && !text.StartsWith("__walrus_", StringComparison.Ordinal) && !text.Any(char.IsWhiteSpace);

    /// <summary>Converts a failed coordinator call to an error.</summary>
    public static BrokerError ErrorOf(CursorStatus status, TopicName topic, string? reason) => status switch
    {
        CursorStatus.TopicGone => BrokerError.TopicGone(topic),
        CursorStatus.Unknown => BrokerError.OutcomeUnknown(reason),
        CursorStatus.Refused => BrokerError.Invalid(reason ?? "refused"),
        _ => BrokerError.Unavailable(reason),
    };

    /// <summary>Returns the error of a coordinator call, or null on success.</summary>
    public static BrokerError? ErrorOf(QueueRpcResponse change, TopicName topic) =>
        change.Status == CursorStatus.Done ? null : ErrorOf(change.Status, topic, change.Reason);

    public async ValueTask<Result<CursorName[]>> ListAsync(TopicName name)
    {
        TopicSearch search = await topics.FindAsync(name);
        if (search.Topic is not { } topic)
        {
            return search.Error;
        }

        QueueRpcResponse list = await groups.ListAsync(topic.Id, CancellationToken.None);
        return ErrorOf(list, name) is { } error ? error : list.Names.ToArray();
    }

    public async ValueTask<Result<GroupDocument>> DescribeAsync(TopicName name, CursorName group)
    {
        TopicSearch search = await topics.FindAsync(name);
        if (search.Topic is not { } topic)
        {
            return search.Error;
        }

        QueueRpcResponse description = await groups.CallAsync(
            new QueueRpcRequest(QueueVerb.Describe, new(topic.Id, group)) { IsWhole = true }, CancellationToken.None);
        if (description.Status == CursorStatus.Empty)
        {
            return BrokerError.NotFound(GroupErrors.UnknownGroup(name, group));
        }

        if (description.Status != CursorStatus.Done)
        {
            return ErrorOf(description.Status, name, description.Reason);
        }

        List<GroupPartitionDocument> partitions = [];
        for (int number = 0; number < topic.Partitions.Length; number++)
        {
            GroupPartitionProgress known = description.Places.FirstOrDefault(
                place => place.Partition.Value == number, new GroupPartitionProgress(new PartitionNumber(number), Offset.Zero, 0, 0));
            Offset position = Offset.Max(known.Position, topic.Partitions[number].Start);
            if (await ends.FindAsync(topic.PartitionId(number), CancellationToken.None) is not { } committed)
            {
                return BrokerError.EndUnavailable;
            }

            Offset end = Offset.Max(position, committed);
            Offset firstVisible = await reader.SkipHiddenAsync(topic.PartitionId(number), position, end, group.Value);
            long lag = Math.Max(0, Math.Min(end - firstVisible, end - position - known.DoneAbove));
            partitions.Add(new GroupPartitionDocument(number, position.Value, end.Value, lag, known.InFlight, known.DoneAbove)
            {
                Retrying = known.Retrying,
                Archiving = known.Archiving,
                Waiting = WaitingIn(known),
            });
        }

        return new GroupDocument(name.Value, group.Value, partitions);

        static WaitingRecordsDocument? WaitingIn(GroupPartitionProgress place) => place.Waiting is not { } waiting ? null : new(
            place.Partition.Value,
            waiting.Count,
            waiting.IsAtLimit,
            [.. waiting.Keys.Select(static key => new BlockedKeyDocument(key.Offset.Value, key.DeliveryCount, key.Waiting))]);
    }

    public async ValueTask<BrokerError?> DeleteAsync(TopicName name, CursorName group)
    {
        TopicSearch search = await topics.FindAsync(name);
        if (search.Topic is not { } topic)
        {
            return search.Error;
        }

        return await AuditAsync(topic, group, positions: null, SendAsync);

        async ValueTask<BrokerError?> SendAsync()
        {
            QueueRpcResponse deletion = await groups.DeleteAsync(topic.Id, group, CancellationToken.None);
            if (ErrorOf(deletion, name) is { } error)
            {
                return error;
            }

            if (Configs is null)
            {
                return null;
            }

            return await Configs.SetSharedAsync(new QueueKey(topic.Id, group), isShared: false);
        }
    }

    /// <summary><paramref name="asShareGroup"/> also adds the topic to the share group, if the position is valid.</summary>
    public async ValueTask<BrokerError?> SeekAsync(TopicName name, GroupRequest group, bool asShareGroup = false)
    {
        TopicSearch search = await topics.FindAsync(name, TopicId.None, group.Partition ?? 0);
        if (search.Topic is not { } topic)
        {
            return search.Error;
        }

        int partitions = topic.Partitions.Length;
        if (group.Partition >= partitions)
        {
            return BrokerError.UnknownPartition(name, group.Partition.Value);
        }

        if (group is { Place: SeekPlace.Offset, Partition: null } && partitions > 1)
        {
            return BrokerError.Invalid(GroupErrors.SeekRequiresPartition);
        }

        // Resolve all target offsets before moving the group, because an Unavailable error guarantees that nothing has changed.
        int first = group.Partition ?? 0;
        Offset[] positions = new Offset[group.Partition is null ? partitions : 1];
        for (int index = 0; index < positions.Length; index++)
        {
            Offset start = topic.Partitions[first + index].Start;
            Offset? found = start;
            if (group.Place == SeekPlace.End)
            {
                found = await ends.FindStableAsync(topic.PartitionId(first + index), CancellationToken.None);
            }
            else if (group.Place != SeekPlace.Start)
            {
                found = await ends.FindAsync(topic.PartitionId(first + index), CancellationToken.None);
            }

            if (found is not { } end)
            {
                return BrokerError.EndUnavailable;
            }

            if (group.Place == SeekPlace.Offset && group.Offset > end.Value)
            {
                return BrokerError.Invalid(GroupErrors.BeyondEnd(name, first + index, group.Offset, end.Value));
            }

            positions[index] = group.Place switch
            {
                SeekPlace.Start => start,
                SeekPlace.End => Offset.Max(start, end),
                _ => Offset.Max(start, new Offset(group.Offset)),
            };
        }

        if (asShareGroup && await Shares!.CreateAsync(topic, group.Group) is { } error)
        {
            return error;
        }

        return await MoveAsync(topic, group.Group, [.. positions.Select((offset, index) => (first + index, offset))]);
    }

    /// <summary>Sets the group's position in each listed partition, one after another.</summary>
    public ValueTask<BrokerError?> MoveAsync(TopicMetadata topic, CursorName group, (int Partition, Offset Offset)[] positions) =>
        AuditAsync(topic, group, positions, () => SeekEachAsync(topic, group, positions));

    /// <summary>Runs a change that moves a group to <paramref name="positions"/>, or deletes it if they are null.</summary>
    private async ValueTask<BrokerError?> AuditAsync(
        TopicMetadata topic, CursorName group, (int Partition, Offset Offset)[]? positions, Func<ValueTask<BrokerError?>> change)
    {
        if (Shares is not null && await Shares.CheckUnusedAsync(new QueueKey(topic.Id, group)) is { } inUse)
        {
            return inUse;
        }

        if (AuditScope.Current is not { } audit)
        {
            return await change();
        }

        QueueRpcResponse before = await groups.DescribeAsync(topic.Id, group, CancellationToken.None);
        bool existed = before.Status != CursorStatus.Empty;
        BrokerError? error = existed ? ErrorOf(before, topic.Name) : null;
        if (error is null)
        {
            error = await change();
        }

        bool mayHaveSucceeded = error is null or { Code: BrokerErrorCode.OutcomeUnknown };
        if (mayHaveSucceeded && (existed || positions is not null))
        {
            IEnumerable<(int Partition, Offset)> old = existed ? before.Places.Select(static at => (at.Partition.Value, at.Position)) : [];
            string? offsets = AuditScope.Differences(
                old.Where(at => positions?.Any(moved => moved.Partition == at.Partition) != false).Select(Name),
                (positions ?? []).Select(Name));
            string action = positions is null ? "deleted" : "set the offsets of";
            audit.Record($"{action} native group {group} of {topic.Name}: {offsets ?? "no offset changed"}", isConfirmed: error is null);
        }

        return error;

        (string, string?) Name((int Partition, Offset Offset) at) => ($"{topic.Name}/{at.Partition}", $"{at.Offset}");
    }

    private async ValueTask<BrokerError?> SeekEachAsync(TopicMetadata topic, CursorName group, (int Partition, Offset Offset)[] positions)
    {
        for (int index = 0; index < positions.Length; index++)
        {
            (int partition, Offset offset) = positions[index];
            QueueRpcResponse change = await groups.SeekAsync(topic.PartitionId(partition), group, offset, CancellationToken.None);
            if (change.Status != CursorStatus.Done)
            {
                bool isPartDone = index > 0 && change.Status == CursorStatus.Unavailable;
                return ErrorOf(isPartDone ? change with { Status = CursorStatus.Unknown } : change, topic.Name);
            }
        }

        return null;
    }
}
