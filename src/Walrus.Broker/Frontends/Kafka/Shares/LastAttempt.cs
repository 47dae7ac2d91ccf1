using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>
/// Keeps the records of a group's other topics from a consumer while it holds a last attempt. Their queues have other coordinators, and
/// the consumer fetches them through other brokers. The pauses end with the record's lock at the latest.
/// </summary>
internal sealed class LastAttempt(SessionQueue queue, DeliveryReceipt receipt, long member, QueueSettings settings, QueueRouter groups)
{
    /// <summary>Returns false if the consumer may hold other records. The attempt is then deferred, and must not be delivered.</summary>
    public async Task<bool> TryBeginAsync(TimeProvider time)
    {
        TimeSpan duration = settings.Duration(QueueConfig.LockDuration);
        Task<bool> paused = PauseAsync(duration);
        await paused.WaitAsync(duration / 4, time, CancellationToken.None).Quietly();
        if (paused.IsCompleted && await paused)
        {
            return true;
        }

        _ = await groups.SettleAsync(new(QueueVerb.Defer, queue.Key) { Receipts = [receipt] }, CancellationToken.None);
        _ = await PauseAsync(TimeSpan.Zero);
        return false;
    }

    /// <summary>Makes the pauses follow the record's lock. Returns false once it has ended.</summary>
    public async Task<bool> UpdateAsync(TimeSpan now)
    {
        TimeSpan left = queue.LockedFor(receipt, now);
        _ = await PauseAsync(left);
        return left > TimeSpan.Zero;
    }

    private async Task<bool> PauseAsync(TimeSpan duration)
    {
        QueueRpcRequest request = new(QueueVerb.Pause, queue.Key) { Member = member, Cause = queue.Key.Topic, Visibility = duration };
        QueueRpcResponse[] responses = await Task.WhenAll(settings.ShareTopics.Remove(queue.Key.Topic).Select(other =>
            groups.CallAsync(request with { Key = queue.Key with { Topic = other } }, CancellationToken.None).AsTask()));
        return responses.All(static response => response.Status is CursorStatus.Done or CursorStatus.TopicGone);
    }
}
