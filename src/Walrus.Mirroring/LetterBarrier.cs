using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>
/// Delays a queue's progress until the target has the records that the progress relies on. A failed job relies on its dead letter, and
/// a retried letter on the job's copy. Otherwise, a forced promotion would leave a job in neither topic. Not thread-safe.
/// </summary>
internal sealed class LetterBarrier(MirrorContext context, bool awaitsAbsentTopics)
{
    private const int TopicsPerRequest = 1_000;

    /// <summary>A busy queue always waits for a round or two. Only a longer wait is a problem.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);

    private Dictionary<string, Gate> _gates = [];

    /// <summary>Returns the groups with the progress that may be copied, and a problem for each queue that waits too long.</summary>
    /// <remarks>A promotion's copy (<paramref name="isFinal"/>) takes the whole progress, so any wait is a problem.</remarks>
    public async Task<(List<SourceGroup> Groups, List<string> Problems)> AdmitAsync(
        SourceReaders readers, bool isFinal, CancellationToken cancellationToken)
    {
        SourceGroup[] queues = [.. readers.Groups.Where(static group => group.Kind is ReaderKind.NativeGroup or ReaderKind.ShareGroup)];
        ILookup<string, string> jobTopics = queues
            .SelectMany(TopicsOf, (queue, topic) => (Letters: LetterTopicOf(readers, queue), Jobs: topic))
            .ToLookup(static pair => pair.Letters, static pair => pair.Jobs, StringComparer.Ordinal);
        Dictionary<string, Gate> earlier = isFinal ? [] : _gates;
        Dictionary<string, Gate> gates = new(StringComparer.Ordinal);
        foreach (SourceGroup queue in queues.Where(queue => TopicsOf(queue).Any(topic => TopicPatterns.Match(context.Patterns, topic))))
        {
            Gate gate = earlier.GetValueOrDefault(queue.Title) ?? new Gate(context.Time.GetTimestamp());
            string[] topics = [LetterTopicOf(readers, queue), .. TopicsOf(queue).SelectMany(topic => jobTopics[topic])];
            gate.Observe(queue, topics, context.Time.GetTimestamp());
            gates[queue.Title] = gate;
        }

        await CompareEndsAsync([.. gates.Values.Where(static gate => !gate.IsOpen)], cancellationToken);
        _gates = gates;
        List<SourceGroup> groups = [.. readers.Groups.Select(group => gates.GetValueOrDefault(group.Title)?.Limit(group) ?? group)];
        List<string> problems =
        [
            .. from gate in gates
               where gate.Value.Missing is not null && (isFinal || context.Time.GetElapsedTime(gate.Value.Since) > WaitMax)
               select $"{gate.Key}: its offsets wait for topic {gate.Value.Missing}, whose copy is missing or behind: mirror it too",
        ];
        return (groups, problems);
    }

    private static IEnumerable<string> TopicsOf(SourceGroup queue) =>
        queue.Offsets.Keys.Select(static key => key.Topic).Distinct(StringComparer.Ordinal);

    private static string LetterTopicOf(SourceReaders readers, SourceGroup queue) =>
        readers.Configs.GetValueOrDefault(queue.Name)?.GetValueOrDefault("errors.deadletterqueue.topic.name") ?? $"{queue.Name}.dead";

