using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>The origin of a topic that a mirror has created. It is stored among the topic's <see cref="ExtraTopicSettings"/>.</summary>
/// <param name="Source">The source's cluster ID and topic ID. It never changes.</param>
/// <param name="CaughtUpMs">The latest known Unix time up to which all of the source's records have been copied.</param>
/// <param name="PromotedEnd">The sum of the partitions' end offsets at the promotion. Null while the topic is read-only.</param>
internal sealed record MirrorState(string Source, long CaughtUpMs, long? PromotedEnd = null)
{
    public const string SettingName = "mirror";

    /// <summary>Takes the place of the promoted end. An older node reads any word there as "not promoted".</summary>
    private const string FollowsWord = "follows";

    /// <summary>True while the mirror advances the log start offsets with the source's. Retention then does not apply.</summary>
    public bool FollowsStart { get; init; }

    public static MirrorState? TryParse(string? text) =>
        text?.Split(' ', 3) is [var time, var end, var source] && Parse(time) is { } caughtUp
            ? new(source, caughtUp, Parse(end)) { FollowsStart = end == FollowsWord }
            : null;

    /// <summary>A topic becomes a mirror only at its creation, and a promotion is final.</summary>
    public static bool MayChange(MirrorState? before, MirrorState? after) =>
        before is { PromotedEnd: null } ? after?.Source == before.Source : after is null || after == before;

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{CaughtUpMs} {(FollowsStart ? FollowsWord : "")}{PromotedEnd} {Source}");

    private static long? Parse(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;
}
