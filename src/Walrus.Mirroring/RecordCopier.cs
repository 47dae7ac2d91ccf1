using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>
/// Copies records in rounds. The appends of one round and the next survey are in flight while the next round is read. Only
/// <see cref="Progress"/> is thread-safe.
/// </summary>
internal sealed class RecordCopier(MirrorContext context)
{
    private readonly TopicSurveyor _surveyor = new(context);
    private readonly List<(PartitionMirror Partition, Task<bool> Stored)> _inFlight = [];
    private readonly Dictionary<PartitionKey, PartitionMirror> _assigned = [];
    private Dictionary<PartitionKey, PartitionMirror> _partitions = [];
    private Dictionary<string, string> _sourceIds = [];
    private long? _surveyed;
    private volatile MirrorProgress? _progress;

    /// <summary>Null until the first survey has succeeded.</summary>
    public MirrorProgress? Progress => _progress;

    /// <summary>The uncompressed size of the batches that this process has sent.</summary>
    public long Bytes { get; private set; }

    /// <summary>Copies until the next survey has completed. Nothing keeps running after it returns or throws.</summary>
    /// <exception cref="MirrorException">The survey failed. The call can be repeated.</exception>
    public async Task<MirrorProgress> AdvanceAsync(CancellationToken cancellationToken)
    {
        Task<Survey>? survey = null;
        try
        {
            while (survey?.IsCompleted != true)
            {
                if (survey is null && (_surveyed is not { } last || context.Time.GetElapsedTime(last) >= context.Interval))
                {
                    survey = _surveyor.SurveyAsync(CaughtUpByTopic(), FindVerified(), cancellationToken);
                }

                await CopyRoundAsync(cancellationToken);
            }

            await AwaitAppendsAsync();
            return _progress = await ApplyAsync(await survey, cancellationToken);
        }
        finally
        {
            await Task.WhenAll([survey ?? Task.CompletedTask, .. _inFlight.Select(static append => append.Stored)])
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            _surveyed = context.Time.GetTimestamp();
        }
    }

    private Dictionary<long, DateTimeOffset> CaughtUpByTopic() => _partitions.Values.GroupBy(static partition => partition.TopicId)
        .ToDictionary(static topic => topic.Key, static topic => topic.Min(static partition => partition.CaughtUp));

    private HashSet<PartitionKey> FindVerified() =>
        [.. _partitions.Values.Where(static one => one.Progress is { IsVerified: true, Problem: null }).Select(static one => one.Key)];

    private async Task CopyRoundAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<SourceRead> reads = await context.Source.PollAsync(cancellationToken);
        await ConfirmTopicsAsync(reads, cancellationToken);
        await AwaitAppendsAsync();
        foreach (SourceRead read in reads)
        {
            PartitionMirror partition = _assigned[read.Partition];
            foreach (MirrorBatch batch in partition.Take(read, context.Time.GetUtcNow()))
            {
                if (context.IsDryRun)
                {
                    partition.Pause();
                    break;
                }

                AppendCondition condition = new(new TopicId(partition.TopicId), new Offset(batch.From), IsMirrored: true);
                _inFlight.Add((partition, context.Target.AppendAsync(read.Partition, condition, batch.Bytes, cancellationToken)));
                Bytes += batch.Bytes.Length;
            }
        }

