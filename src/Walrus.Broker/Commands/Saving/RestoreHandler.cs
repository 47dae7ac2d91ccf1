using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using Walrus.Broker.Clustering;
using Walrus.Broker.Commands.Groups;
using Walrus.Broker.Commands.Operators;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Commands.Saving;

/// <summary><c>RESTORE json</c>: makes a topic that goes on from another one, and puts consumers where they were.</summary>
internal sealed class RestoreHandler(TopicLookup topics, IClusterView view, DataPlane data, MetadataChanges changes, TopicPlacer placer) : ICommandHandler
{
    public RequestKind Kind => RequestKind.Restore;

    public ValueTask<Reply> HandleAsync(in Request request) => RestoreAsync(request.Restore!);

    private async ValueTask<Reply> RestoreAsync(RestorePatch patch)
    {
        Reply reply = patch.Topic is null ? Reply.Ok : await MakeAsync(patch.Topic);
        return reply.Outcome == ReplyOutcome.Ok && patch.Positions is not null ? await PlaceAsync(patch.Positions) : reply;
    }

    private async ValueTask<Reply> MakeAsync(RestoredTopicDocument topic)
    {
        if (!TopicName.TryParse(topic.Name, out TopicName name) || name.IsReserved)
        {
            return Reply.Error(SavingErrors.Invalid($"{topic.Name} is no name of a topic"));
        }

        string? problem = null;
        if (topic.Starts.Count > Limits.TopicPartitionsMax || topic.Starts.Any(static start => start is < 0 or > Limits.MetadataNumberMax)
            || !SettingsPatchJson.TryRead(new ReadOnlySequence<byte>(JsonSerializer.SerializeToUtf8Bytes(topic.Settings, ProtocolJson.Default.OwnSettingsDocument)), out SettingsPatch? settings, out problem)
            || KeptSettings.TryParse(topic.Kept) is not { } kept)
        {
            return Reply.Error(SavingErrors.Invalid(problem ?? $"topic {name} has no sound partitions or settings"));
        }

        TopicConfiguration configuration = SettingsText.Apply(settings, TopicConfiguration.Default, view.State.Configuration.TopicDefaults) with { Kept = kept };
        if (topic.Starts.Count == 0)
        {
            TopicSearch search = await topics.FindAsync(name);
            return search.Topic is { } there ? await changes.ChangeAsync(new ConfigureTopic(there.Id, there.ConfigurationVersion, configuration)) : search.NotFound;
        }

        if (await placer.BeginAsync(topic.Starts.Count, configuration.ReplicationFactor) is not { } places)
        {
            return Reply.Error(ErrorTexts.Unavailable("too few nodes answer to hold the topic"));
        }

        try
        {
            CreateTopic command = new()
            {
                Uuid = TopicUuid.Of(Guid.NewGuid()),
                Name = name,
                Partitions = places,
                Starts = [.. topic.Starts.Select(static start => new Offset(start))],
                AcceptsAnyCount = true,
                Configuration = configuration,
            };
            return await changes.ChangeAsync(command, result => result.Outcome == MetadataOutcome.AlreadyApplied ? Reply.Error(SavingErrors.TopicIsThere(name)) : Reply.Ok);
        }
        finally
        {
            placer.End(places);
        }
    }

    private async ValueTask<Reply> PlaceAsync(PositionsDocument positions)
    {
        foreach (SavedCursorDocument cursor in positions.Cursors)
        {
            if (!CursorName.TryParse(cursor.Cursor, out CursorName name) || cursor.Position < 0)
            {
                return Reply.Error(SavingErrors.Invalid($"cursor {cursor.Cursor} has no sound name or position"));
            }

            (PartitionId partition, Reply? missing) = await FindAsync(cursor.Topic, cursor.Partition);
            if (missing is { } notThere)
            {
                return notThere;
            }

            CursorAnswer place = await data.Cursors.CommitAsync(partition, name, new Offset(cursor.Position), CancellationToken.None);
            if (place.Fate != CursorFate.Done)
            {
                return GroupReplies.Failure(place.Fate, new TopicName(cursor.Topic), place.Reason);
            }
        }

        foreach (SavedGroupDocument group in positions.Groups)
        {
            if (!CursorName.TryParse(group.Group, out CursorName name) || RangesOf(group) is not { } done)
            {
                return Reply.Error(SavingErrors.Invalid($"group {group.Group} has no sound name or position"));
            }

            (PartitionId partition, Reply? missing) = await FindAsync(group.Topic, group.Partition);
            if (missing is { } notThere)
            {
                return notThere;
            }

            GroupAnswer change = await data.Groups.ResumeAsync(partition, name, new Offset(group.Position), done, CancellationToken.None);
            if (change.Fate != CursorFate.Done)
            {
                return GroupReplies.Of(change, new TopicName(group.Topic));
            }
        }

        foreach (IGrouping<string, SavedCommitDocument> group in positions.KafkaGroups.GroupBy(static commit => commit.Group, StringComparer.Ordinal))
        {
            TopicItems<CommittedPosition>[] items =
            [
                .. group.GroupBy(static commit => commit.Topic, StringComparer.Ordinal).Select(static topic => new TopicItems<CommittedPosition>(
                    topic.Key, [.. topic.Select(static commit => new CommittedPosition(commit.Partition, commit.Position, -1, commit.Metadata))])),
            ];
            if (await data.KafkaRelay.CommitAsync(group.Key, items) is { } problem)
            {
                return Reply.Error(problem);
            }
        }

        return Reply.Ok;
    }

    private async ValueTask<(PartitionId Partition, Reply? Missing)> FindAsync(string topic, int partition)
    {
        if (!TopicName.TryParse(topic, out TopicName name))
        {
            return (default, Reply.Error(SavingErrors.Invalid($"{topic} is no name of a topic")));
        }

        TopicSearch search = await topics.FindAsync(name);
        return search.Topic is not { } found ? (default, search.NotFound)
            : partition < 0 || partition >= found.Partitions.Length ? (default, Reply.Error(ErrorTexts.UnknownPartition(name, partition)))
            : (found.PartitionId(partition), null);
    }

    /// <summary>The ranges above the position; null when they are none.</summary>
    private static ImmutableArray<OffsetRange>? RangesOf(SavedGroupDocument group)
    {
        long before = group.Position;
        bool isSound = before >= 0 && group.Done.Count % 2 == 0;
        ImmutableArray<OffsetRange>.Builder ranges = ImmutableArray.CreateBuilder<OffsetRange>();
        for (int index = 0; isSound && index < group.Done.Count; index += 2)
        {
            (long from, long to) = (group.Done[index], group.Done[index + 1]);
            isSound = from >= before && to > from && to <= Limits.MetadataNumberMax;
            ranges.Add(isSound ? new OffsetRange(new Offset(from), new Offset(to)) : default);
            before = to;
        }

        return isSound ? ranges.ToImmutable() : null;
    }
}
