using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Fetching;

/// <summary>Handles Fetch, with long polling and fetch sessions (KIP-227). Batches come from a local or a remote replica.</summary>
/// <param name="context">The node's services.</param>
/// <param name="sessionPartitionsMax">The maximum total number of partitions in this node's fetch sessions.</param>
internal sealed class FetchHandler(KafkaContext context, int sessionPartitionsMax = 500_000) : IKafkaHandler
{
    private readonly SessionQuota _quota = new(sessionPartitionsMax);
    private uint _sessions;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.Fetch];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        FetchRequest request = (FetchRequest)call.Fields;
        FetchSession session = call.FetchSession?.Take() ?? new FetchSession(context, _quota);
        FetchRun run = new(context, session, call);
        try
        {
            KafkaError error = request.IsIncremental ? session.Continue(request) : session.Restart(request, NextId(request));
            IReadOnlyList<FetchedTopic> topics = error == KafkaError.None ? await run.RunAsync() : [];
            bool isKept = call.FetchSession is not null && session.TryReserve();
            FetchResponse response = new(error, topics, request.IsReadCommitted)
            {
                Session = isKept && error == KafkaError.None ? session.Id : 0,
            };
            if (isKept)
            {
                call.FetchSession!.Keep(session, context.Time);
            }
            else
            {
                session.Dispose();
            }

            return new KafkaReply(response, run);
        }
        catch
        {
            run.Dispose();
            session.Dispose();
            throw;
        }
    }

    /// <summary>Returns a new fetch session ID if the request opens a session, and otherwise 0.</summary>
    private int NextId(FetchRequest request) =>
        request.SessionEpoch == 0 ? (int)(Interlocked.Increment(ref _sessions) % int.MaxValue) + 1 : 0;
}

/// <summary>Limits the partitions in all fetch sessions of a node. Thread-safe.</summary>
internal sealed class SessionQuota(int max)
{
    private int _used;

    /// <summary>Changes the number of partitions. Returns false, without a change, if an increase would exceed the limit.</summary>
    public bool TryAdd(int partitions)
    {
        if (Interlocked.Add(ref _used, partitions) <= max || partitions <= 0)
        {
            return true;
        }

        _ = Interlocked.Add(ref _used, -partitions);
        return false;
    }
}
