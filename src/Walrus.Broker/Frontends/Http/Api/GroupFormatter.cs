using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Services;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>Handles <c>GET groups</c>. A group has one row for each of its topics.</summary>
internal sealed class GroupFormatter(ClusterSample sample, LagHistory history)
{
    private static readonly TimeSpan LateAfter = TimeSpan.FromMinutes(5);

    public ApiGroups Page(ApiCall call, IEnumerable<GroupSample> visible)
    {
        (string? topic, string? name) = (call.Parameter("topic"), call.Parameter("group"));
        int points = call.Number("points", 0, 0, LagHistory.PointsMax);
        string? lettersIn = call.Parameter("letters_in");
        GroupSample[] all = visible
            .Where(group => (topic is null || TopicOf(group) == topic) && (name is null || group.Key.Name == name))
            .Where(group => lettersIn is null || LetterTopicOf(group) == lettersIn)
            .Find(call, static group => group.Key.Name, TopicOf)
            .Only(
                call,
                ("behind", static group => group.Lag > 0),
                ("late", group => history.IsBehindBy(group, sample, LateAfter)),
                ("expiring", NearsRetention),
                ("letters", static group => group.OpenLetters > 0),
                ("kafka", static group => group.Key.IsKafka),
                ("native", static group => !group.Key.IsKafka))
            .Sort(
                call,
                ("lag", static group => group.Lag),
                ("name", static group => group.Key.Name),
                ("topic", TopicOf),
                ("behind", group => history.BehindOf(group, sample) ?? TimeSpan.MaxValue),
                ("letters", static group => group.OpenLetters),
                ("letter-age", static group => -group.OldestLetterTime),
                ("members", static group => group.Members));
        ApiGroup[] page = [.. all.Page(call).Select(group => Of(group, points))];
        return new ApiGroups(page, all.Length, points == 0 ? [] : history.Times(points), sample.HasAllGroups)
        {
            GroupCount = CountGroups(all),
            GroupsBehind = CountGroups(all.Where(static group => group.Lag > 0)),
            Lag = all.Sum(static group => group.Lag),
            OpenLetters = all.Sum(static group => group.OpenLetters ?? 0),
        };
    }

    private static int CountGroups(IEnumerable<GroupSample> rows) => rows.DistinctBy(static row => (row.Key.Name, row.Key.IsKafka)).Count();

    /// <summary>The lag is newer than the age of the oldest record.</summary>
    private static bool NearsRetention(GroupSample group) => group is { Lag: > 0, Unfinished.NearsRetention: true };

    private string? LetterTopicOf(GroupSample group) =>
        group.Key.IsKafka ? null : LetterTopics.Find(sample.State, group.Key.Name)?.Value;

    private string TopicOf(GroupSample group) => sample.State.FindTopic(group.Key.Topic)!.Name.Value;

    private ApiGroup Of(GroupSample group, int points) => new(
        TopicOf(group),
        group.Key.Name,
        group.Key.IsKafka,
        group.Members,
        group.Lag,
        (long?)history.BehindOf(group, sample)?.TotalMilliseconds,
        group.Partitions.Sum(static partition => partition.InFlight),
        points == 0 ? [] : history.Of(group.Key, points),
        [
            .. group.Partitions.Select(static at =>
                new GroupPartitionDocument(at.Partition, at.Position, at.End, at.Lag, at.InFlight, at.End - at.Position - at.Lag)),
        ])
    {
        OpenLetters = group.OpenLetters,
        OldestLetterTime = group.OldestLetterTime,
        OldestRecordTime = group.Unfinished?.OldestTime,
        NearsRetention = NearsRetention(group),
        LostRecords = group.Unfinished?.Lost ?? 0,
    };
}
