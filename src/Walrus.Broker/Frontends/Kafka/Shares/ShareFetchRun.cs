using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>Executes one request of a share session, and collects its response.</summary>
internal sealed class ShareFetchRun(KafkaContext context, ShareGroupService shares, ShareSession session, KafkaCall call)
{
    private static readonly TimeSpan ProbeWait = TimeSpan.FromSeconds(2);

    private readonly ShareFetchRequest _request = (ShareFetchRequest)call.Fields;
    private readonly QueueSettings _settings = context.View.State.Queues.Of(session.Group.Value);
    private readonly Dictionary<(Guid Topic, int Partition), SharePartitionResponse> _results = [];

    private TimeSpan Now => context.Time.GetElapsedTime(0);

    private TimeSpan LockDuration => _settings.Duration(QueueConfig.LockDuration);

    /// <summary>Applies the request's acknowledgements. Can run beside a fetch of the session.</summary>
    public async Task AcknowledgeAsync()
    {
        foreach (ShareTopic<SharePartitionRequest> named in _request.Topics)
        {
            await AcknowledgeAsync(named);
        }

        await session.UpdateLastAttemptAsync(Now);
    }

    /// <summary>Adds the request's partitions to the session, and removes those that it forgets.</summary>
    public async Task UpdatePartitionsAsync()
    {
        foreach (ShareTopic<SharePartitionRequest> named in _request.Topics)
        {
            // The client names a partition only once, so it joins the session even if a grant is still missing.
            TopicMetadata? topic = context.FindById(named.Id);
            foreach (SharePartitionRequest added in named.Partitions.Where(one => (uint)one.Partition < topic?.Partitions.Length))
            {
                session.QueueOf(topic!).Add(added.Partition);
            }
        }

        foreach (ShareTopic<int> forgotten in _request.Forgotten)
        {
            session.Queues.GetValueOrDefault(forgotten.Id)?.Forget(forgotten.Partitions);
        }

        foreach ((Guid topic, SessionQueue _) in session.Queues.Where(static queue => queue.Value.IsUnused))
        {
            await session.RemoveAsync(topic);
        }
    }

    /// <summary>Acquires records of one topic. Returns null if there are none in time.</summary>
    public async Task<AcquiredBatches?> AcquireAsync(int records)
    {
        TimeSpan wait = TimeSpan.FromTicks(Math.Clamp(_request.WaitMax.Ticks, 0, QueueLimits.WaitMax.Ticks));
        List<(TopicMetadata Topic, SessionQueue Queue)> readable = FindReadable();
        try
        {
            // The memory is not held during the long poll. The response is charged when it exists.
            if (call.Responses is { } budget)
            {
                (await budget.AcquireAsync(QueueRpcRequest.GroupAnswerBytes, call.StopWaiting)).Dispose();
            }
        }
        catch (OperationCanceledException)
        {
            return null;
        }

        if (readable is [var only])
        {
            return await ReceiveAsync(only.Topic, only.Queue, records, wait);
        }

        // Long polls on several queues would acquire records that this response cannot take, and so waste their delivery attempts.
        for (TimeSpan deadline = Now + wait; ;)
        {
            foreach ((TopicMetadata topic, SessionQueue queue) in readable.OrderBy(static one => one.Queue.ServedAt))
            {
                if (await HasRecordsAsync(topic, queue) && await ReceiveAsync(topic, queue, records, TimeSpan.Zero) is { } batches)
                {
                    return batches;
                }

                queue.Probe ??= ProbeAsync(topic, queue);
            }

            if (deadline - Now is not { TotalMilliseconds: >= 1 } left || call.StopWaiting.IsCancellationRequested)
            {
                return null;
            }

            await (readable is [] ? Task.Delay(left, context.Time, call.StopWaiting)
                : Task.WhenAny(readable.Select(static one => one.Queue.Probe!)).WaitAsync(left, context.Time, call.StopWaiting)).Quietly();
        }
    }

    public ShareFetchResponse ToResponse() => _request.Respond(KafkaError.None) with
    {
        LockDuration = LockDuration,
        Topics =
        [
            .. _results.GroupBy(static result => result.Key.Topic, static result => result.Value)
                .Select(static topic => new ShareTopic<SharePartitionResponse>(topic.Key, [.. topic])),
        ],
    };

    private KafkaError Check(TopicMetadata? topic) =>
        topic is null or { IsInternal: true } ? KafkaError.UnknownTopicId
        : call.AllowsTopic(Operation.Read, topic.Name.Value) ? KafkaError.None
        : KafkaError.TopicAuthorizationFailed;

    private async Task AcknowledgeAsync(ShareTopic<SharePartitionRequest> named)
    {
        TopicMetadata? topic = context.FindById(named.Id);
        KafkaError error = Check(topic);
        Dictionary<int, KafkaError>? acknowledged = error == KafkaError.None
            ? await session.FindQueue(topic!).AcknowledgeAsync(named.Partitions, _request.IsRenewal, _settings, Now)
            : null;
        foreach ((int partition, IReadOnlyList<AcknowledgementBatch> batches) in named.Partitions)
        {
            bool exists = (uint)partition < topic?.Partitions.Length;
            _results[(named.Id, partition)] = new(partition)
            {
                Error = error != KafkaError.None || exists ? error : KafkaError.UnknownTopicOrPartition,
                AcknowledgeError = batches is [] ? KafkaError.None : acknowledged?[partition] ?? error,
            };
        }
    }

