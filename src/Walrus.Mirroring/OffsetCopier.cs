using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>Copies the committed offsets of consumer groups, but never past the target's end offsets. Not thread-safe.</summary>
internal sealed class OffsetCopier(MirrorContext context)
{
    /// <summary>Unchanged offsets are committed again after this time, so that they do not expire on the target.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromHours(1);

    private Dictionary<(string Group, long Topic), Commit> _committed = [];

    /// <summary>Returns a problem for each group whose offsets are behind on the target afterwards.</summary>
    public async Task<List<string>> CopyAsync(
        IReadOnlyList<SourceGroup> groups, MirrorProgress progress, CancellationToken cancellationToken)
    {
        List<string> problems = [.. groups.Where(static group => group.Error is not null).Select(one => $"group {one.Name}: {one.Error}")];
        Dictionary<string, TopicProgress> topics = progress.Topics.ToDictionary(static topic => topic.Topic.Name, StringComparer.Ordinal);
        Dictionary<(string, long), Commit> committed = [];
        foreach (SourceGroup group in groups)
        {
            foreach (MirrorOffsetsRequest request in Plan(group, topics))
            {
                if (_committed.GetValueOrDefault((group.Name, request.Id)) is { } last
                    && context.Time.GetElapsedTime(last.Time) < RefreshInterval && !request.Offsets.Except(last.Offsets).Any())
                {
                    committed[(group.Name, request.Id)] = last;
                }
                else if (await CommitAsync(group, request, cancellationToken) is { } problem)
                {
                    problems.Add($"group {group.Name}: {problem}");
                }
                else
                {
                    committed[(group.Name, request.Id)] = new Commit(request.Offsets, context.Time.GetTimestamp());
                }
            }
        }

        _committed = committed;
        return problems;
    }

    private static IEnumerable<MirrorOffsetsRequest> Plan(SourceGroup source, Dictionary<string, TopicProgress> topics) =>
        from offset in source.Offsets
        let topic = topics.GetValueOrDefault(offset.Key.Topic)
        let partition = topic?.Partitions.ElementAtOrDefault(offset.Key.Number)
        where partition is { End: not null, IsVerified: true, Problem: null }
        group (offset.Key.Number, Math.Min(offset.Value, partition.End!.Value)) by topic.Topic.Target into offsets
        select new MirrorOffsetsRequest(offsets.Key.Topic, offsets.Key.Id, source.Name, offsets.ToDictionary());

    private async Task<string?> CommitAsync(SourceGroup group, MirrorOffsetsRequest request, CancellationToken cancellationToken)
    {
        try
        {
            MirrorOffsetsDocument stored =
                await context.Target.SendAsync(request, MirrorJson.Default.MirrorOffsetsDocument, cancellationToken);
            if (stored.Offsets.Any(offset => offset.Value > group.Offsets.GetValueOrDefault(new(request.Topic, offset.Key))))
            {
                context.Warn($"group {group.Name} is ahead of the source in {request.Topic}, and keeps its offsets: see `groups reset`");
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

    private sealed record Commit(IReadOnlyDictionary<int, long> Offsets, long Time);
}
