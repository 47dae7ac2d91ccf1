using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>A single-record append being routed. Owns a copy of the value.</summary>
internal sealed class PendingAppend : PendingCall
{
    public PendingAppend(PartitionRouter router, PartitionId partition, in ReadOnlySequence<byte> value)
        : base(router, partition, AppendRequestCodec.HeaderBytes, checked((int)value.Length)) => value.CopyTo(Values.Span);

    public override MessageKind Kind => AppendService.Kind;

    public override bool HasOwnOrder => false;

    public override ValueTask<AppendOutcome> AppendHere(IPartitionAppender appender) =>
        appender.AppendAsync(Partition, new ReadOnlySequence<byte>(Values));

    protected override void WriteHead(Span<byte> into, in AppendRequestHeader header) =>
        AppendRequestCodec.Write(into, header);
}