    /// <summary>Authorizes the session's topics again, because the grants may have changed.</summary>
    private List<(TopicMetadata Topic, SessionQueue Queue)> FindReadable()
    {
        List<(TopicMetadata, SessionQueue)> readable = [];
        foreach ((Guid id, SessionQueue queue) in session.Queues.Where(static one => one.Value.Partitions.Count > 0))
        {
            TopicMetadata? topic = context.FindById(id);
            if (Report(id, queue, Check(topic), reason: null))
            {
                readable.Add((topic!, queue));
            }
        }

        return readable;
    }

    /// <summary>Consumes the result of a finished probe.</summary>
    private async ValueTask<bool> HasRecordsAsync(TopicMetadata topic, SessionQueue queue)
    {
        if (queue.Probe is not { IsCompleted: true } probe)
        {
            return false;
        }

        queue.Probe = null;
        (CursorStatus status, string? reason) = await probe;
        return Report(topic.Uuid.Value, queue, SessionQueue.ErrorOf(status), reason) && status == CursorStatus.Done;
    }

    /// <summary>A probe outlives its request. It must end with the session, or it would create a deleted queue again.</summary>
    private Task<QueueRpcResponse> ProbeAsync(TopicMetadata topic, SessionQueue queue) =>
        SendAsync(topic, queue.RequestOf(QueueVerb.Probe, ProbeWait), session.Closing);

    /// <summary>Delays a long poll that ends at once without records, because the client would repeat it in a busy loop.</summary>
    private async Task<QueueRpcResponse> SendAsync(TopicMetadata topic, QueueRpcRequest request, CancellationToken stop)
    {
        TimeSpan earliest = Now + (request.Wait < ActiveQueue.GroupWatchPause ? request.Wait : ActiveQueue.GroupWatchPause);
        QueueRpcResponse response = await shares.AcquireAsync(topic, request, stop);
        if (response.Status != CursorStatus.Done && earliest - Now is { Ticks: > 0 } pause)
        {
            await Task.Delay(pause, context.Time, stop).Quietly();
        }

        return response;
    }

    private async Task<AcquiredBatches?> ReceiveAsync(TopicMetadata topic, SessionQueue queue, int records, TimeSpan wait)
    {
        QueueRpcRequest receive = queue.RequestOf(QueueVerb.Receive, wait) with
        {
            EntriesMax = records,
            BytesMax = Math.Min(_request.BytesMax, QueueRpcRequest.GroupAnswerBytes),
            Visibility = LockDuration,
        };
        QueueRpcResponse response = await SendAsync(topic, receive, call.StopWaiting);
        AcquiredBatches? batches = await HoldAsync(topic, queue, response);
        if (batches is { IsLarge: true })
        {
            batches.Lender = response;
        }
        else
        {
            response.Dispose();
        }

        return batches;
    }

    private async Task<AcquiredBatches?> HoldAsync(TopicMetadata topic, SessionQueue queue, QueueRpcResponse response)
    {
        if (!Report(topic.Uuid.Value, queue, SessionQueue.ErrorOf(response.Status), response.Reason) || response.Deliveries.IsEmpty)
        {
            return null;
        }

        QueueSettings current = context.View.State.Queues.Of(session.Group.Value);
        if (response.Deliveries is [var only] && only.Count >= current.Number(QueueConfig.DeliveryLimit)
            && !await session.TryBeginLastAttemptAsync(queue, only.Receipt, current, context.Time))
        {
            return null;
        }

        queue.Hold(response.Deliveries, Now, LockDuration);
        if (!Report(topic.Uuid.Value, queue, Check(topic), reason: null))
        {
            await queue.ReleaseAsync(static _ => true); // The grant was revoked during the long poll.
            return null;
        }

        AcquiredBatches batches = new(response.Deliveries, call.Responses);
        batches.Partitions.ForEach(partition => SetFetched(topic.Uuid.Value, partition));
        return batches;
    }

    /// <summary>Reports an error for each of a queue's partitions. Returns true if there is none.</summary>
    private bool Report(Guid topic, SessionQueue queue, KafkaError error, string? reason)
    {
        foreach (int partition in error == KafkaError.None ? [] : queue.Partitions)
        {
            SetFetched(topic, new(partition) { Error = error, Reason = reason });
        }

        return error == KafkaError.None;
    }

    private void SetFetched(Guid topic, SharePartitionResponse fetched) => _results[(topic, fetched.Partition)] =
        fetched with { AcknowledgeError = _results.GetValueOrDefault((topic, fetched.Partition))?.AcknowledgeError ?? KafkaError.None };
}
