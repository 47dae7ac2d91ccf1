using System.Buffers;
using System.Buffers.Binary;

namespace Walrus.Kafka.Tests;

public sealed class CoordinatorErrorTests
{
    [Fact]
    public void HeartbeatAndSyncGroup_WhileTheCoordinatorLoads_ReturnCoordinatorNotAvailable()
    {
        IKafkaResponse[] responses =
            [new HeartbeatResponse(KafkaError.CoordinatorLoading), SyncGroupResponse.Failed(KafkaError.CoordinatorLoading)];
        foreach (IKafkaResponse response in responses)
        {
            ArrayBufferWriter<byte> bytes = new();
            response.Write(new KafkaWriter(bytes, version: 0, isFlexible: false));
            ((KafkaError)BinaryPrimitives.ReadInt16BigEndian(bytes.WrittenSpan)).ShouldBe(KafkaError.CoordinatorNotAvailable);
        }
    }
}
