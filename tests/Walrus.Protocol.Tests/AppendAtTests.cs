using System.Buffers;

namespace Walrus.Protocol.Tests;

public sealed class AppendAtTests
{
    [Fact]
    public void Parse_OfWrittenAndDamagedRequests_ReturnsTheConditionOrAnError()
    {
        Random random = new(66);
        for (int round = 0; round < 2_000; round++)
        {
            AppendCondition condition = new(new TopicId(random.Next()), new Offset(random.NextInt64(1L << 50)), round % 2 == 0);
            byte[] batch = new byte[random.Next(1, 600)];
            random.NextBytes(batch);
            ArrayBufferWriter<byte> frame = new();
            RequestWriter.WriteAppendAt(frame, new TopicName("orders"), round, condition, batch);
            byte[] body = frame.WrittenSpan[FrameWriter.HeaderBytes..].ToArray();

            Request request = RequestParser.Parse(body);
            (request.Kind, request.Partition, request.Condition).ShouldBe((RequestKind.AppendAt, round, condition));
            request.Payload.ToArray().ShouldBe(batch);

            body[random.Next("APPEND-AT".Length, body.Length - batch.Length)] = (byte)" -9x"[random.Next(4)];
            Request damaged = RequestParser.Parse(body.AsMemory(0, random.Next("APPEND-AT".Length, body.Length)));
            (damaged is { Error: not null } or { Condition: not null, Partition: >= 0 }).ShouldBeTrue();
        }
    }
}
