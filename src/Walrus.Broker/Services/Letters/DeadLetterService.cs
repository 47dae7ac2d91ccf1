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
    IClusterView view, OffsetResolver offsets, CommittedEnds ends, ClosedLetterStore store, Func<RecordMover> newMover, TimeProvider time)
{
    /// <summary>Must read the newest configs.</summary>
    public required Func<string, ValueTask<Result<QueueSettings>>> FindSettings { get; init; }

    /// <summary>Returns an error unless the topic has this queue.</summary>
    public required Func<TopicName, CursorName, ValueTask<BrokerError?>> CheckQueue { get; init; }

    public async ValueTask<Result<DeadLetterListDocument>> ListAsync(
        TopicName topic, ListDeadLettersRequest request, Func<TopicName, BrokerError?> authorizeRead)
    {
        if (request.Limit is < 0 or > LetterListing.LettersMax)
        {
            return BrokerError.Invalid($"invalid request: the limit must be from 0 to {LetterListing.LettersMax}");
        }

        LetterSelection selection = new(request.Filter);
        Result<LetterScan?> scan = await BeginAsync(topic, request.Group, request.From, selection, request.Until, authorizeRead);
        if (scan.Error is not null)
        {
            return scan.Error;
        }

        if (scan.Value is null)
        {
            return new DeadLetterListDocument(LetterTopics.DefaultOf(request.Group).Value, Total: 0, [], [], Ends: []);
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
        Result<LetterScan?> scan = await BeginAsync(topic, request.Group, from: null, new(request.Filter), request.Until, authorizeRead);
        if (scan.Error is not null)
        {
            return scan.Error;
        }

        if (scan.Value is null)
        {
            return new DeadLetterDiscardDocument(0);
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
        Result<LetterScan?> scan = await BeginAsync(topic, request.Group, request.From, selection, request.Until, authorizeRead);
        if (scan.Error is not null)
        {
            return scan.Error;
        }

        if (scan.Value is null)
        {
            return new DeadLetterRetryDocument(0, 0);
        }

        LetterQueue queue = scan.Value.Queue;
        if (CheckRetry(queue, request, selection) is { } invalid)
        {
            return invalid;
        }

        LetterRetry retry = new(scan.Value, request, store, newMover(), ends);
        BrokerError? error = await scan.Value.RunAsync(retry.RetryAsync, time);
        string edited = request.Value is null ? "" : " with an edited value";
        AuditScope.Current?.Record(
            $"republished {retry.Republished} dead letters of group {request.Group} to {topic}{edited}{Describe(request.Filter)}",
            error is null);
        if (error is not null && retry.Missing > 0)
        {
            return BrokerError.OutcomeUnknown($"{error.Message}; {retry.Missing} letters without a record were skipped");
        }

        if (error is not null)
        {
            return Partial(error, retry.Republished);
        }

        DeadLetterRetryDocument result = new(retry.Republished, retry.Missing, scan.Value.Continuation);
        if (result.Until is not null || !selection.IsAll || request is not { From: null, Limit: null })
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
        { Headers: not null } => ", selected by header",
        { Reason: not null } or { Pattern: not null } => ", selected by reason",
        { FromTime: not null } or { ToTime: not null } => ", selected by time",
        _ => "",
    };

    private BrokerError? CheckRetry(LetterQueue queue, RetryDeadLettersRequest request, LetterSelection selection)
    {
        if (view.State.Level < FormatLevel.Six)
        {
            return BrokerError.Invalid("invalid request: a retry needs format level 6; run `walrus-cli cluster level 6` first");
        }

        if (queue.Source.IsMirror)
        {
            return BrokerError.Invalid(MirrorTexts.ReadOnly(queue.Source.Name));
        }

        if (LetterRepublisher.FindProblem(queue.Source) is { } problem)
        {
            return BrokerError.Invalid($"invalid request: {problem}; process the letters in {queue.Letters.Name} with a consumer");
        }

        if (request.Limit < 1)
        {
            return BrokerError.Invalid("invalid request: the limit must be at least 1");
        }

        if (request.Value is { } value && (!selection.IsOneLetter || value.Length > LetterListing.ValueBytesMax))
        {
            return BrokerError.Invalid($"invalid request: an edit needs one letter, and at most {LetterListing.ValueBytesMax} bytes");
        }

        return null;
    }

    /// <summary>The value is null for a queue that has never had a letter.</summary>
    private async Task<Result<LetterScan?>> BeginAsync(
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

        Result<TopicName?> found = await FindLetterTopicAsync(topic, group, from);
        if (found is not { Error: null, Value: { } name })
        {
            return found.Map(static _ => default(LetterScan));
        }

        if (authorizeRead(name) is { } denied)
        {
            return denied;
        }

        Result<(TopicMetadata Topic, long[] Ends)> letters = await FindEndsAsync(name);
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

    private async Task<Result<TopicName?>> FindLetterTopicAsync(TopicName topic, string group, string? from)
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

        if ((LetterTopics.Find(view.State, group) ?? HostedLetters.FindTopic(view.State, topic.Value, group)?.Name) is { } name)
        {
            return name;
        }

        if (!GroupAdminService.TryParseName(group, out CursorName queue))
        {
            return BrokerError.Invalid(GroupErrors.InvalidGroupName(group));
        }

        BrokerError? unknown = await CheckQueue(topic, queue);
        return unknown is null ? default(TopicName?) : unknown;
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
