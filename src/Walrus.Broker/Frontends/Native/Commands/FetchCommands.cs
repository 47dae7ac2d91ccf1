using System.Diagnostics;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>FETCH reads one record and READ reads record batches, at a position that the client specifies.</summary>
internal sealed class FetchCommands(FetchService fetch) : ICommandHandler
{
    public IEnumerable<RequestKind> Kinds => [RequestKind.Fetch, RequestKind.Read];

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => request.Kind switch
    {
        RequestKind.Fetch => Reply.OfAsync(fetch.ReadEntryAsync(PositionOf(request)), static found =>
            found.Entry is { } entry ? Reply.Fetched(entry.Offset.Next - found.Base, entry.Value) : Reply.Empty),
        RequestKind.Read => ReadAsync(
            PositionOf(request),
            Math.Min(request.BytesMax, PortableSegment.PieceBytesMax),
            request.SkipsHidden,
            request.ReadsUncommitted,
            request.ReadsRetries),
        _ => throw new UnreachableException(),
    };

    private static SegmentPosition PositionOf(in Request request) =>
        new(request.Topic, request.TopicId, request.Partition, request.Segment, request.Index);

    private async ValueTask<Reply> ReadAsync(
        SegmentPosition at, int bytesMax, bool skipsHidden, bool readsUncommitted, bool readsRetries) =>
        await fetch.ReadBatchesAsync(at, bytesMax, skipsHidden, readsUncommitted, readsRetries) switch
        {
            { Error: { } error } => Reply.Of(error),
            { Value: (var origin, { } read) } =>
                Reply.Batches(origin, RecordBatches.Within(read.Batches, bytesMax, hasFirst: true), read.Buffer),
            _ => Reply.Empty,
        };
}
