using System.Buffers;
using System.Buffers.Binary;
using Walrus.Storage;

namespace Walrus.Broker.Tests.Compaction;

public sealed class BatchFilterTests
{
    [Fact]
    public void Filter_OfRandomBatches_KeepsExactlyTheChosenRecordsUnchanged()
    {
        using BatchFilter filter = new();
        for (int seed = 0; seed < 300; seed++)
        {
            Random random = new(seed);
            RawRecord[][] batches = Generate(random);
            RawRecord[] expected = [.. batches.SelectMany(static batch => batch).Where(_ => random.Next(3) > 0)];
            ArrayBufferWriter<byte> output = new();

            filter.Filter(
                [.. batches.SelectMany(Encode)],
                (in EntryView record) => record.Offset.Value is var offset && expected.Any(kept => kept.Offset == offset),
                output);

            RawRecords.Decode(output.WrittenSpan).SequenceEqual(expected).ShouldBeTrue($"seed {seed}");
            RecordBatches.TryMeasure(output.WrittenSpan, out _, out string fault).ShouldBe(expected.Length > 0, $"seed {seed}: {fault}");
        }
    }

    private static byte[] Encode(RawRecord[] records)
    {
        byte[] batch = RawRecords.Encode(records);
        BinaryPrimitives.WriteInt64BigEndian(batch, records[0].Offset);
        return batch;
    }

    private static RawRecord[][] Generate(Random random)
    {
        long next = 0;
        return [.. Enumerable.Range(0, random.Next(1, 9)).Select(_ => Batch(random.Next(4) == 0 ? Time() : null))];

        long Time() => random.GetItems<long>([-1, 0, long.MinValue, random.NextInt64(1L << 41)], 1)[0];
        byte[]? Bytes() =>
            random.Next(4) == 0 ? null : random.GetItems<byte>([0, 65, 0xFF], random.Next(20) == 0 ? 30_000 : random.Next(9));
        RawRecord[] Batch(long? appendTime) =>
        [
            .. Enumerable.Range(0, random.Next(1, 6)).Select(_ => new RawRecord(
                next += random.Next(5) == 0 ? 400_000_000 : 1,
                appendTime ?? Time(),
                appendTime is not null,
                0,
                RawRecords.Fields(Bytes(), Bytes(), random.Next(2) == 0 ? [] : [([1], Bytes())]))),
        ];
    }
}
