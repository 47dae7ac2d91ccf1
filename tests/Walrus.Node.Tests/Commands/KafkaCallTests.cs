using Walrus.Broker.Frontends.Kafka;
using Walrus.Broker.Security;
using Walrus.Kafka;

namespace Walrus.Node.Tests.Commands;

public sealed class KafkaCallTests
{
    [Fact]
    public void Keep_WhenTheConnectionReadsOn_HasItsOwnBytes()
    {
        // JoinGroup 0 of client "c" to group "g": 10 s, no member id, "consumer", protocol "range" with the bytes 1, 2, 3.
        byte[] frame =
        [
            0, 11, 0, 0, 0, 0, 0, 7, 0, 1, (byte)'c', 0, 1, (byte)'g', 0, 0, 0x27, 0x10, 0, 0, 0, 8, .. "consumer"u8, 0, 0, 0, 1, 0, 5,
            .. "range"u8, 0, 0, 0, 3, 1, 2, 3,
        ];
        RequestHeader.TryRead(frame, out RequestHeader header, out KafkaReader from).ShouldBeTrue();
        KafkaCall call = new(
            header,
            RequestReading.Read(header.Range.Key, ref from)!,
            new ClientOrigin(null, null),
            default,
            default) { Frame = frame, Session = new ClientSession("127.0.0.1", isSecure: false) };

        KafkaCall kept = call.Keep();
        Array.Clear(frame);

        ((JoinGroupRequest)kept.Fields).Protocols.Single().Metadata.ToArray().ShouldBe([1, 2, 3]);
        ((JoinGroupRequest)call.Fields).Protocols.Single().Metadata.ToArray().ShouldBe([0, 0, 0], "what is not kept is borrowed");
    }
}
