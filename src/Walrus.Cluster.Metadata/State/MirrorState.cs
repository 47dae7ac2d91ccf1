using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>The origin of a topic that a mirror has created. It is stored among the topic's <see cref="ExtraTopicSettings"/>.</summary>
/// <param name="Source">The source's cluster ID and topic ID. It never changes.</param>
/// <param name="CaughtUpMs">The latest known Unix time up to which all of the source's records have been copied.</param>
/// <param name="PromotedEnd">The sum of the partitions' end offsets at the promotion. Null while the topic is read-only.</param>
internal sealed record MirrorState(string Source, long CaughtUpMs, long? PromotedEnd = null)
{
    public const string SettingName = "mirror";

    public const string Sealed = "`mirror promote` has written the final offsets";

    /// <summary>How long a promotion that does not finish keeps a running mirror from writing offsets.</summary>
    public static readonly TimeSpan SealTime = TimeSpan.FromMinutes(5);

    /// <summary>Takes the place of the promoted end. An older node reads any word there as "not promoted".</summary>
    private const string FollowsWord = "follows";

    /// <summary>True while the mirror advances the log start offsets with the source's. Retention then does not apply.</summary>
    public bool FollowsStart { get; init; }

    /// <summary>The Unix time until which only a promotion may write offsets, or null.</summary>
    public long? SealedUntilMs { get; init; }

    public static MirrorState? TryParse(string? text)
    {
        if (text?.Split(' ', 3) is not [var time, var end, var source] || Parse(time) is not { } caughtUp)
        {
            return null;
        }

        string[] words = end.Split('@', 2);
        return new(source, caughtUp, Parse(end))
        {
            FollowsStart = words[0] == FollowsWord,
            SealedUntilMs = words is [_, var until] ? Parse(until) : null,
        };
    }

    /// <summary>A topic becomes a mirror only at its creation, and a promotion is final.</summary>
    public static bool MayChange(MirrorState? before, MirrorState? after) =>
        before is { PromotedEnd: null } ? after?.Source == before.Source : after is null || after == before;

    public override string ToString()
    {
        string follows = FollowsStart ? FollowsWord : "";
        string seal = SealedUntilMs is null ? "" : "@";
        return string.Create(CultureInfo.InvariantCulture, $"{CaughtUpMs} {follows}{PromotedEnd}{seal}{SealedUntilMs} {Source}");
    }

    private static long? Parse(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;
}
