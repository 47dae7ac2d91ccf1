using System.Collections.Frozen;
using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>The result of a promotion. It has succeeded if there are no <paramref name="Problems"/>.</summary>
internal sealed record PromotionResult(IReadOnlyList<string> Promoted, IReadOnlyList<string> Problems)
{
    /// <summary>True if the problems are losses, which the user can accept.</summary>
    public bool HasOnlyLosses { get; init; }
}

/// <summary>Makes mirror topics writable, once the source is idle and everything is copied.</summary>
internal sealed class Promotion(MirrorContext context)
{
    /// <summary>The source counts as idle after its end offsets and group offsets have not changed for this long.</summary>
    public static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(3);

    private readonly RecordCopier _copier = new(context);
    private readonly OffsetCopier _offsets = new(context);
    private readonly GroupConfigCopier _configs = new(context);
    private SourceReaders _readers = new([]);
    private Dictionary<string, long> _positions = [];
    private long? _quietSince;
    private string? _lastChange;

    /// <summary>Is told what the promotion is waiting for.</summary>
    public Action<IReadOnlyList<string>> OnWaiting { get; init; } = static _ => { };

    /// <summary>
    /// Copies what is outside the topics, such as schemas, right before the first topic is promoted. Returns what it has left behind.
    /// </summary>
    public Func<MirrorProgress, CancellationToken, Task<List<Difference>>> BeforePromoting { get; init; } =
        static (_, _) => Task.FromResult<List<Difference>>([]);

    /// <summary>Promotes the topics as they are, without contacting the source. <paramref name="inspect"/> sees them first.</summary>
    public static async Task<PromotionResult> ForceAsync(
        IMirrorTarget target, IReadOnlyList<string> patterns, Func<MirrorListDocument, Task> inspect, CancellationToken cancellationToken)
    {
        MirrorListDocument list =
            await target.SendAsync(new MirrorListRequest(patterns), MirrorJson.Default.MirrorListDocument, cancellationToken);
        MirrorTopicDocument[] topics = [.. list.Topics.Where(static topic => topic.Source is not null)];
        if (patterns.FirstOrDefault(pattern => !topics.Any(topic => TopicPatterns.Match([pattern], topic.Topic))) is { } unmatched)
        {
            return new PromotionResult([], [$"no mirror topic matches '{unmatched}'"]);
        }

        await inspect(list with { Topics = [.. topics.Where(static topic => topic.PromotedEnd is null)] });
        return await PromoteAsync(target, topics, cancellationToken);
    }

    /// <summary>Promotes nothing if an obstacle remains after <paramref name="wait"/>.</summary>
    /// <exception cref="MirrorException">The first contact with a cluster failed.</exception>
    public async Task<PromotionResult> RunAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        MirrorProgress progress = await context.RetryAsync(_copier.AdvanceAsync, cancellationToken);
        if (progress.FindUnmatched(context.Patterns) is [_, ..] unmatched)
        {
            return new PromotionResult([], unmatched);
        }

        long began = context.Time.GetTimestamp();
        TimeSpan timeout = wait > QuietPeriod ? wait : QuietPeriod;
        bool isFirstRound = true;
        while (!progress.Topics.All(static topic => topic.Topic.IsPromoted))
        {
            bool isLate = context.Time.GetElapsedTime(began) > timeout;

            // The quiet period must have passed before the survey that confirms it begins.
            long? quietSinceBefore = _quietSince;
            bool wasQuiet = quietSinceBefore is { } since && context.Time.GetElapsedTime(since) >= QuietPeriod;
            List<string> obstacles;
            try
            {
                if (!isFirstRound)
                {
                    progress = await _copier.AdvanceAsync(cancellationToken);
                }

                obstacles = await FindObstaclesAsync(progress, cancellationToken);
            }
            catch (MirrorException failure)
            {
                obstacles = [failure.Message];
            }

            bool isQuiet = wasQuiet && _quietSince == quietSinceBefore;
            if (obstacles.Count == 0 && isQuiet)
            {
                return await FinishAsync(progress, cancellationToken);
            }

            if (!isQuiet && _lastChange is not null)
            {
                obstacles.Insert(0, $"{_lastChange} is still changing on the source: stop its clients");
                obstacles.AddRange(FindDeliveringSchedules(progress));
            }

            if (isLate && obstacles.Count > 0)
            {
                return new PromotionResult([], obstacles);
            }

            OnWaiting(obstacles);
            isFirstRound = false;
        }

