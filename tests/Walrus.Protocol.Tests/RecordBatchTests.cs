using System.Buffers;
using System.Text;
using Walrus.Testing;

namespace Walrus.Protocol.Tests;

/// <summary>APPEND and READ, and the batches that they carry.</summary>
public sealed class RecordBatchTests
{
    private static readonly TopicName Orders = new("orders");

    private static readonly BatchRecord[] Records =
    [
        new("one"u8.ToArray()) { Timestamp = new EntryTimestamp(1_700_000_000_000), Headers = [] },
        new(null) { Timestamp = new EntryTimestamp(1_699_999_999_000), Key = ReadOnlyMemory<byte>.Empty, Headers = [] },
        new(new byte[300])
        {
            Timestamp = new EntryTimestamp(1_700_000_100_000),
            Key = new byte[] { 0xFF },
            Headers = [new("name", "value"u8.ToArray()), new("", null)],
        },
    ];

    [Fact]
    public void Batch_ReadBack_HasEverythingThatWasWritten()
    {
        byte[] batch = RecordBatchWriter.Write(Records, new ProducerStamp(new ProducerId(7), new ProducerEpoch(1), new SequenceNumber(3)));

        Words(RecordBatchReader.TryRead(batch)!)
            .ShouldBe(Words(Records.Select((record, index) => record with { Offset = new Offset(index) })));
    }

    [Fact]
    public void Batches_BehindOneAnother_AreReadAsOneList()
    {
        byte[] batch = RecordBatchWriter.Write(Records);
        RecordBatchReader.TryRead((byte[])[.. batch, .. batch])!.Count.ShouldBe(2 * Records.Length);
    }

    [Fact]
    public void Batch_OfTheGoldenFile_IsRead()
    {
        RecordBatchReader.TryRead(GoldenFile.Load("kafka-batch.hex"))!.Select(static record => record.Offset.Value)
            .ShouldBe([1000, 1001, 1002]);
    }

    [Fact]
    public void Batch_CutAnywhereOrWithAnyByteChanged_IsNone()
    {
        byte[] batch = RecordBatchWriter.Write(Records);
        for (int length = 1; length < batch.Length; length++)
        {
            RecordBatchReader.TryRead(batch.AsMemory(0, length)).ShouldBeNull();
        }

        // What stands before the checksum and the length is the broker's to change.
        for (int at = RecordBatchWriter.ChecksumAt; at < batch.Length; at++)
        {
            byte[] changed = [.. batch];
            changed[at] ^= 0x40;
            RecordBatchReader.TryRead(changed).ShouldBeNull($"byte {at}");
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(Request.AnyPartition)]
    public void Append_Parsed_SaysWhatWasWritten(int partition)
    {
        byte[] batch = RecordBatchWriter.Write(Records);
        ArrayBufferWriter<byte> frame = new();
        RequestWriter.WriteAppend(frame, Orders, partition, batch);

        Request request = RequestParser.Parse(frame.WrittenMemory[FrameWriter.HeaderBytes..]);

        (request.Kind, request.Topic, request.Partition, request.Error).ShouldBe((RequestKind.Append, Orders, partition, null));
        request.Payload.ToArray().ShouldBe(batch);
        frame.WrittenCount.ShouldBeLessThanOrEqualTo(batch.Length + RequestWriter.AppendOverheadBytesMax(Orders));
    }

    [Fact]
    public void Read_Parsed_SaysWhatWasWritten()
    {
        ArrayBufferWriter<byte> frame = new();
        RequestWriter.WriteRead(frame, Orders, 2, new SegmentNumber(3), 4, 5, new TopicId(6));

        Request request = RequestParser.Parse(frame.WrittenMemory[FrameWriter.HeaderBytes..]);

        (request.Kind, request.Topic, request.Partition, request.Segment.Value, request.Index, request.BytesMax, request.TopicId.Value)
            .ShouldBe((RequestKind.Read, Orders, 2, 3, 4L, 5, 6L));
    }

    [Theory]
    [InlineData("APPEND", "APPEND requires a topic")]
    [InlineData("APPEND orders", "APPEND requires a partition and a batch")]
    [InlineData("APPEND orders 0", "APPEND requires a partition and a batch")]
    [InlineData("APPEND orders 0 ", "APPEND requires a partition and a batch")]
    [InlineData("APPEND orders x batch", "APPEND requires a numeric partition, or -")]
    [InlineData("APPEND __walrus_x 0 batch", "invalid topic name __walrus_x")]
    [InlineData("READ orders 0 1 2", "READ requires a partition, a segment, an index and a number of bytes")]
    [InlineData("READ orders 0 1 2 0", "READ requires numbers: partition, segment, index, bytes, and the topic's id")]
    [InlineData("READ orders 0 1 2 3 0", "READ requires numbers: partition, segment, index, bytes, and the topic's id")]
    [InlineData("READ orders 0 1 2 3 4 5", "READ requires numbers: partition, segment, index, bytes, and the topic's id")]
    public void Request_ThatIsWrong_IsRefusedInWords(string request, string error) =>
        RequestParser.Parse(Encoding.UTF8.GetBytes(request)).Error.ShouldBe(error);

    private static IEnumerable<string> Words(IEnumerable<BatchRecord> records) => records.Select(static record =>
        $"{record.Offset} {record.Timestamp} {Hex(record.Key)} {Hex(record.Value)} "
            + $"{string.Join(',', record.Headers!.Select(static header => header.Key + "=" + Hex(header.Value)))}");

    private static string Hex(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Convert.ToHexString(some.Span) : "none";
}
