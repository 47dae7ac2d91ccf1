using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>
/// Lists, retries and discards a queue's open dead letters (docs/internals/decisions/0069-open-dead-letters.md). Each method calls
/// <c>authorizeRead</c> with the dead-letter topic.
/// </summary>
internal sealed class DeadLetterService(
    IClusterView view, OffsetResolver offsets, ClosedLetterStore store, Func<RecordMover> newMover, TimeProvider time)
{
    /// <summary>Must read the newest configs.</summary>
    public required Func<string, ValueTask<Result<QueueSettings>>> FindSettings { get; init; }

    public async ValueTask<Result<DeadLetterListDocument>> ListAsync(
        TopicName topic, ListDeadLettersRequest request, Func<TopicName, BrokerError?> authorizeRead)
    {
        if (request.Limit is < 0 or > LetterListing.LettersMax)
        {
            return BrokerError.Invalid($"invalid request: the limit must be from 0 to {LetterListing.LettersMax}");
        }

        LetterSelection selection = new(request.Filter);
        Result<LetterScan> scan = await BeginAsync(topic, request.Group, request.From, selection, request.Until, authorizeRead);
        if (scan.Error is not null)
        {
            return scan.Error;
        }

        LetterListing listing = new(request.Limit, hasWholeValue: selection.IsOneLetter);
        BrokerError? error = await scan.Value.RunAsync(AddAsync, time);
        return error is null ? listing.ToDocument(scan.Value) : error;

        Task<BrokerError?> AddAsync(LetterPage page)
        {
            foreach (OpenLetter letter in page.Selected)
            {
                listing.Add(page.Partition.Number.Value, letter);
            }

            return Task.FromResult<BrokerError?>(null);
        }
    }

    public async ValueTask<Result<DeadLetterDiscardDocument>> DiscardAsync(
        TopicName topic, DiscardDeadLettersRequest request, Func<TopicName, BrokerError?> authorizeRead)
    {
        Result<LetterScan> scan = await BeginAsync(topic, request.Group, from: null, new(request.Filter), request.Until, authorizeRead);
        if (scan.Error is not null)
        {
            return scan.Error;
        }

        long discarded = 0;
        BrokerError? error = await scan.Value.RunAsync(CloseAsync, time);
        AuditScope.Current?.Record(
            $"discarded {discarded} dead letters of group {request.Group} of {topic}{Describe(request.Filter)}", error is null);
        return error is null ? new DeadLetterDiscardDocument(discarded, scan.Value.Continuation) : Partial(error, discarded);

        async Task<BrokerError?> CloseAsync(LetterPage page)
        {
            HashSet<Offset> closing = [.. page.Selected.Select(static letter => letter.Offset)];
            List<OffsetRange> ranges = page.Closed.Close(page.Scanned, page.Open.Select(static letter => letter.Offset), closing);
            BrokerError? unsaved = await store.CloseAsync(scan.Value.Queue, page.Partition, ranges);
            if (unsaved is null)
            {
                discarded += closing.Count;
            }

            return unsaved;
        }
    }

    public async ValueTask<Result<DeadLetterRetryDocument>> RetryAsync(
        TopicName topic, RetryDeadLettersRequest request, Func<TopicName, BrokerError?> authorizeRead)
    {
        LetterSelection selection = new(request.Filter);
        Result<LetterScan> scan = await BeginAsync(topic, request.Group, request.From, selection, request.Until, authorizeRead);
        if (scan.Error is not null)
        {
            return scan.Error;
        }

        if (CheckRetry(scan.Value.Queue, request, selection) is { } invalid)
        {
            return invalid;
        }

        LetterQueue queue = scan.Value.Queue;
        Result<(TopicMetadata Topic, long[] Ends)> source = await FindEndsAsync(topic);
        if (source.Error is not null)
        {
            return source.Error;
        }

        LetterRepublisher republisher = new(queue, source.Value.Ends, request.Value, store, newMover());
        BrokerError? error = await scan.Value.RunAsync(republisher.RepublishAsync, time);
        string edited = request.Value is null ? "" : " with an edited value";
        AuditScope.Current?.Record(
            $"republished {republisher.Republished} dead letters of group {request.Group} to {topic}{edited}{Describe(request.Filter)}",
            error is null);
        if (error is not null && republisher.Missing > 0)
        {
            return BrokerError.OutcomeUnknown($"{error.Message}; {republisher.Missing} letters without a record were skipped");
        }

        if (error is not null)
        {
            return Partial(error, republisher.Republished);
        }

        DeadLetterRetryDocument result = new(republisher.Republished, republisher.Missing, scan.Value.Continuation);
        if (result.Until is not null || !selection.IsAll || request.From is not null)
        {
            return result;
        }

        return result with { HostedTopic = await FindHostedTopicAsync(topic, request.Group, queue.Letters.Name) };
    }

    /// <summary>An unavailable error would guarantee that nothing has changed.</summary>
    private static BrokerError Partial(BrokerError error, long done) =>
        error.Code == BrokerErrorCode.Unavailable && done > 0 ? BrokerError.OutcomeUnknown(error.Message) : error;

    /// <summary>Omits the key and the reason, which can contain a record's data.</summary>
    private static string Describe(DeadLetterFilter? filter) => filter switch
    {
        { Letters: { } letters } => $": {string.Join(' ', letters.Take(20).Select(static id => $"{id.Partition}:{id.Offset}"))}",
        { Key: not null } => ", selected by key",
        { Reason: not null } or { Pattern: not null } => ", selected by reason",
        { FromTime: not null } or { ToTime: not null } => ", selected by time",
        _ => "",
    };

    private static BrokerError? CheckRetry(LetterQueue queue, RetryDeadLettersRequest request, LetterSelection selection)
    {
        if (queue.Source.Configuration.Extra.IsCompacted)
        {
            return BrokerError.Invalid(
                $"invalid request: topic {queue.Source.Name} is compacted, so republished records would replace newer values of their "
                    + $"keys; process the letters in {queue.Letters.Name} with a consumer");
        }

        if (request.Value is { } value && (!selection.IsOneLetter || value.Length > LetterListing.ValueBytesMax))
        {
            return BrokerError.Invalid($"invalid request: an edit needs one letter, and at most {LetterListing.ValueBytesMax} bytes");
        }

        return null;
    }

    private async Task<Result<LetterScan>> BeginAsync(
        TopicName topic,
        string group,
        string? from,
        LetterSelection selection,
        IReadOnlyList<long>? until,
        Func<TopicName, BrokerError?> authorizeRead)
    {
        if (selection.Problem is { } problem)
        {
            return BrokerError.Invalid($"invalid request: {problem}");
        }

        Result<TopicName> name = await FindLetterTopicAsync(topic, group, from);
        if (name.Error is not null)
        {
            return name.Error;
        }

        if (authorizeRead(name.Value) is { } denied)
        {
            return denied;
        }

        Result<(TopicMetadata Topic, long[] Ends)> letters = await FindEndsAsync(name.Value);
        if (letters.Error is not null)
        {
            return letters.Error;
        }

        if (view.State.FindTopic(topic) is not { } source)
        {
            return BrokerError.UnknownTopic(topic);
        }

        if (until is null && await FindOpenTransactionAsync(letters.Value.Topic, letters.Value.Ends) is { } blocked)
        {
            return blocked;
        }

        return new LetterScan(new LetterQueue(source, group, letters.Value.Topic), letters.Value.Ends, until, selection, store, newMover());
    }

    private async Task<Result<TopicName>> FindLetterTopicAsync(TopicName topic, string group, string? from)
    {
        if (from is not null)
        {
            return TopicName.TryParse(from, out TopicName given) ? given : BrokerError.Invalid("invalid request: from is not a topic name");
        }

        Result<QueueSettings> settings = await FindSettings(group);
        if (settings.Error is not null)
        {
            return settings.Error;
        }

        if ((settings.Value.DeadLetterTopic ?? HostedLetters.FindTopic(view.State, topic.Value, group)?.Name) is { } name)
        {
            return name;
        }

        return BrokerError.Invalid(
            $"invalid request: group {group} has no dead-letter topic; check the group's name, or set {QueueConfig.DeadLetterTopic.Name}");
    }

    private async Task<Result<(TopicMetadata Topic, long[] Ends)>> FindEndsAsync(TopicName topic)
    {
        Result<(TopicMetadata Topic, PartitionOffsetDocument[] Offsets)> found =
            await offsets.ResolveAsync(topic, new LogPosition(LogPositionKind.End), partitions: null);
        return found.Map(static one => (one.Topic, Array.ConvertAll(one.Offsets, static at => at.End)));
    }

    /// <summary>Returns the topic of <see cref="HostedLetters"/>, unless it is known to have no open letters.</summary>
    private async Task<string?> FindHostedTopicAsync(TopicName topic, string group, TopicName retried)
    {
        if (HostedLetters.FindTopic(view.State, topic.Value, group) is not { } hosted || hosted.Name == retried)
        {
            return null;
        }

        ListDeadLettersRequest count = new(topic.Value, group, Limit: 0) { From = hosted.Name.Value };
        Result<DeadLetterListDocument> open = await ListAsync(topic, count, authorizeRead: static _ => null);
        return open.Error is null && open.Value is { Total: 0, Until: null } ? null : hosted.Name.Value;
    }

    /// <summary>Letters behind an open transaction are not readable, and the request would appear complete without them.</summary>
    private async Task<BrokerError?> FindOpenTransactionAsync(TopicMetadata letters, long[] ends)
    {
        RecordMover mover = newMover();
        for (int number = 0; number < ends.Length; number++)
        {
            if (await mover.ReadAsync(letters.PartitionId(number), new Offset(ends[number])) is { Undecided: { } open })
            {
                return BrokerError.Invalid(
                    $"invalid request: {letters.Name}/{number} has an open transaction at offset {open}; retry when it has ended");
            }
        }

        return null;
    }
}
