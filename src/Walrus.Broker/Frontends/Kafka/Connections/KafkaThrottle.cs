using Walrus.Broker.Frontends.Kafka.Access;
using Walrus.Broker.Security;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>
/// Applies byte quotas to Produce, Fetch and ShareFetch. As in KIP-219, the response is sent without delay and tells the client how long
/// its next request will be throttled.
/// </summary>
internal sealed class KafkaThrottle(KafkaAuthorizer requests, QuotaTracker quotas, TimeProvider time)
{
    /// <summary>
    /// The minimum wait of a throttled Fetch. It prevents a busy loop in a client that ignores the throttle time and has a short
    /// <c>fetch.max.wait.ms</c>.
    /// </summary>
    private static readonly TimeSpan FetchWaitMin = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc cref="IKafkaHandler.HandleAsync"/>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call) => call.Fields switch
    {
        ProduceRequest when quotas.Record(call.Session, QuotaKind.Produce, call.Frame.Length) is { Ticks: > 0 } throttle =>
            ProduceAsync(call, throttle),
        FetchRequest fetch when quotas.QuotaOf(call.Session, QuotaKind.Fetch) is { } quota => FetchAsync(call, fetch, quota),
        ShareFetchRequest { RecordsMax: > 0 } fetch when quotas.QuotaOf(call.Session, QuotaKind.Fetch) is { } quota =>
            FetchAsync(call, fetch, quota),
        _ => requests.HandleAsync(call),
    };

    private async ValueTask<KafkaReply> ProduceAsync(KafkaCall call, TimeSpan throttle)
    {
        KafkaReply reply = await requests.HandleAsync(call);
        return reply.Answer is ProduceResponse response ? reply with { Answer = response with { HeldBack = throttle } } : reply;
    }

    /// <summary>
    /// Handles a Fetch from a user with a quota. Throttling delays it no longer than an idle long poll would, so that later requests on the
    /// connection are not held up.
    /// </summary>
    private async ValueTask<KafkaReply> FetchAsync(KafkaCall call, FetchRequest fetch, long quota)
    {
        long began = time.GetTimestamp();
        if (await WaitAsync(call, fetch.WaitMax) is { TotalMilliseconds: >= 1 } throttle)
        {
            // This request's changes to the fetch session are not applied, although the client may assume so. Close the session.
            call.FetchSession?.Close();
            return new KafkaReply(new FetchResponse(KafkaError.None, [], fetch.IsReadCommitted) { HeldBack = throttle });
        }

        FetchRequest capped = fetch with
        {
            BytesMax = (int)Math.Min(fetch.BytesMax, quota),
            BytesMin = (int)Math.Min(fetch.BytesMin, quota),
            WaitMax = fetch.WaitMax - time.GetElapsedTime(began),
        };
        KafkaReply reply = await requests.HandleAsync(call with { Fields = capped, Frame = default, Memory = null });
        if (reply.Answer is not FetchResponse response)
        {
            return reply;
        }

        long bytes = response.Topics.Sum(static topic => topic.Partitions.Sum(static partition => (long)partition.Records.Length));
        return reply with { Answer = response with { HeldBack = quotas.Record(call.Session, QuotaKind.Fetch, bytes) } };
    }

    /// <summary>A throttled ShareFetch still applies its acknowledgements.</summary>
    private async ValueTask<KafkaReply> FetchAsync(KafkaCall call, ShareFetchRequest fetch, long quota)
    {
        bool isThrottled = (await WaitAsync(call, fetch.WaitMax)).TotalMilliseconds >= 1;
        fetch = fetch with { BytesMax = isThrottled ? 0 : (int)Math.Min(fetch.BytesMax, quota) };
        KafkaReply reply = await requests.HandleAsync(call with { Fields = fetch, Frame = default, Memory = null });
        if (reply.Answer is not ShareFetchResponse response)
        {
            return reply;
        }

        long bytes = response.Topics.SelectMany(static topic => topic.Partitions).Sum(static partition => (long)partition.Records.Length);
        return reply with { Answer = response with { Throttle = quotas.Record(call.Session, QuotaKind.Fetch, bytes) } };
    }

    /// <summary>Waits for the fetch quota, and returns the remaining throttle time.</summary>
    private async ValueTask<TimeSpan> WaitAsync(KafkaCall call, TimeSpan waitMax)
    {
        using CancellationTokenSource timeout = new(waitMax > FetchWaitMin ? waitMax : FetchWaitMin, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, call.StopWaiting);
        await quotas.WaitAsync(call.Session, QuotaKind.Fetch, either.Token);
        return quotas.Record(call.Session, QuotaKind.Fetch, 0);
    }
}
