using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>Finds what a client would notice if the topics were promoted now. It changes nothing.</summary>
internal sealed class DifferenceFinder(MirrorContext context)
{
    /// <summary>Names the readers that the retention of a promoted topic would overtake, and the records that it would delete.</summary>
    /// <param name="target">The target.</param>
    /// <param name="topic">A mirror topic.</param>
    /// <param name="starts">The first offset of each partition that a client could still read.</param>
    /// <param name="groups">The readers.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public static async Task<List<Difference>> FindOvertakenAsync(
        IMirrorTarget target, MirrorTopicDocument topic, IReadOnlyList<long?> starts, IEnumerable<SourceGroup> groups,
        CancellationToken cancellationToken)
    {
        IReadOnlyList<long> retained = (await target.SendAsync(
            new RetentionPreviewRequest(topic.Topic), MirrorJson.Default.RetentionPreviewDocument, cancellationToken)).Starts;
        List<Difference> differences = [];
        foreach (int number in Enumerable.Range(0, Math.Min(starts.Count, topic.Starts!.Count)).Where(one => starts[one] < retained[one]))
        {
            PartitionKey key = new(topic.Topic, number);
            long start = starts[number]!.Value;
            long kept = retained[number];
            differences.AddRange(
                from reader in groups
                where reader.Offsets.TryGetValue(key, out long offset) && offset is not SourceGroup.NotStarted && offset < kept
                let first = Math.Max(reader.Offsets[key], start)
                let fate = first < topic.Starts[number]
                    ? "the copy no longer has: let it catch up, or delete the target's topic to copy it again"
                    : "retention deletes after the promotion: let it catch up, or raise the topic's retention"
                select Difference.Loss($"{reader.Title} has not read offsets {first} to {kept - 1} of {key}, which {fate}"));
            differences.Add(Difference.Note($"{key} will start at offset {kept} instead of {start}, because of its retention"));
        }

        return differences;
    }

    /// <summary>Describes the groups on the target, for <see cref="FindAsync"/>. Call it before the source's groups are listed.</summary>
    public Task<IReadOnlyList<GroupDetailDocument>> DescribeCopiesAsync(MirrorProgress progress, CancellationToken cancellationToken) =>
        context.Target.DescribeGroupsAsync(progress.Topics.Select(static one => one.Topic.Name)
            .ToHashSet(StringComparer.Ordinal), cancellationToken);

    public async Task<List<Difference>> FindAsync(
        SourceReaders readers, IReadOnlyList<GroupDetailDocument> copies, MirrorProgress progress, CancellationToken cancellationToken)
    {
        List<Difference> differences = [.. readers.Unknown];
        ILookup<string, SourceGroup> readersOf = readers.Groups
            .SelectMany(static group => group.Offsets.Keys.Select(static key => key.Topic).Distinct(StringComparer.Ordinal)
            .Select(topic => (topic, group)))
            .ToLookup(static read => read.topic, static read => read.group, StringComparer.Ordinal);
        foreach (TopicPair topic in progress.Topics.Select(static one => one.Topic))
        {
            if (topic is not { Source: { Error: null } source, Problem: null, IsPromoted: false })
            {
                continue;
            }

            differences.AddRange(MirroredConfigs.FindOwn(source).Select(config => Difference.Note(
                $"{topic.Name}: {config.Name}={config.Value} is not copied, because replication and tiering stay the target's own")));
            differences.AddRange(MirroredConfigs.FindCapped(source));
            differences.AddRange(FindScheduleRisks(source, progress));
            differences.AddRange(OffsetComparison.Compare(source, readersOf[topic.Name], copies));
            differences.AddRange(readersOf[topic.Name].SelectMany(group => FindRepeats(group, source)));
            differences.AddRange(await AskTargetAsync(source, topic.Target, readersOf[topic.Name], cancellationToken));
        }

        return differences;
    }

    private static IEnumerable<Difference> FindScheduleRisks(SourceTopic topic, MirrorProgress progress)
    {
        if (MirroredConfigs.ScheduleTarget(topic) is { } target && progress.Topics.All(other => other.Topic.Name != target))
        {
            yield return Difference.Note($"{topic.Name} delivers to {target}, so its records stay pending until that topic is writable");
        }

        if (MirroredConfigs.IsDelivering(topic))
        {
            yield return Difference.Note(
                $"{topic.Name} keeps delivering on the source, also after the promotion: set {ScheduleNames.Paused}=true on it there");
        }
    }

    private static IEnumerable<Difference> FindRepeats(SourceGroup share, SourceTopic topic) =>
        from lag in share.Lags
        where lag.Key.Topic == topic.Name && lag.Value > 0 && share.Offsets[lag.Key] >= 0
        let finished = topic.Partitions.ElementAtOrDefault(lag.Key.Number)?.End - share.Offsets[lag.Key] - lag.Value
        where finished > 0
        select Difference.Loss($"{share.Title} would repeat up to {finished} finished records of {lag.Key}, because the source does not "
            + "tell which they are: let it catch up, or grant cluster-action on the cluster to the source's user");

    private async Task<IEnumerable<Difference>> AskTargetAsync(
        SourceTopic source, MirrorTopicDocument? copy, IEnumerable<SourceGroup> readers, CancellationToken cancellationToken)
    {
        Dictionary<string, string> configs = MirroredConfigs.Select(source);
        MirrorSyncDocument result = await context.Target.SendAsync(
            new MirrorSyncRequest(source.Name, "", [], configs, 0) { DryRun = true }, MirrorJson.Default.MirrorSyncDocument,
            cancellationToken);
        List<Difference> differences = [.. result.Ignored.Select(name => MirroredConfigs.Ignored(source.Name, name, configs[name]))];
        if (copy is not null)
        {
            long?[] starts = [.. source.Partitions.Select(static range => range?.Start)];
            differences.AddRange(await FindOvertakenAsync(context.Target, copy, starts, readers, cancellationToken));
        }

        return differences;
    }
}
