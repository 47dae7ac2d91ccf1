using Walrus.Protocol;

namespace Walrus.Mirroring.Clients;

/// <summary>
/// Combines what the source tells about its readers. librdkafka provides the consumer groups, because it works with every login and
/// every managed service. If the other connections fail, what they would add is reported as unknown. Not thread-safe.
/// </summary>
internal sealed class SourceGroups(KafkaGroups consumers, SourceBrokers brokers, IReadOnlyList<string> patterns)
{
    /// <summary>Lists the readers. <paramref name="walrus"/> is null unless the source is a Walrus cluster.</summary>
    /// <exception cref="IOException">A promotion cannot get a complete list.</exception>
    public async Task<SourceReaders> ListAsync(
        IEnumerable<(string Host, int Port)> nodes, WalrusSource? walrus, IReadOnlySet<string>? promoting,
        CancellationToken cancellationToken)
    {
        var listed = new Dictionary<string, CoordinatedGroup>(StringComparer.Ordinal);
        var unknown = new List<Difference>();
        string? gap = null;
        try
        {
            (listed, gap) = await brokers.ListAsync(nodes);
        }
        catch (IOException failure)
        {
            unknown.Add(Difference.Loss(
                $"share groups, group configs and commit metadata cannot be read from the source ({failure.Message}): use another login"));
        }

        if (gap is not null && promoting is not null)
        {
            throw new IOException(gap);
        }

        var groups = await ListKafkaGroupsAsync(listed, promoting, unknown, cancellationToken);
        if (gap is null && !await consumers.SeesAllGroupsAsync())
        {
            // A user who sees some groups may be meant to copy only those.
            unknown.Add(new Difference(
                "the groups that the source's user may not describe are not copied: grant it `describe` on all groups",
                IsLoss: groups.Count == 0));
        }

        if (walrus is not null)
        {
            groups = await AddNativeAsync(groups, walrus, promoting, unknown, cancellationToken);
        }

        return new SourceReaders(groups)
        {
            Configs = await brokers.DescribeConfigsAsync(groups.Where(group => group.Offsets.Count == 0 || IsMirrored(group)), unknown),
            Unknown = unknown,
        };
    }

    private bool IsMirrored(string topic) => TopicPatterns.Match(patterns, topic);

    private bool IsMirrored(SourceGroup group) => group.Offsets.Keys.Any(key => IsMirrored(key.Topic));

    private async Task<List<SourceGroup>> ListKafkaGroupsAsync(
        Dictionary<string, CoordinatedGroup> listed, IReadOnlySet<string>? promoting, List<Difference> unknown,
        CancellationToken cancellationToken)
    {
        var groups = new List<SourceGroup>();
        foreach (var group in await consumers.ListAsync(listed, promoting, cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!listed.TryGetValue(group.Name, out var known) || group.Error is not null || !IsMirrored(group))
            {
                groups.Add(group);
                continue;
            }

            string[] topics = [.. group.Offsets.Keys.Select(static key => key.Topic).Distinct(StringComparer.Ordinal)];
            groups.Add(await SourceBrokers.AddMetadataAsync(group, known.Coordinator) with
            {
                Reads = group.Reads ?? (known.HasMembers ? topics : []),
            });
            if (known.IsStreams)
            {
                unknown.Add(Difference.Note($"group {group.Name} uses group.protocol=streams, which Walrus lacks: set it to classic"));
            }
        }

        foreach (var share in listed.Values.Where(static group => group.IsShare))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var queue = await brokers.DescribeShareGroupAsync(share, IsMirrored);
            if (CursorName.TryParse(queue.Name, out _) && !queue.Name.Any(char.IsWhiteSpace))
            {
                groups.Add(queue);
            }
            else if (IsMirrored(queue))
            {
                unknown.Add(Difference.Loss(
                    $"{queue.Title} is not copied, because a queue's name must be short and without white space: rename it"));
            }
        }

        return groups;
    }

    /// <summary>Replaces the share groups, whose finished records and delivery counts only the native protocol shows.</summary>
    private async Task<List<SourceGroup>> AddNativeAsync(
        List<SourceGroup> groups, WalrusSource walrus, IReadOnlySet<string>? promoting, List<Difference> unknown,
        CancellationToken cancellationToken)
    {
        var shares = groups.Where(static group => group.Kind == ReaderKind.ShareGroup)
            .ToDictionary(static group => group.Name, StringComparer.Ordinal);
        if (await walrus.TryListAsync(cancellationToken) is not { } native)
        {
            unknown.AddRange(await walrus.FindHiddenAsync(IsMirrored, shares.ContainsKey, cancellationToken));
            return groups;
        }

        groups.RemoveAll(static group => group.Kind == ReaderKind.ShareGroup);
        foreach (var reader in native.Where(static reader => reader.Kind != ReaderKind.ConsumerGroup))
        {
            var members = reader.Kind == ReaderKind.ShareGroup ? shares.GetValueOrDefault(reader.Name)?.Reads : null;
            string[] busy = [];
            if (reader.Kind != ReaderKind.Cursor && promoting is not null)
            {
                busy = await walrus.FindBusyTopicsAsync(reader, promoting, cancellationToken);
            }

            groups.Add(reader with { Reads = [.. members ?? [], .. busy] });
        }

        return groups;
    }
}
