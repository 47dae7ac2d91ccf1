using System.Buffers.Binary;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>An encoded batch being routed. Owns a copy of the bytes.</summary>
internal sealed class PendingBatch : PendingCall
{
    private readonly BatchAppend _append;
    private readonly LeaderEpoch? _submittedIn;

    public PendingBatch(PartitionRouter router, PartitionId partition, in BatchAppend append)
        : base(router, partition, BatchRequestCodec.HeadBytesOf(append), append.Batch.Bytes.Length, append.Batch.Producer?.Id)
    {
        _submittedIn = LeaderEpoch;
        append.Batch.Bytes.Span.CopyTo(Values.Span);

        // The leader assigns the base offset, so that field is free to carry the transaction number or the number of offsets to skip.
        BinaryPrimitives.WriteInt64BigEndian(Values.Span, append.Transaction > 0 ? append.Transaction : append.Batch.Gap);
        _ = ReadyBatch.TryTrust(Values, out ReadyBatch own);
        _append = append with { Batch = own with { Gap = append.Batch.Gap, ExpectedEnd = append.Batch.ExpectedEnd } };
    }

    /// <summary>
    /// The batch to append. A leader normally accepts any first sequence number from a producer that it does not know. That is disabled
    /// while the producer's previous batch is in flight, so that this batch cannot overtake the previous one. It is also disabled
    /// once the leader has changed, because the previous batch may then be in flight on another node.
    /// </summary>
    private BatchAppend Append => MayOvertake || LeaderEpoch != _submittedIn ? _append with { TakesUnknownProducers = false } : _append;

    /// <inheritdoc cref="BatchAppend.IsFromKafka"/>
    public bool IsFromKafka => _append.IsFromKafka;

    /// <summary>Kafka's responses are ordered, so a waiting batch also delays the connection's other partitions.</summary>
    public override bool MustNotWait => IsFromKafka && IsOutageLasting;

    public override MessageKind Kind => AppendService.BatchKind;

    /// <summary>
    /// True for an idempotent producer's batch, which its sequence number keeps in order, and for a marker. Other batches are kept in
    /// order by a forwarding pipeline (<see cref="AppendRun"/>).
    /// </summary>
    public override bool HasOwnOrder => _append.Batch.Producer is not null || _append.Batch.Kind == BatchKind.Marker;

    public override ValueTask<AppendOutcome> AppendHere(IPartitionAppender appender) => appender.AppendAsync(Partition, Append);

    protected override void WriteHead(Span<byte> into, in AppendRequestHeader header) =>
        BatchRequestCodec.Write(into, header, Append);
}
