using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Replication;
using Walrus.Cluster.Replication.Producers;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Kafka.Groups;
using Walrus.Kafka.Transactions;

namespace Walrus.Fuzz;

/// <summary>The state that a node keeps in records and values: metadata, groups, transactions, queues and producers.</summary>
internal static class StateParsers
{
    public static Parser[] All =>
    [
        BinaryFormat.Create("metadata-command", static input => CommandCodec.Decode(input, out _) == MetadataError.None),
        new("metadata-snapshot", static input => SnapshotCodec.Read(input) is not null, Snapshots),
        BinaryFormat.Create("group-record", static input => GroupRecordCodec.Decode(input) is not null),
        BinaryFormat.Create("transaction-record", static input => TransactionRecordCodec.Decode(input) is not null),
        BinaryFormat.Create("cursor-record", static input => CursorRecordCodec.Decode(input) is not null),
        BinaryFormat.Create("producer-table", static input => ProducerTableCodec.Decode(input, TimeSpan.Zero) is not null),
        BinaryFormat.Create("first-producer-table", static input => FirstProducerTableCodec.Decode(input, TimeSpan.Zero) is not null),
        BinaryFormat.Create("fence-record", static input => FenceRecord.TryRead(input, out _)),
        BinaryFormat.Create("boot-mark", static input => BootMark.TryDecode(input) is not null),
        BinaryFormat.Create("raft-members", static input => MembershipCodec.TryDecode(input, out _)),
        new("raft-state", ReadRaftState, static () =>
            GoldenFiles.Dumps.Where(static dump => StateValueCodec.TryDecode(dump, out _)).Select(static dump => dump[..^sizeof(uint)])),
    ];

    private static bool ReadRaftState(byte[] input)
    {
        byte[] value = [.. input, 0, 0, 0, 0];
        Checksums.SealLast(value);
        return StateValueCodec.TryDecode(value, out _);
    }

    private static IEnumerable<byte[]> Snapshots()
    {
        MetadataMachine machine = new();
        long index = 0;
        foreach (byte[] command in GoldenFiles.Values.Where(static value => CommandCodec.Decode(value, out _) == MetadataError.None))
        {
            machine.Apply(++index, command);
            if (index % 20 == 0)
            {
                ArrayBufferWriter<byte> snapshot = new();
                machine.TakeSnapshot(snapshot);
                yield return snapshot.WrittenSpan.ToArray();
            }
        }
    }
}
