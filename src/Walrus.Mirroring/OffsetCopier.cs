using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>
/// Copies the lowest unfinished offset of each group and cursor, but never past the target's end offsets. Only a promotion copies a
/// queue's exact state. Not thread-safe.
/// </summary>
/// <param name="context">The clusters.</param>
/// <param name="awaitsAbsentTopics">Whether a queue also waits for dead letters that nobody mirrors. A promotion names that loss.</param>
internal sealed class OffsetCopier(MirrorContext context, bool awaitsAbsentTopics = false)
{
    /// <summary>The estimated size at which a request is split.</summary>
    private const int RequestBytes = 256 * 1024;

    /// <summary>Unchanged offsets are committed again after this time, so that they do not expire on the target.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromHours(1);

    private readonly LetterBarrier _barrier = new(context, awaitsAbsentTopics);
    private Dictionary<(string Group, ReaderKind Kind, long Topic, int First), (MirrorOffsetsRequest Request, long Time)> _committed = [];

    /// <summary>
    /// Whether this is the copy right before the promotion. Only that has the finished records above a queue's offset and its delivery
    /// counts. Only that starts a share group in a partition that it has not fetched yet.
    /// </summary>
    public bool IsFinal { get; set; }

    /// <summary>Returns a problem for each group whose offsets are behind on the target afterwards.</summary>
    /// <remarks><paramref name="progress"/> must be older than <paramref name="readers"/>.</remarks>
    public async Task<List<string>> CopyAsync(SourceReaders readers, MirrorProgress progress, CancellationToken cancellationToken)
    {
        (List<SourceGroup> groups, List<string> problems) = await _barrier.AdmitAsync(readers, IsFinal, cancellationToken);
        problems.AddRange(groups.Where(static one => one.Error is not null).Select(one => $"{one.Title}: {one.Error}"));
        Dictionary<string, TopicProgress> topics = progress.Topics.ToDictionary(static topic => topic.Topic.Name, StringComparer.Ordinal);
        Dictionary<(string, ReaderKind, long, int), (MirrorOffsetsRequest, long)> committed = [];
        foreach (SourceGroup group in groups)
        {
            bool startsAtEnd =
                readers.Configs.GetValueOrDefault(group.Name)?.GetValueOrDefault("share.auto.offset.reset") is null or "latest";
            foreach (MirrorOffsetsRequest request in Plan(group, topics, startsAtEnd))
            {
                (string, ReaderKind, long, int) key = (group.Name, group.Kind, request.Id, request.Offsets.Keys.Min());
                bool wasSent = _committed.TryGetValue(key, out (MirrorOffsetsRequest Request, long Time) last);

                // The target can differ from an earlier commit, so the final copy repeats all of them.
                if (!IsFinal && wasSent && context.Time.GetElapsedTime(last.Time) < RefreshInterval && IsCovered(request, last.Request))
                {
                    committed[key] = last;
                }
                else if (await CommitAsync(group, request, cancellationToken) is { } problem)
                {
                    problems.Add($"{group.Title}: {problem}");
                }
                else
                {
                    committed[key] = (request, context.Time.GetTimestamp());
                }
            }
        }

        _committed = committed;
        return problems;
    }

    private static bool IsCovered(MirrorOffsetsRequest request, MirrorOffsetsRequest sent) => !request.Offsets.Except(sent.Offsets).Any()
        && request.Offsets.Keys.All(number =>
            request.Details?.GetValueOrDefault(number)?.Metadata == sent.Details?.GetValueOrDefault(number)?.Metadata);

    /// <summary>Moves a position past the finished records that follow it.</summary>
    public static long SkipFinished(long position, OffsetDetails? details) =>
        (details?.Done ?? []).Chunk(2).Aggregate(position, static (next, done) => done[0] <= next ? Math.Max(next, done[1]) : next);

    /// <summary>JSON takes up to 6 bytes for a character, and up to 20 for a number.</summary>
    private static int EstimateBytes(OffsetDetails? details) =>
        details is null ? 0 : (6 * (details.Metadata?.Length ?? 0)) + (20 * ((details.Done?.Count ?? 0) + (details.Failures?.Count ?? 0)));

