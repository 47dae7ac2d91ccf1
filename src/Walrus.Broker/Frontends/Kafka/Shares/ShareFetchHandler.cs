using Walrus.Broker.Services;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>Handles ShareFetch and ShareAcknowledge. Any node serves any partition, because the queue has its own coordinator.</summary>
internal sealed class ShareFetchHandler(KafkaContext context, QueueServices queues) : IKafkaHandler
{
    private readonly ShareSessions _sessions = new();

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.ShareFetch, ApiKey.ShareAcknowledge];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        ShareFetchRequest request = (ShareFetchRequest)call.Fields;
        ShareOutcome check = ShareErrors.CheckGroup(request.Group ?? "");
        check = check == default ? Validate(request) : check;
        if (check != default)
        {
            return new KafkaReply(request.Respond(check.Error, check.Reason));
        }

        (ShareSession? session, KafkaError error) = await FindSessionAsync(call, request);
        if (session is null)
        {
            return new KafkaReply(request.Respond(error));
        }

        if (!request.Topics.All(IsKnown) && !await context.Topics.TryCatchUpAsync())
        {
            // The client must name these partitions again, which it does in a new session.
            await _sessions.CloseAsync(session);
            return new KafkaReply(request.Respond(KafkaError.ShareSessionNotFound)) { EndsConnection = true };
        }

        bool closes = request.Epoch == ShareFetchRequest.CloseEpoch;
        KafkaReply reply = request.IsFetch && !closes
            ? await session.FetchAsync(() => FetchAsync(call, session))
            : await AcknowledgeAsync(call, session);
        if (closes || reply.Answer is ShareFetchResponse { Error: KafkaError.ShareSessionLimitReached })
        {
            await _sessions.CloseAsync(session);
        }

        return reply;
    }

    private static ShareOutcome Validate(ShareFetchRequest request) => request switch
    {
        { MemberId: null or "" } => new(KafkaError.InvalidRequest, "the member ID is empty"),
        { Epoch: ShareFetchRequest.OpenEpoch, IsFetch: false } => new(KafkaError.InvalidShareSessionEpoch),
        { Epoch: ShareFetchRequest.OpenEpoch }
            when request.Topics.SelectMany(static topic => topic.Partitions).Any(static one => one.Acknowledgements.Count > 0) =>
            new(KafkaError.InvalidRequest, "the first request of a share session cannot acknowledge records"),
        _ => default,
    };

    private async Task<(ShareSession? Session, KafkaError Error)> FindSessionAsync(KafkaCall call, ShareFetchRequest request)
    {
        ShareSessionKey key = new(call.Session.User, request.Group!, request.MemberId!);
        if (request.Epoch != ShareFetchRequest.OpenEpoch)
        {
            return _sessions.Continue(key, request.Epoch);
        }

        ShareSession session = new(key, queues.Groups, context.Data.Budgets.FetchSessions);
        await _sessions.OpenAsync(session, call.ShareSessions!);
        return (session, KafkaError.None);
    }

    private async Task<KafkaReply> AcknowledgeAsync(KafkaCall call, ShareSession session)
    {
        ShareFetchRun run = new(context, queues.Shares, session, call);
        await run.AcknowledgeAsync();
        return new KafkaReply(run.ToResponse());
    }

    private async Task<KafkaReply> FetchAsync(KafkaCall call, ShareSession session)
    {
        ShareFetchRequest request = (ShareFetchRequest)call.Fields;
        if (session.Closing.IsCancellationRequested)
        {
            return new KafkaReply(request.Respond(KafkaError.ShareSessionNotFound));
        }

        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(call.StopWaiting, session.Closing);
        ShareFetchRun run = new(context, queues.Shares, session, call with { StopWaiting = stop.Token });
        await run.AcknowledgeAsync();
        await run.UpdatePartitionsAsync();
        int records = request is { IsRenewal: false, BytesMax: > 0 } ? Math.Clamp(request.RecordsMax, 0, QueueLimits.EntriesMax) : 0;
        if (!session.TryReserve(records))
        {
            return new KafkaReply(
                request.Respond(KafkaError.ShareSessionLimitReached, "the node's memory for sessions is full: raise --state-memory-bytes"));
        }

        AcquiredBatches? batches = records > 0 ? await run.AcquireAsync(records) : null;
        return new KafkaReply(run.ToResponse(), batches);
    }

    private bool IsKnown(ShareTopic<SharePartitionRequest> named) =>
        context.FindById(named.Id) is { } topic && named.Partitions.All(at => at.Partition < topic.Partitions.Length);
}
