using System.Buffers;

namespace Walrus.Kafka.Tests.Layouts;

/// <summary>
/// The hand-written messages against docs/internals/formats/kafka-messages.txt, in every version that is offered: a wrong version bound
/// cannot hide.
/// </summary>
public sealed class LayoutTests
{
    private const int MessagesEach = 60;

    public static TheoryData<ApiKey> Keys => [.. ApiVersionTable.All.Select(range => range.Key)];

    [Theory]
    [MemberData(nameof(Keys))]
    public void Read_AnyRequestOfTheLayout_TakesJustItsBytes(ApiKey key)
    {
        Layout layout = LayoutFile.All[(int)key];
        ApiRange range = ApiVersionTable.Find((short)key)!.Value;
        for (short version = range.Min; version <= range.Max; version++)
        {
            Random random = new(version);
            range.IsFlexible(version).ShouldBe(version >= layout.Flexible);
            for (int i = 0; i < MessagesEach; i++)
            {
                byte[] bytes = new LayoutBytes(version, range.IsFlexible(version)).Random(layout.Request, random);
                KafkaReader from = new(bytes, version, range.IsFlexible(version));
                RequestReading.Read(key, ref from);
                (from.IsBroken, from.Remaining).ShouldBe((false, 0), $"{layout.Name} {version}: {Convert.ToHexString(bytes)}");
            }
        }
    }

    [Theory]
    [MemberData(nameof(Keys))]
    public void Read_ARequestThatEndsTooEarly_IsBroken(ApiKey key)
    {
        Layout layout = LayoutFile.All[(int)key];
        ApiRange range = ApiVersionTable.Find((short)key)!.Value;
        byte[] bytes = new LayoutBytes(range.Max, range.IsFlexible(range.Max)).Random(layout.Request, new Random(1));
        for (int length = 0; length < bytes.Length; length++)
        {
            KafkaReader from = new(bytes.AsMemory(0, length), range.Max, range.IsFlexible(range.Max));
            RequestReading.Read(key, ref from);
            from.IsBroken.ShouldBeTrue($"{layout.Name}: {length} of {bytes.Length} bytes");
        }
    }

    [Theory]
    [MemberData(nameof(Keys))]
    public void Write_AnAnswer_HasTheLayoutOfItsVersion(ApiKey key)
    {
        Layout layout = LayoutFile.All[(int)key];
        ApiRange range = ApiVersionTable.Find((short)key)!.Value;
        for (short version = range.Min; version <= range.Max; version++)
        {
            ArrayBufferWriter<byte> bytes = new();
            AnswerSamples.Of(key).Write(new KafkaWriter(bytes, version, range.IsFlexible(version)));
            new LayoutBytes(version, range.IsFlexible(version)).Skip(layout.Answer, bytes.WrittenSpan)
                .ShouldBe(0, $"{layout.Name} {version}");
        }
    }

    [Fact]
    public void Read_AnyBytes_EndsWithoutAnException()
    {
        Random random = new(7);
        for (int i = 0; i < 20_000; i++)
        {
            byte[] bytes = new byte[random.Next(200)];
            random.NextBytes(bytes);
            if (bytes.Length > 4)
            {
                bytes[0] = 0;
                bytes[1] = (byte)random.Next(61);
                bytes[2] = 0;
                bytes[3] = (byte)random.Next(17);
            }

            if (RequestHeader.TryRead(bytes, out RequestHeader header, out KafkaReader from))
            {
                RequestReading.Read(header.Range.Key, ref from);
            }
        }
    }
}
