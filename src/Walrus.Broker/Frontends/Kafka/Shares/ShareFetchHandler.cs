using Walrus.Broker.Services;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>Handles ShareFetch and ShareAcknowledge. Any node serves any partition, because the queue has its own coordinator.</summary>
internal sealed class ShareFetchHandler(KafkaContext context, QueueServices queues) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.ShareFetch, ApiKey.ShareAcknowledge];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        (ShareFetchRequest request, ShareSessionHolder holder) = ((ShareFetchRequest)call.Fields, call.ShareSession!);
        ShareOutcome check = ShareErrors.CheckGroup(request.Group ?? "", context.View.State);
        check = check == default ? CheckSession(request, holder.Current) : check;
        if (check != default)
        {
            return new KafkaReply(request.Respond(check.Error, check.Reason));
        }

        if (!request.Topics.All(IsKnown) && !await context.Topics.TryCatchUpAsync())
        {
            // The client must name these partitions again, which it does on a new connection.
            return new KafkaReply(request.Respond(KafkaError.ShareSessionNotFound)) { EndsConnection = true };
        }

        if (request.Epoch == ShareFetchRequest.OpenEpoch)
        {
            await holder.CloseAsync();
            holder.Current = new ShareSession(new(request.Group!), request.MemberId!, queues.Groups, context.Data.Budgets.FetchSessions);
        }

        ShareSession session = holder.Current!;
        session.Advance(request);
        ShareFetchRun run = new(context, queues.Shares, session, call);
        await run.UpdateSessionAsync();
        if (request.Epoch == ShareFetchRequest.CloseEpoch)
        {
            await holder.CloseAsync();
            return new KafkaReply(run.ToResponse());
        }

        int records = request is { IsRenewal: false, BytesMax: > 0 } ? Math.Clamp(request.RecordsMax, 0, Limits.GroupEntriesMax) : 0;
        if (!session.TryReserve(records))
        {
            await holder.CloseAsync();
            return new KafkaReply(
                request.Respond(KafkaError.ShareSessionLimitReached, "the node's memory for sessions is full: raise --state-memory-bytes"));
        }

        AcquiredBatches? batches = records > 0 ? await run.AcquireAsync(records) : null;
        return new KafkaReply(run.ToResponse(), batches);
    }

    private static ShareOutcome CheckSession(ShareFetchRequest request, ShareSession? session) => request switch
    {
        { MemberId: null or "" } => new(KafkaError.InvalidRequest, "the member ID is empty"),
        { Epoch: ShareFetchRequest.OpenEpoch, IsFetch: false } => new(KafkaError.InvalidShareSessionEpoch),
        { Epoch: ShareFetchRequest.OpenEpoch } =>
            request.Topics.SelectMany(static topic => topic.Partitions).Any(static partition => partition.Acknowledgements.Count > 0)
                ? new(KafkaError.InvalidRequest, "the first request of a share session cannot acknowledge records")
                : default,
        _ when session is null || (session.Group.Value, session.MemberId) != (request.Group, request.MemberId) =>
            new(KafkaError.ShareSessionNotFound),
        { Epoch: not ShareFetchRequest.CloseEpoch } when request.Epoch != session.NextEpoch => new(KafkaError.InvalidShareSessionEpoch),
        _ => default,
    };

    private bool IsKnown(ShareTopic<SharePartitionRequest> named) =>
        context.FindById(named.Id) is { } topic && named.Partitions.All(at => at.Partition < topic.Partitions.Length);
}
