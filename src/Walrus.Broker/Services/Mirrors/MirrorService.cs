using System.Text.Json.Serialization.Metadata;
using Walrus.Broker.Memory;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>The target's side of <c>walrus-cli mirror</c>, apart from the appends.</summary>
internal sealed class MirrorService(IClusterView view, LogServices log, DataPlane data, MirroredGroups groups, TimeProvider time)
{
    private const int TailReadBytes = 256 * 1024;
    private const int TailReadsAtOnce = 8;

    private readonly ConditionalUpdater _updater =
        new(view, log.Metadata, _ => log.Lookup.TryCatchUpAsync(), MetadataError.ConfigurationChanged);

    /// <summary>Executes an authorized request against up-to-date metadata, and returns its JSON response.</summary>
    public async ValueTask<Result<MeasuredBytes>> ExecuteAsync(MirrorRequest request)
    {
        if (await log.Lookup.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        return request switch
        {
            MirrorListRequest list => Encode(await ListAsync(list.Patterns), MirrorJson.Default.MirrorListDocument),
            MirrorSyncRequest sync => Encode(await SyncAsync(sync), MirrorJson.Default.MirrorSyncDocument),
            MirrorTailsRequest tails => Encode(await FindTailsAsync(tails), MirrorJson.Default.MirrorTailsDocument),
            MirrorOffsetsRequest offsets => Encode(await StoreAsync(offsets), MirrorJson.Default.MirrorOffsetsDocument),
            MirrorConfigsRequest configs => Encode(await groups.ConfigureAsync(configs), MirrorJson.Default.MirrorConfigsDocument),
            RetentionPreviewRequest preview => Encode(await PreviewAsync(preview), MirrorJson.Default.RetentionPreviewDocument),
            MirrorPromotionRequest promote => await PromoteAsync(promote),
        };
    }

    private static Result<MeasuredBytes> Encode<T>(Result<T> result, JsonTypeInfo<T> type) =>
        result.Map(document => MeasuredBytes.OfJson(document, type));

    private async Task<Result<MirrorListDocument>> ListAsync(IReadOnlyList<string> patterns) => new MirrorListDocument(
        view.State.Cluster.ToString(),
        await Task.WhenAll(
            view.State.Topics.Values.Where(topic => !topic.IsInternal && TopicPatterns.Match(patterns, topic.Name.Value))
                .Select(DescribeAsync)));

    private async Task<Result<MeasuredBytes>> PromoteAsync(MirrorPromotionRequest request)
    {
        if (await _updater.UpdateAsync(state => MirrorPlans.Promote(state, request, time.GetUtcNow())) is { } error)
        {
            return error;
        }

        return new MeasuredBytes("{}"u8.ToArray());
    }

    private async Task<MirrorTopicDocument> DescribeAsync(TopicMetadata topic)
    {
        PartitionEnd?[] ends = [];
        if (topic.IsMirror)
        {
            (_, ends) = await log.Lookup.FindEndsAsync(topic, data.Ends);
        }

        MirrorState? mirror = topic.Configuration.Extra.Mirror;
        return new MirrorTopicDocument(
            topic.Name.Value, topic.Id.Value, mirror?.Source, mirror?.CaughtUpMs ?? 0, mirror?.PromotedEnd,
            [.. ends.Select(static end => end?.HighWatermark.Value)])
        {
            Starts = [.. topic.Partitions.Take(ends.Length).Select(static partition => partition.Start.Value)],
        };
    }

    private async Task<Result<MirrorSyncDocument>> SyncAsync(MirrorSyncRequest request)
    {
        if (request.DryRun)
        {
            return new MirrorSyncDocument(MirrorPlans.FindIgnored(request));
        }

        TopicName name = new(request.Topic);
        Result<TopicDefinition> definition = MirrorPlans.Define(view.State, request);
        if (definition.Error is not null)
        {
            return definition.Error;
        }

        if (log.Lookup.Find(name) is null)
        {
            Result<TopicCreationResult> created = await log.Topics.CreateAsync(definition.Value);
            if (created.Error is not null)
            {
                return created.Error;
            }
        }

        if (await _updater.UpdateAsync(state => MirrorPlans.Update(state, request, log.Topics.FindConfigProblem)) is { } updateError)
        {
            return updateError;
        }

        if (log.Lookup.Find(name) is { IsMirror: true } topic && topic.Partitions.Length < request.Starts.Count)
        {
            int missing = request.Starts.Count - topic.Partitions.Length;
            if (await log.Topics.AddPartitionsAsync(topic, missing, requested: null, isMirrored: true) is { } growthError)
            {
                return growthError;
            }
        }

        if (request.Trims is { Count: > 0 } trims && await TrimAsync(name, request.Source, trims) is { } trimError)
        {
            return trimError;
        }

        return new MirrorSyncDocument(MirrorPlans.FindIgnored(request));
    }

    /// <summary>Repeats the source's deletions, up to the high watermarks.</summary>
    private async Task<BrokerError?> TrimAsync(TopicName name, string source, IReadOnlyDictionary<int, long> trims)
    {
        if (log.Lookup.Find(name) is not { IsMirror: true } topic || topic.Configuration.Extra.Mirror!.Source != source)
        {
            return MirrorPlans.NotAMirror(name.Value);
        }

        PartitionEnd?[] ends = (await log.Lookup.FindEndsAsync(topic, data.Ends)).Ends;
        PartitionStart[] starts =
        [
            .. from trim in trims
               where trim.Value <= ends.ElementAtOrDefault(trim.Key)?.HighWatermark.Value && trim.Key < topic.Partitions.Length
               where trim.Value > topic.Partitions[trim.Key].Start.Value
               select new PartitionStart(topic.PartitionId(trim.Key), new Offset(trim.Value)),
        ];
        if (starts is [])
        {
            return null;
        }

        return await log.Topics.DeleteRecordsAsync([.. starts]);
    }

    private async Task<Result<MirrorTailsDocument>> FindTailsAsync(MirrorTailsRequest request)
    {
        Result<TopicMetadata> topic = FindMirror(request.Topic, request.Id, request.Ends);
        if (topic.Error is not null)
        {
            return topic.Error;
        }

        Dictionary<int, LogTail> tails = [];
        foreach (KeyValuePair<int, long>[] chunk in request.Ends.Chunk(TailReadsAtOnce))
        {
            Result<LogTail>[] found = await Task.WhenAll(chunk.Select(end => FindTailAsync(topic.Value, end.Key, end.Value)));
            foreach ((int index, Result<LogTail> tail) in found.Index().Where(static tail => tail.Item.Error is null))
            {
                tails[chunk[index].Key] = tail.Value;
            }
        }

        return new MirrorTailsDocument(tails);
    }

    /// <summary>Searches backwards in growing steps, because a log can end with any number of gaps and placeholders.</summary>
    private async Task<Result<LogTail>> FindTailAsync(TopicMetadata topic, int partition, long end)
    {
        long start = topic.Partitions[partition].Start.Value;
        long until = end;
        for (long step = 1; until > start; step *= 2)
        {
            Offset from = new(Math.Max(start, until - step));
            Result<RecordDigest?> last = await FindLastAsync(topic.PartitionId(partition), from, new Offset(until));
            if (last.Error is not null)
            {
                return last.Error;
            }

            if (last.Value is not null)
            {
                return new LogTail(start, last.Value);
            }

            until -= step;
        }

        return new LogTail(start, null);
    }

    private async Task<Result<RecordDigest?>> FindLastAsync(PartitionId partition, Offset from, Offset until)
    {
        RecordDigest? last = null;
        while (from < until)
        {
            PartitionRead read =
                await data.Reader.ReadBatchesAsync(partition, from, TailReadBytes, areStored: false, CancellationToken.None);
            byte[] batches = read.Batches.ToArray();
            read.Buffer?.Release();
            if (read.Status != PartitionReadStatus.Entries || RecordBatchReader.TryRead(batches, out Offset next) is not { } records
                || next <= from)
            {
                return BrokerError.EndUnavailable;
            }

            if (records.Where(record => record.Offset < until).ToArray() is [.., var found])
            {
                last = RecordDigest.Of(found);
            }

            from = next;
        }

        return last;
    }

    private async Task<Result<MirrorOffsetsDocument>> StoreAsync(MirrorOffsetsRequest request)
    {
        Result<TopicMetadata> topic = FindMirror(request.Topic, request.Id, request.Offsets);
        if (topic.Error is not null)
        {
            return topic.Error;
        }

        if (!request.IsFinal && !topic.Value.FollowsSourceAt(time.GetUtcNow()))
        {
            return BrokerError.Invalid($"invalid request: {MirrorState.Sealed} of {request.Topic}");
        }

        if (request.IsFinal && await _updater.UpdateAsync(state => MirrorPlans.Seal(state, request, time.GetUtcNow())) is { } unsealed)
        {
            return unsealed;
        }

        return await groups.StoreAsync(topic.Value, request);
    }

    private async Task<Result<RetentionPreviewDocument>> PreviewAsync(RetentionPreviewRequest request)
    {
        if (log.Lookup.Find(new TopicName(request.Topic)) is not { } topic)
        {
            return BrokerError.UnknownTopic(new TopicName(request.Topic));
        }

        RetentionBounds bounds = request.Bytes is null ? view.State.SettingsOf(topic).Retention : new(AgeMax: null, request.Bytes);
        if (!bounds.IsValid)
        {
            return BrokerError.Invalid($"invalid request: bytes must be from 1 to {Offset.NumberMax}");
        }

        if (await data.Retention.PreviewAsync(topic, bounds, CancellationToken.None) is not { } starts)
        {
            return BrokerError.Unavailable($"too few replicas of topic {topic.Name} respond; retry later");
        }

        return new RetentionPreviewDocument([.. starts.Select(static start => start.Value)]);
    }

    private Result<TopicMetadata> FindMirror(string name, long id, IReadOnlyDictionary<int, long> offsets)
    {
        if (log.Lookup.Find(new TopicName(name)) is not { IsMirror: true } topic || topic.Id.Value != id)
        {
            return MirrorPlans.NotAMirror(name);
        }

        if (offsets.Any(offset => (uint)offset.Key >= topic.Partitions.Length || offset.Value is < 0 or > Offset.NumberMax))
        {
            return BrokerError.Invalid($"invalid request: a partition or an offset of topic {name} is out of range");
        }

        return topic;
    }
}
