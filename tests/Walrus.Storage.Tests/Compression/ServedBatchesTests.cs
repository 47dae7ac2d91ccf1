using Walrus.Storage.Batches;
using Walrus.Storage.Format;
using Walrus.Storage.Tests.Engine;
using Walrus.Storage.Tests.Engine.Places;
using Walrus.Storage.Tests.Engine.Replicas;
using Walrus.Storage.Tests.Format;
using Walrus.Testing;

namespace Walrus.Storage.Tests.Compression;

/// <summary>The form in which Kafka clients get stored batches.</summary>
public sealed class ServedBatchesTests
{
    private const int Records = 300;
    private const int ValueBytes = 1_000;

    // The records of Kafka's markers. The key has a version and the type, and the value a version and the coordinator epoch.
    private const string AbortRecord = "20000000" + "0800000000" + "0C000000000000" + "00";
    private const string CommitRecord = "20000000" + "0800000001" + "0C000000000000" + "00";

    [Theory]
    [InlineData("auto")]
    [InlineData("lz4")]
    [InlineData("gzip")]
    [InlineData("brotli")]
    public async Task Convert_BatchesOfCompressedPacks_AreUncompressed(string codec)
    {
        PackCompression.TryParse(codec, out PackCompression compression).ShouldBeTrue();
        using TestStore store = new(PlaceKind.Simulated) { FileBytes = 1 << 20, FilesMax = 4, Compression = compression };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(Records, ValueBytes);
        await engine.DisposeAsync().Soon();
        (engine, log) = await store.OpenLogAsync();
        await using (engine)
        {
            using BatchReadResult stored = log.ReadStoredBatches(Offset.Zero, 1 << 20, Visibility.Durable);
            using BatchReadResult plain = log.ReadBatches(Offset.Zero, 1 << 20, Visibility.Durable);

            HeaderOf(stored.Batches.ToArray()).IsCompressed.ShouldBe(codec != "brotli");
            plain.Next.Value.ShouldBe(Records);
            Serve(stored.Batches.ToArray()).ShouldBe(plain.Batches.ToArray());
        }
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("snappy")]
    [InlineData("lz4")]
    [InlineData("zstd")]
    public void Convert_BatchInItsProducersCodec_IsUnchanged(string codec)
    {
        byte[] batch = StoredAsTheyCameTests.Golden(codec);

        ServedBatches.RecordProducerCodec(batch);

        BatchCheck.Verify(batch).ShouldBe(BatchFault.None);
        ServedBatches.Convert(batch, int.MaxValue).ShouldBeNull();
        Serve([.. batch, .. ControlBatches.Placeholder(new Offset(3), default)])[..batch.Length].ShouldBe(batch);
    }

    [Fact]
    public void Convert_SnappyBatchOfAnOlderRelease_IsUnchanged() =>
        ServedBatches.Convert(StoredAsTheyCameTests.Golden("snappy"), int.MaxValue).ShouldBeNull();

    /// <summary>Compaction decompresses a batch and keeps its header. Packing may then compress it with another codec.</summary>
    [Fact]
    public void Convert_BatchThatWasCompressedAgain_IsUncompressed()
    {
        byte[] produced = Samples.Gzipped(LargeBatch(0));
        ServedBatches.RecordProducerCodec(produced);
        byte[] plain = RecordBatches.TryDecompress(produced, int.MaxValue)!.Value.ToArray();

        Serve(Packed(plain)).ShouldBe(plain);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(2, 2)]
    [InlineData(5, 3)]
    public void Convert_WithALimit_CountsUncompressedBytesAndReturnsTheFirstBatch(int batchesMax, int expected)
    {
        byte[][] plain = [LargeBatch(0), LargeBatch(1), LargeBatch(2)];

        byte[] served = Serve([.. plain.SelectMany(Packed)], batchesMax * plain[0].Length);

        served.ShouldBe([.. plain.Take(expected).SelectMany(batch => batch)]);
    }

    [Fact]
    public void Convert_CorruptCompressedBatch_EndsTheResult()
    {
        byte[] corrupt = Packed(LargeBatch(1));
        corrupt.AsSpan(^4..).Fill(0xFF);

        Serve([.. LargeBatch(0), .. corrupt, .. LargeBatch(2)]).ShouldBe(LargeBatch(0));
        Serve(corrupt).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Convert_Marker_HasKafkasValue(bool isCommit)
    {
        TransactionMarker marker = new(new ProducerId(7), new ProducerEpoch(2), Number: 99, isCommit);
        byte[] stored = ReplicaTests.At(ControlBatches.Marker(marker, new EntryTimestamp(5)).Bytes.ToArray(), 40);

        ShouldBeMarker(Serve(stored), producer: 7, epoch: 2, isCommit);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(12)] // A restore writes its placeholder as an idempotent producer.
    public void Convert_Placeholder_IsACommitMarker(short producer)
    {
        byte[] stored = ControlBatches.Placeholder(new Offset(40), new EntryTimestamp(5));
        (HeaderOf(stored) with { ProducerId = producer, ProducerEpoch = producer, BaseSequence = producer }).Seal(stored);

        ShouldBeMarker(Serve(stored), producer: 0, epoch: 0, isCommit: true);
    }

    [Fact]
    public void SplitOversized_AtEveryLimit_ReturnsTheLongestPrefixThatFits()
    {
        byte[] batch = Samples.GoldenBatch();
        Offset first = HeaderOf(batch).BaseOffset;
        byte[][] prefixes = [[], RecordBatches.Until(batch, first + 1).ToArray(), RecordBatches.Until(batch, first + 2).ToArray()];

        for (int limit = 0; limit < batch.Length; limit++)
        {
            RecordBatches.SplitOversized(batch, limit).ToArray().ShouldBe(prefixes.Last(prefix => prefix.Length <= limit));
        }

        RecordBatches.SplitOversized(batch, batch.Length).IsEmpty.ShouldBeTrue();
        RecordBatches.SplitOversized(Packed(LargeBatch(0)), BatchHeader.Bytes + 1).IsEmpty.ShouldBeTrue();
    }

    private static void ShouldBeMarker(byte[] batch, long producer, short epoch, bool isCommit)
    {
        BatchHeader header = HeaderOf(batch);
        BatchCheck.VerifyEntries(batch).ShouldBe(BatchFault.None);
        (header.Kind, header.BaseOffset.Value, header.MaxTimestamp.UnixMilliseconds).ShouldBe((BatchKind.Marker, 40, 5));
        (header.ProducerId, header.ProducerEpoch, header.BaseSequence).ShouldBe((producer, epoch, -1));
        Convert.ToHexString(batch, BatchHeader.Bytes, batch.Length - BatchHeader.Bytes).ShouldBe(isCommit ? CommitRecord : AbortRecord);
    }

    private static byte[] Serve(byte[] stored, int bytesMax = int.MaxValue)
    {
        using ServedBatches? served = ServedBatches.Convert(stored, bytesMax);
        return served?.Batches.ToArray() ?? stored;
    }

    private static byte[] LargeBatch(long offset) => Samples.Batch(new Offset(offset), time: 5, new byte[ValueBytes]);

    private static byte[] Packed(byte[] plain)
    {
        using ZstdCodec codec = new();
        using BatchCompressor compressor = new(codec, level: 1);
        compressor.TryCompressBatch(plain, out ReadOnlySpan<byte> packed).ShouldBe(CompressStatus.Done);
        return packed.ToArray();
    }

    private static BatchHeader HeaderOf(byte[] batch)
    {
        BatchHeader.TryRead(batch, out BatchHeader header).ShouldBeTrue();
        return header;
    }
}