    private IEnumerable<MirrorOffsetsRequest> Plan(SourceGroup source, Dictionary<string, TopicProgress> topics, bool startsAtEnd)
    {
        foreach (IGrouping<string, KeyValuePair<PartitionKey, long>> offsets in
            source.Offsets.OrderBy(static offset => offset.Key.Number).GroupBy(static offset => offset.Key.Topic, StringComparer.Ordinal))
        {
            TopicProgress? topic = offsets.Any(static offset => offset.Value >= 0) ? topics.GetValueOrDefault(offsets.Key) : null;
            long bytes = 0;
            IEnumerable<(int Number, long Offset, OffsetDetails? Details)> positions =
                from offset in offsets
                let partition = topic?.Partitions.ElementAtOrDefault(offset.Key.Number)
                where partition is { End: not null, Source: not null, IsVerified: true, Problem: null }
                where offset.Value != SourceGroup.NotStarted || IsFinal
                let details = source.Details.GetValueOrDefault(offset.Key)
                let next = SkipFinished(PositionOf(source, offset.Key, partition.Source!.Value, startsAtEnd), details)
                let position = Math.Min(next, partition.End!.Value)
                select (offset.Key.Number, position, Clamp(details, offset.Value, position, partition.End!.Value));
            foreach (IGrouping<long, (int Number, long Offset, OffsetDetails? Details)> some in
                positions.GroupBy(one => (bytes += EstimateBytes(one.Details)) / RequestBytes))
            {
                Dictionary<int, OffsetDetails> details =
                    some.Where(static one => one.Details is not null).ToDictionary(static one => one.Number, static one => one.Details!);
                Dictionary<int, long> numbers = some.ToDictionary(static one => one.Number, static one => one.Offset);
                yield return new MirrorOffsetsRequest(offsets.Key, topic!.Topic.Target!.Id, source.Name, numbers)
                {
                    Kind = source.Kind,
                    IsFinal = IsFinal,
                    Details = details.Count > 0 ? details : null,
                };
            }
        }
    }

    /// <summary>A consumer group below the log start offset applies its own reset policy. Every other reader continues there.</summary>
    private static long PositionOf(SourceGroup group, PartitionKey key, SourceRange source, bool startsAtEnd) => group.Offsets[key] switch
    {
        var offset when group.Kind == ReaderKind.ConsumerGroup => offset,
        SourceGroup.NotStarted => startsAtEnd ? source.Stable : source.Start,

        // The source was described before the group, so a group without lag has finished all that.
        var offset => Math.Max(offset, group.Lags.GetValueOrDefault(key, -1) == 0 ? source.Stable : source.Start),
    };

    /// <summary>Keeps what concerns the records from <paramref name="position"/> to <paramref name="end"/>.</summary>
    private OffsetDetails? Clamp(OffsetDetails? details, long sourceOffset, long position, long end)
    {
        if (details is null || position < sourceOffset)
        {
            return null;
        }

        if (!IsFinal)
        {
            return details.Metadata is null ? null : new OffsetDetails(details.Metadata);
        }

        long[] done =
        [
            .. (details.Done ?? []).Chunk(2).Select(range => new[] { Math.Max(range[0], position), Math.Min(range[1], end) })
                .Where(static range => range[0] < range[1]).SelectMany(static range => range),
        ];
        long[] failures = [.. (details.Failures ?? []).Chunk(3).Where(one => one[0] >= position && one[0] < end).SelectMany(one => one)];
        return details with { Done = done is [] ? null : done, Failures = failures is [] ? null : failures };
    }

    private async Task<string?> CommitAsync(SourceGroup group, MirrorOffsetsRequest request, CancellationToken cancellationToken)
    {
        try
        {
            MirrorOffsetsDocument stored =
                await context.Target.SendAsync(request, MirrorJson.Default.MirrorOffsetsDocument, cancellationToken);
            if (request.Offsets.Any(offset => stored.Offsets.GetValueOrDefault(offset.Key)
                > Math.Max(offset.Value, group.Offsets[new(request.Topic, offset.Key)])))
            {
                context.Warn($"{group.Title} is in use on the target, where it is ahead of the source in {request.Topic}");
            }

            return request.Offsets.All(offset => stored.Offsets.GetValueOrDefault(offset.Key, -1) >= offset.Value) ? null
                : stored.HasMembers ? $"it has members on the target, so its offsets in {request.Topic} cannot be copied: stop them"
                : $"its offsets in {request.Topic} were reset on the target";
        }
        catch (MirrorException failure)
        {
            return failure.Message;
        }
    }
}
