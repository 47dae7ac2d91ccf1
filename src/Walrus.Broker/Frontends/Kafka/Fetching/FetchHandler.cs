using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Fetching;

/// <summary>Handles Fetch, with long polling and fetch sessions (KIP-227). Batches come from a local or a remote replica.</summary>
internal sealed class FetchHandler(KafkaContext context) : IKafkaHandler
{
    private uint _sessions;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.Fetch];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        FetchRequest request = (FetchRequest)call.Fields;
        FetchSession session = call.FetchSession?.Take() ?? new FetchSession(context);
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