    /// <summary>The source's ends are read after the groups, so they include every record that the groups' progress relies on.</summary>
    private async Task CompareEndsAsync(Gate[] gates, CancellationToken cancellationToken)
    {
        IEnumerable<string> names =
            gates.SelectMany(static gate => gate.Topics).Distinct(StringComparer.Ordinal).Where(name => TopicName.TryParse(name, out _));
        Dictionary<string, MirrorTopicDocument> copies = new(StringComparer.Ordinal);
        List<SourceTopic> sources = [];
        foreach (string[] some in names.Chunk(TopicsPerRequest))
        {
            MirrorListDocument list =
                await context.Target.SendAsync(new MirrorListRequest(some), MirrorJson.Default.MirrorListDocument, cancellationToken);
            foreach (MirrorTopicDocument topic in list.Topics)
            {
                copies[topic.Topic] = topic;
            }

            if (Array.FindAll(some, IsAwaited) is [_, ..] awaited)
            {
                SourceCluster source = await context.Source.DescribeAsync(awaited, cancellationToken);
                sources.AddRange(source.Topics);
            }
        }

        ILookup<string, SourceTopic> sourcesByName = sources.ToLookup(static topic => topic.Name, StringComparer.Ordinal);
        foreach (Gate gate in gates)
        {
            gate.Advance([.. gate.Topics.SelectMany(name => sourcesByName[name])], HasCopied, context.Time.GetTimestamp());
        }

        // Another process may mirror the topic.
        bool IsAwaited(string name) => copies.TryGetValue(name, out MirrorTopicDocument? copy)
            ? copy is { Source: not null, PromotedEnd: null }
            : awaitsAbsentTopics || TopicPatterns.Match(context.Patterns, name);

        bool HasCopied(SourceTopic topic) => !IsAwaited(topic.Name) || topic.Partitions.Index().All(partition =>
            partition.Item?.End <= (copies.GetValueOrDefault(topic.Name)?.Ends.ElementAtOrDefault(partition.Index) ?? 0));
    }

    /// <summary>One queue's admitted offsets, and the next ones with the end offsets that they wait for. No I/O.</summary>
    private sealed class Gate(long created)
    {
        private Dictionary<PartitionKey, long> _current = [];
        private Dictionary<PartitionKey, long>? _admitted;
        private (Dictionary<PartitionKey, long> Offsets, SourceTopic[] Ends)? _waiting;

        /// <summary>The topics that may have records on which the queue's progress relies.</summary>
        public string[] Topics { get; private set; } = [];

        /// <summary>True if all of the current progress is admitted.</summary>
        public bool IsOpen { get; private set; }

        /// <summary>A topic whose copy lacks records, or null.</summary>
        public string? Missing { get; private set; }

        /// <summary>When progress was last admitted.</summary>
        public long Since { get; private set; } = created;

        public void Observe(SourceGroup queue, string[] topics, long now)
        {
            _current = queue.Offsets.ToDictionary(
                static offset => offset.Key,
                offset => OffsetCopier.SkipFinished(offset.Value, queue.Details.GetValueOrDefault(offset.Key)));
            Topics = [.. topics.Distinct(StringComparer.Ordinal)];
            IsOpen = _admitted is not null && _current.All(offset => offset.Value <= _admitted.GetValueOrDefault(offset.Key, -1));
            if (IsOpen)
            {
                Admit(_current, now);
                Missing = null;
            }
        }

        public void Advance(SourceTopic[] ends, Func<SourceTopic, bool> hasCopied, long now)
        {
            if (_waiting is var (offsets, awaited) && awaited.All(hasCopied))
            {
                Admit(offsets, now);
            }

            Missing = ends.FirstOrDefault(topic => !hasCopied(topic))?.Name;
            IsOpen = Missing is null;
            if (IsOpen)
            {
                Admit(_current, now);
            }
            else if (!ends.Any(static topic => topic.Partitions.Contains(null)))
            {
                _waiting ??= (_current, ends);
            }
        }

        /// <summary>A rewind is copied at once.</summary>
        public SourceGroup Limit(SourceGroup queue) => IsOpen ? queue : queue with
        {
            Offsets = (_admitted ?? []).Where(offset => _current.ContainsKey(offset.Key))
                .ToDictionary(static offset => offset.Key, offset => Math.Min(offset.Value, _current[offset.Key])),
            Details = new Dictionary<PartitionKey, OffsetDetails>(),
            Lags = new Dictionary<PartitionKey, long>(),
        };

        private void Admit(Dictionary<PartitionKey, long> offsets, long now)
        {
            _admitted = offsets;
            _waiting = null;
            Since = now;
        }
    }
}
