using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>Both clusters' topics. The source was described after the target, and both after <paramref name="Time"/>.</summary>
internal sealed record Survey(DateTimeOffset Time, string SourceCluster, IReadOnlyList<TopicPair> Topics);

/// <summary>The topics of one name on the source and the target. <paramref name="Problem"/> says why nothing can be copied.</summary>
internal sealed record TopicPair(string Name, SourceTopic? Source, MirrorTopicDocument? Target, string? Problem)
{
    /// <summary>Why the configs or new partitions were not copied. The existing partitions continue.</summary>
    public string? SyncError { get; init; }

    public bool IsPromoted => Problem is null && Target?.PromotedEnd is not null;

    public bool IsMirroring => Problem is null && Target is { PromotedEnd: null };
}

/// <summary>Compares the clusters, and creates or updates mirror topics. Not thread-safe.</summary>
internal sealed class TopicSurveyor(MirrorContext context)
{
    private Dictionary<long, MirrorSyncRequest> _sent = [];

    /// <summary>Takes a survey.</summary>
    /// <param name="caughtUp">The time up to which each topic is copied, by its target ID.</param>
    /// <param name="verified">The partitions that match the source. Only those repeat its deletions.</param>
    /// <param name="cancellationToken">Cancels the survey.</param>
    public async Task<Survey> SurveyAsync(
        IReadOnlyDictionary<long, DateTimeOffset> caughtUp, IReadOnlySet<PartitionKey> verified, CancellationToken cancellationToken)
    {
        Survey survey = await CompareAsync(cancellationToken);
        Dictionary<string, string> errors = new(StringComparer.Ordinal);
        Dictionary<long, MirrorSyncRequest> sent = [];
        bool hasGrown = false;
        foreach (TopicPair topic in survey.Topics.Where(topic => !context.IsDryRun && topic is { Problem: null, IsPromoted: false }))
        {
            SourceTopic source = topic.Source!;
            MirrorTopicDocument? target = topic.Target;
            long time = (target is null ? survey.Time : caughtUp.GetValueOrDefault(target.Id)).ToUnixTimeMilliseconds();
            long[] starts = [.. source.Partitions.Select(static range => range?.Start ?? 0)];
            MirrorSyncRequest request =
                new(topic.Name, IdentityOf(survey.SourceCluster, source), starts, MirroredConfigs.Select(source), time);
            request = request with { Resets = MirroredConfigs.FindResets(source), Trims = FindTrims(topic, starts, verified) };
            bool grows = source.Partitions.Count > (target?.Ends.Count ?? 0);
            bool isCurrent = !grows && target is not null && request.Trims is not { Count: > 0 }
                && _sent.GetValueOrDefault(target.Id) is { } last && HaveSameConfigs(last, request)
                && !(time - target.CaughtUpMs > MirroredConfigs.TombstoneRetention(source)?.TotalMilliseconds / 4);
            if (!isCurrent && await SyncAsync(request, cancellationToken) is { } error)
            {
                errors[topic.Name] = error;
                continue;
            }

            hasGrown |= grows;
            if (target is not null)
            {
                sent[target.Id] = request;
            }
        }

        _sent = sent;
        if (hasGrown)
        {
            survey = await CompareAsync(cancellationToken);
        }

        return survey with { Topics = [.. survey.Topics.Select(topic => topic with { SyncError = errors.GetValueOrDefault(topic.Name) })] };
    }

    /// <summary>Takes a survey without changing the target.</summary>
    public async Task<Survey> CompareAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset time = context.Time.GetUtcNow();
        MirrorListDocument target = await context.Target.SendAsync(
            new MirrorListRequest(context.Patterns), MirrorJson.Default.MirrorListDocument, cancellationToken);
        SourceCluster source = await context.Source.DescribeAsync(context.Patterns, cancellationToken);
        if (source.Id == target.ClusterId)
        {
            throw new MirrorException("the source and the target are the same cluster: set --addr to the target") { IsPermanent = true };
        }

        Dictionary<string, MirrorTopicDocument> targets = target.Topics.ToDictionary(static topic => topic.Topic, StringComparer.Ordinal);
        List<TopicPair> pairs = [];
        foreach (SourceTopic topic in source.Topics)
        {
            _ = targets.Remove(topic.Name, out MirrorTopicDocument? copy);
            pairs.Add(new TopicPair(topic.Name, topic, copy, FindProblem(source.Id, topic, copy)));
        }

        const string gone = "the source no longer has this topic, or hides it: keep the copy with `mirror promote --force`, or delete it";
        pairs.AddRange(targets.Values.Where(copy => IsFrom(source.Id, copy))
            .Select(static copy => new TopicPair(copy.Topic, null, copy, copy.PromotedEnd is null ? gone : null)));
        return new Survey(time, source.Id, [.. pairs.OrderBy(static pair => pair.Name, StringComparer.Ordinal)]);
    }

    private static bool HaveSameConfigs(MirrorSyncRequest one, MirrorSyncRequest other) =>
        one.Configs.ToHashSet().SetEquals(other.Configs) && one.Resets?.Count == other.Resets?.Count;

    private static Dictionary<int, long> FindTrims(TopicPair topic, long[] starts, IReadOnlySet<PartitionKey> verified) =>
        (topic.Target?.Starts ?? []).Index()
            .Where(own => own.Index < starts.Length && starts[own.Index] > own.Item && starts[own.Index] <= topic.Target!.Ends[own.Index])
            .Where(own => verified.Contains(new PartitionKey(topic.Name, own.Index)))
            .ToDictionary(static own => own.Index, own => starts[own.Index]);

    private static string IdentityOf(string cluster, SourceTopic topic) => $"{cluster}/{topic.Id}";

    private static bool IsFrom(string cluster, MirrorTopicDocument copy) =>
        copy.Source?.StartsWith($"{cluster}/", StringComparison.Ordinal) == true;

    private static string? FindProblem(string cluster, SourceTopic topic, MirrorTopicDocument? copy) => topic.Error ?? copy switch
    {
        null => topic.Partitions.Contains(null) ? "a partition is unavailable on the source, so the topic cannot be created yet" : null,
        { Source: null } => "the target has a topic of this name that is not a mirror: leave it out, or delete it if it is unused",
        _ when copy.Source == IdentityOf(cluster, topic) => null,
        { PromotedEnd: not null } => "the target's topic is promoted, and the source now has another topic of this name: leave it out",
        _ when IsFrom(cluster, copy) => "the topic was recreated on the source: delete the target's topic to copy the new one",
        _ => $"the target's topic was copied from another cluster ({copy.Source}): check the source's address, or delete the topic",
    };

    private async Task<string?> SyncAsync(MirrorSyncRequest request, CancellationToken cancellationToken)
    {
        try
        {
            MirrorSyncDocument result = await context.Target.SendAsync(request, MirrorJson.Default.MirrorSyncDocument, cancellationToken);
            foreach (string name in result.Ignored)
            {
                context.Warn(MirroredConfigs.Ignored(request.Topic, name, request.Configs[name]).Text);
            }

            return null;
        }
        catch (MirrorException failure)
        {
            return failure.Message;
        }
    }
}
