using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>Copies the configs of the groups that read a mirrored topic, or no topic yet. Not thread-safe.</summary>
internal sealed class GroupConfigCopier(MirrorContext context)
{
    private const string DeadLetterTopic = "errors.deadletterqueue.topic.name";

    private Dictionary<string, Copy> _copied = new(StringComparer.Ordinal);

    /// <summary>Returns how the configs differ afterwards. A dry run returns how they would.</summary>
    public async Task<List<Difference>> CopyAsync(SourceReaders readers, MirrorProgress progress, CancellationToken cancellationToken)
    {
        HashSet<string> topics = [.. progress.Topics.Where(static topic => !topic.Topic.IsPromoted).Select(static one => one.Topic.Name)];
        ILookup<string, string> reads = readers.Groups.Where(static group => group.Kind != ReaderKind.Cursor)
            .SelectMany(static group => group.Offsets.Keys, static (group, key) => (group.Name, key.Topic))
            .ToLookup(static read => read.Name, static read => read.Topic, StringComparer.Ordinal);
        Dictionary<string, Copy> copied = new(StringComparer.Ordinal);

        // A source no longer lists a group without offsets once its last config is removed.
        foreach (string group in readers.Configs.Keys.Union(readers.Unknown.Count == 0 ? _copied.Keys : [], StringComparer.Ordinal))
        {
            Dictionary<string, string> configs = readers.Configs.GetValueOrDefault(group) ?? [];
            bool isReader = reads[group].Any(topics.Contains);
            Copy? last = _copied.GetValueOrDefault(group);
            bool hasOnlyConfigs = !reads.Contains(group) && (configs.Count > 0 || last?.Configs.Count > 0);
            if (!isReader && !hasOnlyConfigs)
            {
                continue;
            }

            if (last is { Differences: [] } && last.Configs.ToHashSet().SetEquals(configs))
            {
                copied[group] = last;
                continue;
            }

            IEnumerable<Difference> differences = await CopyAsync(group, configs, last, progress, cancellationToken);
            copied[group] = new Copy(configs, [.. differences.Select(one => one with { IsLoss = one.IsLoss && isReader })]);
        }

        _copied = copied;
        return [.. copied.Values.SelectMany(static copy => copy.Differences)];
    }

    private async Task<IEnumerable<Difference>> CopyAsync(
        string id, Dictionary<string, string> configs, Copy? last, MirrorProgress progress, CancellationToken cancellationToken)
    {
        // Only a config that this process has copied is reset. Any other may have been set on the target on purpose.
        Dictionary<string, string?> changes = (last?.Configs.Keys ?? Enumerable.Empty<string>()).Union(configs.Keys, StringComparer.Ordinal)
            .ToDictionary(static name => name, configs.GetValueOrDefault, StringComparer.Ordinal);
        MirrorConfigsDocument stored = await context.Target.SendAsync(
            new MirrorConfigsRequest(id, changes, context.IsDryRun), MirrorJson.Default.MirrorConfigsDocument, cancellationToken);
        bool isLetterTopicComing =
            progress.Topics.Any(topic => topic.Topic.Target is null && topic.Topic.Name == configs.GetValueOrDefault(DeadLetterTopic));
        return
        [
            .. from name in stored.Ignored
               where configs.ContainsKey(name)
               select Difference.Note($"group {id}: ignoring the config {name}={configs[name]}, which Walrus does not support"),
            .. from config in configs.ExceptBy(stored.Ignored, static one => one.Key, StringComparer.Ordinal).Except(stored.Configs)
               select Difference.Loss(
                   $"group {id} is in use on the target, so {config.Key}={config.Value} is not copied: set it with `groups config`"),
            .. from config in stored.Configs.ExceptBy(configs.Keys, static one => one.Key, StringComparer.Ordinal)
               select Difference.Note($"group {id} has {config.Key}={config.Value} only on the target: see `groups config`"),
            .. stored.DeadLetterProblem is { } problem && !isLetterTopicComing
                ? [Difference.Loss($"group {id}: on the target, {problem}, or mirror it too")]
                : Array.Empty<Difference>(),
        ];
    }

    private sealed record Copy(Dictionary<string, string> Configs, Difference[] Differences);
}
