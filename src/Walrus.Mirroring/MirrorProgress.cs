using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>An immutable snapshot of a mirror, as of a survey that began at <paramref name="Time"/>.</summary>
internal sealed record MirrorProgress(DateTimeOffset Time, IReadOnlyList<TopicProgress> Topics)
{
    public IEnumerable<PartitionProgress> Partitions => Topics.SelectMany(static topic => topic.Partitions);

    public long Lag => Partitions.Sum(static partition => partition.Lag ?? 0);

    public IEnumerable<string> Problems => Topics.SelectMany(static topic => topic.Problems);

    /// <summary>The offsets that the source retains.</summary>
    public long Total => Partitions.Sum(static partition => partition.Source?.Stable - partition.Source?.Start ?? 0);

    public string[] FindUnmatched(IEnumerable<string> patterns) =>
    [
        .. patterns.Where(pattern => !Topics.Any(topic => TopicPatterns.Match([pattern], topic.Topic.Name)))
            .Select(static pattern => $"no topic of the source matches '{pattern}': check the name, and the login's ACLs"),
    ];

    /// <summary>Extrapolates how the lag has shrunk. Returns null if it has not.</summary>
    public TimeSpan? TimeLeft(MirrorProgress earlier) => Lag > 0 && earlier.Lag > Lag
        ? TimeSpan.FromSeconds(Math.Min((Time - earlier.Time).TotalSeconds * Lag / (earlier.Lag - Lag), int.MaxValue))
        : null;
}

/// <summary><paramref name="Partitions"/> is empty unless the topic is being mirrored.</summary>
internal sealed record TopicProgress(TopicPair Topic, IReadOnlyList<PartitionProgress> Partitions)
{
    /// <summary>Null if the lag of any partition is unknown.</summary>
    public long? Lag => Partitions.Count > 0 && Partitions.All(static one => one.Lag is not null) ? Partitions.Sum(one => one.Lag) : null;

    public IEnumerable<string> Problems =>
    [
        .. (Topic.Problem ?? Topic.SyncError ?? FindDifference()) is { } problem ? new[] { $"{Topic.Name}: {problem}" } : [],
        .. Partitions.Where(static partition => partition.Problem is not null).Select(static one => $"{one.Key}: {one.Problem}"),
    ];

    private string? FindDifference() => Topic switch
    {
        { Source: null } => null,
        { Target: null } => "the target does not have this topic yet: start `mirror run`",
        { Target.PromotedEnd: null } => Topic.Source.Partitions.Count > Partitions.Count
            ? "the target does not have all partitions yet: start `mirror run`"
            : null,
        _ when Topic.Source.Partitions.Contains(null) => "a partition is unavailable on the source, so late writes cannot be ruled out",
        _ => Topic.Source.Partitions.Sum(static range => range?.End) - Topic.Target.PromotedEnd is > 0 and var moved
            ? $"the source has moved {moved} offsets past the promotion: stop its producers, and send those records to the target"
            : null,
    };
}

/// <summary>A partition on both sides. <paramref name="Source"/> and the target's <paramref name="End"/> are null if unknown.</summary>
internal sealed record PartitionProgress(PartitionKey Key, SourceRange? Source, long? End, bool IsVerified, string? Problem)
{
    /// <summary>The target's log start offset. Null if unknown.</summary>
    public long? Start { get; init; }

    /// <summary>The number of offsets below the source's last stable offset that remain to be copied.</summary>
    public long? Lag => Source?.Stable - End is { } lag ? Math.Max(0, lag) : null;
}