        UnassignPaused();
    }

    /// <summary>A Kafka client keeps reading when a topic is recreated, so the topic ID is checked between reading and appending.</summary>
    private async Task ConfirmTopicsAsync(IReadOnlyList<SourceRead> reads, CancellationToken cancellationToken)
    {
        string[] topics = [.. reads.Select(static read => read.Partition.Topic).Distinct(StringComparer.Ordinal)];
        if (topics.Length == 0)
        {
            return;
        }

        IReadOnlyDictionary<string, string>? ids = null;
        string? error = null;
        try
        {
            ids = await context.Source.IdentifyAsync(topics, cancellationToken);
        }
        catch (MirrorException failure)
        {
            error = failure.Message;
        }

        foreach (SourceRead read in reads.Where(read => ids?.GetValueOrDefault(read.Partition.Topic) != _sourceIds[read.Partition.Topic]))
        {
            _assigned[read.Partition].Pause(error);
        }
    }

    private async Task AwaitAppendsAsync()
    {
        HashSet<PartitionMirror> failed = [];
        foreach ((PartitionMirror partition, Task<bool> stored) in _inFlight)
        {
            try
            {
                if (await stored)
                {
                    partition.OnAppended();
                }
                else if (!failed.Contains(partition))
                {
                    partition.OnConflict();
                }
            }
            catch (MirrorException failure)
            {
                _ = failed.Add(partition);
                partition.Pause(failure.Message);
            }
        }

        _inFlight.Clear();
    }

    private void UnassignPaused()
    {
        PartitionKey[] paused = [.. _assigned.Values.Where(static partition => !partition.IsReading).Select(static one => one.Key)];
        if (paused.Length > 0)
        {
            context.Source.Unassign(paused);
            Array.ForEach(paused, key => _assigned.Remove(key));
        }
    }

    private async Task<MirrorProgress> ApplyAsync(Survey survey, CancellationToken cancellationToken)
    {
        (TopicPair Topic, PartitionMirror[] Partitions)[] topics =
            [.. survey.Topics.Select(topic => (topic, topic.IsMirroring ? Observe(survey.Time, topic).ToArray() : []))];
        _partitions = topics.SelectMany(static topic => topic.Partitions).ToDictionary(static partition => partition.Key);
        _sourceIds = survey.Topics.Where(static topic => topic.IsMirroring)
            .ToDictionary(static topic => topic.Name, static topic => topic.Source!.Id, StringComparer.Ordinal);
        foreach (PartitionMirror ended in _assigned.Values.Except(_partitions.Values))
        {
            ended.Pause();
        }

        UnassignPaused();
        MirrorProgress progress = new(
            survey.Time, [.. topics.Select(static one => new TopicProgress(one.Topic, [.. one.Partitions.Select(part => part.Progress)]))]);
        foreach ((_, PartitionMirror[] partitions) in topics)
        {
            if (partitions.Where(one => one.ResumesAt is not null && !(context.IsDryRun && one.IsVerified)).ToArray() is [_, ..] idle)
            {
                await ResumeAsync(idle, cancellationToken);
            }
        }

        return progress;
    }

    private IEnumerable<PartitionMirror> Observe(DateTimeOffset time, TopicPair topic)
    {
        SourceTopic source = topic.Source!;
        MirrorTopicDocument target = topic.Target!;
        TimeSpan? tombstoneRetention = MirroredConfigs.TombstoneRetention(source);
        for (int number = 0; number < target.Ends.Count; number++)
        {
            PartitionKey key = new(topic.Name, number);
            PartitionMirror partition = _partitions.GetValueOrDefault(key) is { } known && known.TopicId == target.Id
                ? known
                : new PartitionMirror(key, target.Id, context.SkipsLost);
            partition.Observe(time, source.Partitions.ElementAtOrDefault(number), target, tombstoneRetention);
            yield return partition;
        }
    }

    /// <summary>Starts reading partitions of one topic.</summary>
    private async Task ResumeAsync(PartitionMirror[] partitions, CancellationToken cancellationToken)
    {
        Dictionary<int, long> ends = partitions.ToDictionary(static one => one.Key.Number, static one => one.ResumesAt!.Value);
        MirrorTailsDocument tails = await context.Target.SendAsync(
            new MirrorTailsRequest(partitions[0].Key.Topic, partitions[0].TopicId, ends), MirrorJson.Default.MirrorTailsDocument,
            cancellationToken);
        List<(PartitionKey, long)> starts = [];
        foreach (PartitionMirror partition in partitions)
        {
            if (!tails.Partitions.TryGetValue(partition.Key.Number, out LogTail? tail))
            {
                partition.Pause("the target cannot read the partition's last record");
                continue;
            }

            if (partition.Lost is { } lost)
            {
                context.Warn($"{partition.Key}: skipping {lost}, which the source has deleted");
            }

            starts.Add((partition.Key, partition.Resume(tail, context.Time.GetUtcNow())));
            _assigned.Add(partition.Key, partition);
        }

        context.Source.Assign(starts);
    }
}
