using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Kafka.Transactions;

namespace Walrus.Cluster.Coordinators;

/// <summary>A request from one node to a transaction or group coordinator (docs/internals/formats/transactions.md).</summary>
internal closed record TransactionPeerRequest
{
    private const sbyte JoinKind = 1;
    private const sbyte GroupMarkerKind = 2;
    private const sbyte LookupKind = 3;
    private const sbyte HoldKind = 4;
    private const sbyte ReleaseKind = 5;

    /// <summary>Returns null if the request is malformed.</summary>
    public static TransactionPeerRequest? Decode(ReadOnlyMemory<byte> bytes)
    {
        KafkaReader from = new(bytes, version: 0, isFlexible: true);
        TransactionPeerRequest? request = from.Int8() switch
        {
            JoinKind =>
                new JoinTransaction(from.Text(), ProducerIdentity.Read(ref from), Participant.Read(ref from), from.Bool(), from.Uuid()),
            GroupMarkerKind => new GroupMarker(new TransactionEnded(from.Text(), from.Int64(), from.Int64(), from.Bool())),
            LookupKind => new FindUnfinished(from.Int32(), from.Int64()),
            HoldKind => new HoldCommits(from.Int32(), from.Uuid(), TimeSpan.FromMilliseconds(from.Int32())),
            ReleaseKind => new ReleaseCommits(from.Int32(), from.Uuid()),
            _ => null,
        };
        return from.IsBroken || from.Remaining > 0 ? null : request;
    }

    public ReadOnlyMemory<byte> Encode()
    {
        ArrayBufferWriter<byte> bytes = new();
        KafkaWriter to = new(bytes, version: 0, isFlexible: true);
        switch (this)
        {
            case JoinTransaction join:
                to.Int8(JoinKind);
                to.Text(join.Id);
                join.Producer.Write(to);
                Participant.Write(to, join.Participant);
                to.Bool(join.Adds);
                to.Uuid(join.Connection);
                break;
            case GroupMarker { Marker: var marker }:
                to.Int8(GroupMarkerKind);
                to.Text(marker.Group);
                to.Int64(marker.Producer);
                to.Int64(marker.Number);
                to.Bool(marker.IsCommit);
                break;
            case FindUnfinished lookup:
                to.Int8(LookupKind);
                to.Int32(lookup.Partition);
                to.Int64(lookup.Producer);
                break;
            case HoldCommits hold:
                to.Int8(HoldKind);
                to.Int32(hold.Partition);
                to.Uuid(hold.Id);
                to.Int32((int)hold.Lease.TotalMilliseconds);
                break;
            case ReleaseCommits release:
                to.Int8(ReleaseKind);
                to.Int32(release.Partition);
                to.Uuid(release.Id);
                break;
        }

        return bytes.WrittenMemory;
    }
}

/// <summary>
/// Requests the number of a producer's ongoing transaction; a transactional ID numbers its transactions from 1. Sent before a participant
/// (a partition or a group) stores the producer's records or offsets. With <paramref name="Adds"/> (transaction version 2), the coordinator
/// adds the participant to the transaction. Otherwise the participant must already belong to it.
/// </summary>
internal sealed record JoinTransaction(string Id, ProducerIdentity Producer, Participant Participant, bool Adds, Guid Connection = default)
    : TransactionPeerRequest;

/// <summary>Ends a transaction in a consumer group.</summary>
internal sealed record GroupMarker(TransactionEnded Marker) : TransactionPeerRequest;

/// <summary>A request to the coordinator of one partition of the transaction topic.</summary>
internal closed record PartitionRequest(int Partition) : TransactionPeerRequest;

/// <summary>Queries a producer's unfinished transaction. The response contains its number, or 0 if there is none.</summary>
internal sealed record FindUnfinished(int Partition, long Producer) : PartitionRequest(Partition);

/// <summary>See <see cref="TransactionCoordinator.HoldCommitsAsync"/>.</summary>
internal sealed record HoldCommits(int Partition, Guid Id, TimeSpan Lease) : PartitionRequest(Partition);

/// <summary>See <see cref="TransactionCoordinator.ReleaseCommits"/>.</summary>
internal sealed record ReleaseCommits(int Partition, Guid Id) : PartitionRequest(Partition);
