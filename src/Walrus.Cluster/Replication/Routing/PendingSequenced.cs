using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>A native idempotent batch being routed. Owns a copy of the values.</summary>
internal sealed class PendingSequenced : PendingCall
{
    private readonly int[] _lengths;
    private readonly ProducerStamp _stamp;

    public PendingSequenced(
        PartitionRouter router, PartitionId partition, in ProducerStamp stamp, ReadOnlySpan<int> lengths, in ReadOnlySequence<byte> values)
        : base(router, partition, SequencedRequestCodec.HeadBytes(lengths.Length), (int)values.Length, stamp.Id)
    {
        _stamp = stamp;
        _lengths = lengths.ToArray();
        values.CopyTo(Values.Span);
    }

    public override MessageKind Kind => AppendService.SequencedKind;

    public override bool HasOwnOrder => true;

    public override ValueTask<AppendOutcome> AppendHere(IPartitionAppender appender) =>
        appender.AppendAsync(Partition, new SequencedEntries(_stamp, _lengths, Values));

    protected override void WriteHead(Span<byte> into, in AppendRequestHeader header) =>
        SequencedRequestCodec.Write(into, header, _stamp, _lengths);
}
