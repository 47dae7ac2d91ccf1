using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Commands.Groups;

/// <summary>
/// <c>TAKE</c> and <c>RECEIVE</c>: the next entries of a consumer group, of all partitions, for good or to be acknowledged. A request that waits holds up the
/// answers behind it on its connection, and nothing else.
/// </summary>
internal sealed class GroupReadHandler(RequestKind kind, TopicLookup topics, ConsumerGroups groups, TimeProvider time) : ICommandHandler
{
    public RequestKind Kind => kind;

    public ValueTask<Reply> HandleAsync(in Request request) => HandleAsync(request, CancellationToken.None);

    public ValueTask<Reply> HandleAsync(in Request request, CancellationToken left) => topics.Find(request.Topic) is { } topic
        ? ReadAsync(topic, request.Group!, left)
        : FindAndReadAsync(request.Topic, request.Group!, left);

    private async ValueTask<Reply> FindAndReadAsync(TopicName name, GroupRequest group, CancellationToken left)
    {
        TopicSearch search = await topics.FindAsync(name);
        return search.Topic is { } topic ? await ReadAsync(topic, group, left) : search.NotFound;
    }

    private async ValueTask<Reply> ReadAsync(TopicMetadata topic, GroupRequest group, CancellationToken left)
    {
        GroupAnswer read;
        try
        {
            read = await (group.Wait == TimeSpan.Zero ? CallAsync(topic.Id, group, CancellationToken.None) : WaitAsync(topic.Id, group, left));
        }
        catch (OperationCanceledException)
        {
            return Reply.Error(ErrorTexts.OutcomeUnknown("its client left while it waited"));
        }

        return read.Fate switch
        {
            CursorFate.Done => Reply.Delivered(Entries(topic.Id, read.Deliveries, kind == RequestKind.Take), read),
            CursorFate.Empty => Reply.Empty,
            _ => GroupReplies.Failure(read.Fate, topic.Name, read.Reason),
        };
    }

    /// <summary>
    /// Ends with the connection: what came later would reach no consumer, and be lost (TAKE) or held back for its time (RECEIVE). But a client may close its
    /// side right behind its last request, and still gets what is there.
    /// </summary>
    private async ValueTask<GroupAnswer> WaitAsync(TopicId topic, GroupRequest group, CancellationToken left)
    {
        long began = time.GetTimestamp();
        using CancellationTokenSource over = new(Timeout.InfiniteTimeSpan, time);
        await using CancellationTokenRegistration leaving = left.UnsafeRegister(
            _ =>
            {
                TimeSpan looks = Limits.GroupLookMin - time.GetElapsedTime(began);
                if (looks > TimeSpan.Zero)
                {
                    over.CancelAfter(looks);
                }
                else
                {
                    over.Cancel();
                }
            },
            null);
        return await CallAsync(topic, group, over.Token);
    }

    private ValueTask<GroupAnswer> CallAsync(TopicId topic, GroupRequest group, CancellationToken cancellationToken) => kind == RequestKind.Take
        ? groups.TakeAsync(topic, group.Group, group.EntriesMax, group.Wait, cancellationToken)
        : groups.ReceiveAsync(topic, group.Group, group.EntriesMax, group.Visibility, group.Wait, cancellationToken);

    private static DeliveredEntry[] Entries(TopicId topic, ImmutableArray<GroupDelivery> deliveries, bool isForGood)
    {
        DeliveredEntry[] entries = new DeliveredEntry[deliveries.Length];
        for (int i = 0; i < entries.Length; i++)
        {
            (DeliveryReceipt receipt, int count, Entry entry) = deliveries[i];
            entries[i] = new DeliveredEntry(receipt.Partition.Value, receipt.Offset.Value, count, isForGood ? DeliveredEntry.NoReceipt : receipt.ToText(topic), entry.Value);
        }

        return entries;
    }
}
