using System.Buffers;
using System.Buffers.Binary;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Replication;
using Walrus.Cluster.Replication.Producers;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Peers;

namespace Walrus.Fuzz;

/// <summary>The frames between nodes, and their payloads.</summary>
internal static class PeerParsers
{
    public static Parser[] All =>
    [
        new("peer-frame", ReadFrame, Frames),
        new("peer-introduction", static input => IntroductionCodec.TryRead(new(input), out _), static () =>
            Frames().Select(static frame => frame[FrameCodec.HeaderBytes..])),
        BinaryFormat.Create("raft-message", static input => MessageReader.TryRead(input, out _) == MessageReadOutcome.Read),
        BinaryFormat.Create("raft-forward-request", static input => ForwardFormat.TryReadRequest(input, out _)),
        BinaryFormat.Create("raft-forward-response", static input => ForwardFormat.TryReadAnswer(input, out _, out _)),
        BinaryFormat.Create("metadata-result", static input => ResultCodec.Decode(input) is not null),
        new("replica-append", static input => ReplicationCodec.TryRead(input, out AppendMessage _), static () => [Heartbeat()]),
        BinaryFormat.Create("replica-response", static input => ReplicationCodec.TryRead(input, out FollowerResponseMessage _)),
        BinaryFormat.Create("append-request", static input => AppendRequestCodec.TryRead(input, out _)),
        BinaryFormat.Create("append-response", static input => AppendResponseCodec.TryDecode(input, out _)),
        new("batch-request", static input => BatchRequestCodec.TryRead(input, out _, out _), static () =>
            [[.. AppendHeader, 0, 0, .. BatchParsers.Plain()]]),
        new("sequenced-request", static input => SequencedRequestCodec.TryRead(input, out _, out _), static () =>
            [[.. AppendHeader, .. Convert.FromHexString("0100000000000000" + "0000" + "00000000" + "01000000" + "01000000" + "61")]]),
        BinaryFormat.Create("cursor-request", static input => CursorRequestCodec.TryDecode(input, out _)),
        BinaryFormat.Create("cursor-response", static input => CursorResponseCodec.TryDecode(input, out _)),
        BinaryFormat.Create("queue-request", static input => QueueRequestCodec.Decode(input) is not null),
        BinaryFormat.Create("queue-response", static input => QueueResponseCodec.Decode(input) is not null),
        BinaryFormat.Create("fetch-producers", static input => FetchProducerStateRequest.TryDecode(input, out _)),
        BinaryFormat.Create("store-producers", static input => StoreProducerStateRequest.TryDecode(input, out _)),
        BinaryFormat.Create("producers-response", static input => ProducerStateResponse.TryDecode(input, TimeSpan.Zero, out _)),
        BinaryFormat.Create("health-report", static input => HealthReport.TryDecode(input) is not null),
        BinaryFormat.Create("ages-request", static input => AgesRequest.TryDecode(input) is not null),
        BinaryFormat.Create("complete-header", static input => CompleteHeader.TryDecode(input) is not null),
        BinaryFormat.Create("confirm-leader-request", static input => ConfirmLeaderRequest.TryDecode(input) is not null),
        BinaryFormat.Create("content-request", static input => ContentRequest.TryDecode(input) is not null),
        BinaryFormat.Create("copy-request", static input => CopyRequest.TryDecode(input) is not null),
        BinaryFormat.Create("copy-response", static input => CopyResponse.TryDecode(input) is not null),
        BinaryFormat.Create("read-request", static input => Cluster.ReadRequest.TryDecode(input) is not null),
        BinaryFormat.Create("replica-ages", static input => ReplicaAges.TryDecode(input) is not null),
        BinaryFormat.Create("replica-read-header", static input => ReplicaReadHeader.TryDecode(input) is not null),
        BinaryFormat.Create("replica-repair-report", static input => ReplicaRepairReport.TryDecode(input) is not null),
        BinaryFormat.Create("seal-request", static input => SealRequest.TryDecode(input) is not null),
        BinaryFormat.Create("status-request", static input => StatusRequest.TryDecode(input) is not null),
        BinaryFormat.Create("time-request", static input => TimeRequest.TryDecode(input) is not null),
        BinaryFormat.Create("time-response", static input => TimeResponse.TryDecode(input) is not null),
        BinaryFormat.Create("wait-request", static input => WaitRequest.TryDecode(input) is not null),
        BinaryFormat.Create("watch-request", static input => WatchRequest.TryDecode(input) is not null),
        BinaryFormat.Create("watch-response", static input => WatchResponse.TryDecode(input) is not null),
        BinaryFormat.Create("content-response", static input => ContentRequest.TryDecodeAnswer(input) is not null),
        BinaryFormat.Create("seal-response", static input => SealResponseCodec.TryDecode(input) is not null),
        BinaryFormat.Create("status-response", static input => StatusRequest.TryDecodeResponse(input) is not null),
        BinaryFormat.Create("coordinator-envelope", static input => CoordinatorEnvelope.Decode(input) is not null),
        BinaryFormat.Create("transaction-request", static input => TransactionPeerRequest.Decode(input) is not null),
    ];

    private static byte[] AppendHeader =>
        GoldenFiles.Dumps.First(static dump => AppendRequestCodec.TryRead(dump, out _))[..AppendRequestCodec.HeaderBytes];

    /// <summary>Topic 1, segment 1 and epoch 1, without batches.</summary>
    private static byte[] Heartbeat() =>
        [1, .. new byte[7], 1, .. new byte[7], 1, .. new byte[7], 1, .. new byte[(5 * sizeof(long)) - 1]];

    private static bool ReadFrame(byte[] input)
    {
        const int checksumAt = FrameCodec.HeaderBytes - sizeof(uint);
        if (input.Length >= FrameCodec.HeaderBytes)
        {
            uint checksum = Crc32C.Append(Crc32C.Compute(input.AsSpan(0, checksumAt)), input.AsSpan(FrameCodec.HeaderBytes));
            BinaryPrimitives.WriteUInt32LittleEndian(input.AsSpan(checksumAt), checksum);
        }

        ReadOnlySequence<byte> rest = new(input);
        if (FrameCodec.TryRead(ref rest, payloadBytesMax: 4096, out Frame frame) != FrameStatus.Frame)
        {
            return false;
        }

        _ = PeerErrorText.Read(frame.Payload);
        return true;
    }

    private static IEnumerable<byte[]> Frames() => GoldenFiles.Dumps.Where(static dump => dump.AsSpan().StartsWith("WLP"u8));
}