        return new PromotionResult([], [.. progress.Problems]);
    }

    private static IEnumerable<string> FindDeliveringSchedules(MirrorProgress progress) =>
        from topic in progress.Topics
        where topic.Topic.Source is { } source && MirroredConfigs.IsDelivering(source)
        select $"{topic.Topic.Name} still delivers on the source: set {ScheduleNames.Paused}=true on it there";

    private static async Task<PromotionResult> PromoteAsync(
        IMirrorTarget target, IEnumerable<MirrorTopicDocument> topics, CancellationToken cancellationToken)
    {
        List<string> promoted = [];
        foreach (MirrorTopicDocument topic in topics.Where(static topic => topic.PromotedEnd is null))
        {
            try
            {
                _ = await target.SendAsync(new MirrorPromotionRequest(topic.Topic, topic.Id, topic.Ends.Sum() ?? 0), cancellationToken);
                promoted.Add(topic.Topic);
            }
            catch (MirrorException failure)
            {
                return new PromotionResult(promoted, [$"{topic.Topic} may not be promoted yet, so repeat the command: {failure.Message}"]);
            }
        }

        return new PromotionResult(promoted, []);
    }

    private static string? FindObstacle(PartitionProgress partition) => partition switch
    {
        { Problem: not null } => null,
        { Source: { } source } when source.Stable < source.End =>
            $"{partition.Key}: a transaction is open at offset {source.Stable} on the source: end it, or wait for its timeout",
        { Lag: > 0 } => $"{partition.Key}: {partition.Lag} offsets are not copied yet",
        { IsVerified: false } => $"{partition.Key}: the source has not confirmed the last record yet",
        _ when partition.Start < partition.Source?.Start => $"{partition.Key}: the source's deletions are not copied yet",
        _ => null,
    };

    private async Task<List<string>> FindObstaclesAsync(MirrorProgress progress, CancellationToken cancellationToken)
    {
        TopicProgress[] topics = [.. progress.Topics.Where(static topic => !topic.Topic.IsPromoted)];
        HashSet<string> names = [.. topics.Select(static topic => topic.Topic.Name)];
        _readers = await context.Source.ListGroupsAsync(names, cancellationToken);
        IReadOnlyList<SourceGroup> groups = _readers.Groups;
        Dictionary<string, long> positions = new(
            topics.Select(static one => KeyValuePair.Create($"topic {one.Topic.Name}", one.Partitions.Sum(part => part.Source?.End ?? 0)))
                .Concat(GroupProgress.Measure(groups, names)),
            StringComparer.Ordinal);
        if (positions.Except(_positions).FirstOrDefault().Key is { } changed)
        {
            // The first survey has nothing to compare with, so it starts the quiet period without naming a change.
            _lastChange = _quietSince is null ? null : changed;
            _quietSince = context.Time.GetTimestamp();
        }

        _positions = positions;
        foreach (string group in GroupProgress.Measure(groups.Where(static group => group.Reads is null), names).Keys)
        {
            context.Warn($"{group} may still have members: stop them");
        }

        return
        [
            .. topics.SelectMany(static topic => topic.Problems),
            .. from source in groups
               from topic in source.Reads?.Where(names.Contains).Take(1) ?? []
               select $"{source.Title} still reads {topic} on the source: stop its consumers, or wait for their session timeout",
            .. progress.Partitions.Select(FindObstacle).OfType<string>(),
            .. await _offsets.CopyAsync(_readers, progress, cancellationToken),
        ];
    }

    private async Task<PromotionResult> FinishAsync(MirrorProgress progress, CancellationToken cancellationToken)
    {
        List<Difference> differences = await context.RetryAsync(token => CopyRestAsync(progress, token), cancellationToken);
        differences = [.. differences.Distinct()];
        string[] losses = [.. differences.Where(one => one.IsLoss && !context.AcceptsLosses).Select(static loss => loss.Text)];
        foreach (Difference accepted in differences.ExceptBy(losses, static one => one.Text, StringComparer.Ordinal))
        {
            context.Warn(accepted.Text);
        }

        if (losses is not [])
        {
            return new PromotionResult([], losses) { HasOnlyLosses = true };
        }

        _offsets.IsFinal = true;
        if (await _offsets.CopyAsync(_readers, progress, cancellationToken) is [_, ..] problems)
        {
            return new PromotionResult([], problems);
        }

        PromotionResult result =
            await PromoteAsync(context.Target, progress.Topics.Select(static topic => topic.Topic.Target!), cancellationToken);
        if (result.Problems.Count > 0)
        {
            return result;
        }

        try
        {
            return result with { Problems = await FindChangesAsync(result.Promoted, cancellationToken) };
        }
        catch (MirrorException failure)
        {
            return result with { Problems = [$"late writes to the source cannot be ruled out, so repeat the command: {failure.Message}"] };
        }
    }

    /// <summary>The source is idle by now, so its groups may be older than the target's.</summary>
    private async Task<List<Difference>> CopyRestAsync(MirrorProgress progress, CancellationToken cancellationToken)
    {
        DifferenceFinder finder = new(context);
        return
        [
            .. await BeforePromoting(progress, cancellationToken),
            .. await _configs.CopyAsync(_readers, progress, cancellationToken),
            .. await finder.FindAsync(_readers, await finder.DescribeCopiesAsync(progress, cancellationToken), progress, cancellationToken),
        ];
    }

    private async Task<string[]> FindChangesAsync(IReadOnlyList<string> promoted, CancellationToken cancellationToken)
    {
        HashSet<string> names = [.. promoted];
        SourceReaders readers = await context.Source.ListGroupsAsync(promoting: FrozenSet<string>.Empty, cancellationToken);
        Survey survey = await new TopicSurveyor(context).CompareAsync(cancellationToken);
        IEnumerable<SourceTopic> sources = survey.Topics.Where(topic => names.Contains(topic.Name))
            .Select(static topic => topic.Source)
            .OfType<SourceTopic>();
        return
        [
            .. survey.Topics.SelectMany(static topic => new TopicProgress(topic, []).Problems),
            .. GroupProgress.FindMoved(_readers.Groups, readers.Groups, sources)
                .Select(static group => $"{group} moved on the source during the promotion: set its offsets with `groups reset`"),
        ];
    }
}
