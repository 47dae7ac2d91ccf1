using System.Collections.Immutable;
using System.Diagnostics;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>The commands that consume records, and acknowledge, release or extend their deliveries.</summary>
internal sealed class DeliveryCommands(DeliveryService deliveries) : ICommandHandler
{
    public IEnumerable<RequestKind> Kinds =>
    [
        RequestKind.Get, RequestKind.Take, RequestKind.Receive, RequestKind.Ack,
        RequestKind.Release, RequestKind.Extend, RequestKind.Reject,
    ];

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => request.Kind switch
    {
        RequestKind.Get =>
            Reply.OfAsync(deliveries.NextAsync(request.Topic), static entry => entry is null ? Reply.Empty : Reply.Entry(entry.Value)),
        RequestKind.Take or RequestKind.Receive => ReadAsync(request.Kind, request.Topic, request.Group!, left),
        RequestKind.Ack or RequestKind.Release or RequestKind.Extend or RequestKind.Reject => SettleAsync(request),
        _ => throw new UnreachableException(),
    };

    private async ValueTask<Reply> ReadAsync(RequestKind kind, TopicName name, GroupRequest group, CancellationToken left) =>
        await deliveries.ReadAsync(kind, name, group, left) switch
        {
            { Error: { } error } => Reply.Of(error),
            { Value: (var topic, { Status: CursorStatus.Done } read) } =>
                Reply.Delivered(Entries(topic, read.Deliveries, kind == RequestKind.Take, group.IsWhole), read),
            _ => Reply.Empty,
        };

    private ValueTask<Reply> SettleAsync(in Request request)
    {
        List<(TopicId Topic, DeliveryReceipt Receipt)> receipts = new(request.Group!.Receipts.Count);
        foreach (string text in request.Group.Receipts)
        {
            if (!DeliveryReceipt.TryParse(text, out TopicId topic, out DeliveryReceipt receipt))
            {
                return new ValueTask<Reply>(Reply.Error(GroupErrors.InvalidReceipt(text)));
            }

            receipts.Add((topic, receipt));
        }

        return Reply.OfAsync(
            deliveries.SettleAsync(request.Kind, request.Topic, request.Group, receipts), static settled => Reply.Entry(settled.ToBytes()));
    }

    private static DeliveredEntry[] Entries(TopicId topic, ImmutableArray<QueueDelivery> deliveries, bool isAcknowledged, bool isWhole)
    {
        DeliveredEntry[] entries = new DeliveredEntry[deliveries.Length];
        for (int i = 0; i < entries.Length; i++)
        {
            (DeliveryReceipt receipt, int count, Entry entry) = deliveries[i];
            entries[i] = new DeliveredEntry(
                receipt.Partition.Value,
                receipt.Offset.Value,
                count,
                isAcknowledged ? DeliveredEntry.NoReceipt : receipt.ToText(topic),
                isWhole ? RecordBatchWriter.Write([entry.ToRecord()]) : entry.Value) { IsSuspect = deliveries[i].IsSuspect };
        }

        return entries;
    }
}
