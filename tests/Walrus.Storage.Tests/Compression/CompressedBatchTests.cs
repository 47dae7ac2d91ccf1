using System.Buffers.Binary;
using Walrus.Storage.Batches;
using Walrus.Storage.Format;
using Walrus.Storage.Tests.Format;
using Walrus.Testing;

namespace Walrus.Storage.Tests.Compression;

/// <summary>Batches become compressed ones and plain again, whatever the codec; nothing that is wrong with one gets through.</summary>
public sealed class CompressedBatchTests : IDisposable
{
    private readonly Codecs _codecs = new();

    public void Dispose() => _codecs.Dispose();

    [Theory]
    [InlineData("gzip")]
    [InlineData("snappy")]
    [InlineData("lz4")]
    [InlineData("zstd")]
    [InlineData("brotli")]
    public void Inflate_GoldenBatch_IsThePlainGoldenBatch(string name)
    {
        byte[] golden = GoldenFile.Load($"compressed-{name}.hex");
        BinaryPrimitives.ReadUInt32BigEndian(golden.AsSpan(17))
            .ShouldBe(BitwiseCrc32C.Append(0, golden.AsSpan(21)), "by an independent checksum");
        BatchCheck.Verify(golden).ShouldBe(BatchFault.None);
        BatchCheck.VerifyEntries(golden).ShouldBe(BatchFault.Compressed);
        BatchHeader.TryRead(golden, out BatchHeader header).ShouldBeTrue();
        header.Compression.ToString().ShouldBe(name, StringCompareShould.IgnoreCase);
        Assert.SkipWhen(_codecs.Find(header.Compression) is null, $"{name} is not installed here");
        Decompress(golden, out byte[] plain).ShouldBe(DecompressFault.None);
        plain.ShouldBe(GoldenFile.Load("kafka-batch.hex"));
        new BatchDecompressor(_codecs).ClaimedBytes(golden, header).ShouldBe(Math.Max(plain.Length, golden.Length));
    }

    [Theory]
    [InlineData(nameof(CompressionCode.Gzip))]
    [InlineData(nameof(CompressionCode.Lz4))]
    [InlineData(nameof(CompressionCode.Zstd))]
    [InlineData(nameof(CompressionCode.Brotli))]
    public void Deflate_Batch_InflatesToTheSameBatch(string name)
    {
        byte[] plain = Batch(1000, 50, i => TestBytes(i, 300));
        using BatchCompressor compressor = new(Find(name), 1);
        compressor.TryCompressBatch(plain, out ReadOnlySpan<byte> compressed).ShouldBe(CompressStatus.Done);
        compressed.Length.ShouldBeLessThan(plain.Length / 2);
        BatchCheck.Verify(compressed).ShouldBe(BatchFault.None);
        BatchHeader.TryRead(plain, out BatchHeader expected).ShouldBeTrue();
        BatchHeader.TryRead(compressed, out BatchHeader header).ShouldBeTrue();
        header.ShouldBe(expected with { Attributes = (short)compressor.Code, BatchLength = compressed.Length - 12, Crc = header.Crc });
        Decompress(compressed.ToArray(), out byte[] again).ShouldBe(DecompressFault.None);
        again.ShouldBe(plain);
    }

    [Fact]
    public void Deflate_Noise_IsNotWorthIt()
    {
        byte[] noise = new byte[50_000];
        new Random(3).NextBytes(noise);
        using BatchCompressor compressor = new(new GzipCodec(), 1);
        compressor.TryCompressBatch(Samples.Batch(Offset.Zero, Samples.Time, noise), out _).ShouldBe(CompressStatus.NotWorthIt);
    }

    [Fact]
    public void Deflate_CodecThatLies_IsDistrusted()
    {
        byte[] plain = Batch(0, 50, i => TestBytes(i, 300));
        foreach (LyingCodec.Lie lie in Enum.GetValues<LyingCodec.Lie>())
        {
            using BatchCompressor compressor = new(new LyingCodec(lie), 1);
            compressor.TryCompressBatch(plain, out ReadOnlySpan<byte> made).ShouldBe(CompressStatus.Distrusted, lie.ToString());
            made.IsEmpty.ShouldBeTrue();
        }
    }

    [Theory]
    [InlineData(100, 90, true)]
    [InlineData(100, 91, false)]
    [InlineData(1_000_000, 900_000, true)]
    [InlineData(1_000_000, 900_001, false)]
    public void IsWorthIt_ATenthSaved_IsTheLeast(int plain, int compressed, bool isWorthIt)
    {
        CompressionPolicy.SavingMinShare.ShouldBe(10);
        CompressionPolicy.IsWorthIt(plain, compressed).ShouldBe(isWorthIt);
    }

    [Theory]
    [InlineData(nameof(CompressionCode.Gzip))]
    [InlineData(nameof(CompressionCode.Lz4))]
    [InlineData(nameof(CompressionCode.Zstd))]
    [InlineData(nameof(CompressionCode.Brotli))]
    [InlineData(nameof(CompressionCode.Snappy))]
    public void Inflate_Bomb_IsDamageAndTakesNoMoreThanABatchMayHave(string name)
    {
        if (_codecs.Find(Enum.Parse<CompressionCode>(name)) is not { } codec)
        {
            return; // Its absence has tests of its own.
        }

        byte[] zeroes = new byte[BatchLimits.BytesMax - BatchHeader.Bytes + 1];
        byte[] bomb = codec.Code == CompressionCode.Snappy ? IronSnappy.Snappy.Encode(zeroes) : CodecTests.Compress(codec, zeroes, 1);
        long before = GC.GetAllocatedBytesForCurrentThread();
        Decompress(Compressed(codec.Code, 1, bomb), out _).ShouldBe(DecompressFault.TooLarge);
        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(64 * 1024 * 1024);

        byte[] silent = codec.Code switch
        {
            // A claim below what is in it, or none.
            CompressionCode.Gzip => [.. bomb[..^4], 1, 0, 0, 0],
            CompressionCode.Brotli => [0, 0, 0, 1, .. bomb[4..]],
            _ => bomb,
        };
        Decompress(Compressed(codec.Code, 1, silent), out _).ShouldBeOneOf(DecompressFault.TooLarge, DecompressFault.Damaged);
    }

    [Fact]
    public void Inflate_ClaimOfFarTooMuch_TakesNoMemory()
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        Decompress(Compressed(CompressionCode.Brotli, 1, [0xFF, 0xFF, 0xFF, 0xFF, 3]), out _).ShouldBe(DecompressFault.TooLarge);
        Decompress(Compressed(CompressionCode.Snappy, 1, [0xFF, 0xFF, 0xFF, 0xFF, 0x0F, 0, 0]), out _).ShouldBe(DecompressFault.TooLarge);
        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(1024 * 1024);
    }

    [Fact]
    public void Inflate_EntriesThatAreNotWhatTheHeaderSays_IsAFault()
    {
        byte[] plain = Batch(0, 3, i => TestBytes(i, 100));
        GzipCodec gzip = new();
        byte[] entries = plain[BatchHeader.Bytes..];
        Decompress(Compressed(CompressionCode.Gzip, 3, CodecTests.Compress(gzip, entries, 1)), out byte[] good)
            .ShouldBe(DecompressFault.None);
        good.ShouldBe(plain);
        Decompress(Compressed(CompressionCode.Gzip, 2, CodecTests.Compress(gzip, entries, 1)), out _).ShouldBe(DecompressFault.BadEntries);
        Decompress(Compressed(CompressionCode.Gzip, 4, CodecTests.Compress(gzip, entries, 1)), out _).ShouldBe(DecompressFault.BadEntries);
        Decompress(Compressed(CompressionCode.Gzip, 3, CodecTests.Compress(gzip, entries[..^1], 1)), out _)
            .ShouldBe(DecompressFault.BadEntries);
        Decompress(Compressed(CompressionCode.Gzip, 3, entries), out _).ShouldBe(DecompressFault.Damaged);
        Decompress(Compressed(CompressionCode.Gzip, 3, []), out _).ShouldBe(DecompressFault.Damaged);
    }

    [Fact]
    public void Inflate_CodeThatNobodyHas_IsAFaultOfItsOwn() =>
        Decompress(Compressed((CompressionCode)5, 1, [1, 2, 3]), out _).ShouldBe(DecompressFault.UnknownCode);

    [Fact]
    public void Inflate_EveryFlippedBitOfACompressedBatch_IsFoundOrHarmless()
    {
        byte[] plain = Batch(0, 20, i => TestBytes(i, 50));
        using BatchCompressor compressor = new(_codecs.Find(CompressionCode.Zstd) ?? new GzipCodec(), 1);
        compressor.TryCompressBatch(plain, out ReadOnlySpan<byte> made).ShouldBe(CompressStatus.Done);
        byte[] batch = made.ToArray();
        for (int bit = BatchHeader.Bytes * 8; bit < batch.Length * 8; bit++)
        {
            byte[] flipped = [.. batch];
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));
            BatchCheck.Verify(flipped).ShouldBe(BatchFault.BadCrc);

            // Even if the checksum did not see it: entries that come out are whole, never more than the header says.
            if (Decompress(flipped, out byte[] other) == DecompressFault.None)
            {
                Samples.ReadAll(other).Count.ShouldBe(20);
            }
        }
    }

    internal static byte[] TestBytes(int number, int length) => Enumerable.Range(0, length).Select(i => (byte)(number + (i / 9))).ToArray();

    internal static byte[] Batch(long first, int count, Func<int, byte[]> value) =>
        Samples.Batch(
            new Offset(first),
            [.. Enumerable.Range(0, count).Select(i => new NewEntry(value(i)) { Timestamp = new EntryTimestamp(Samples.Time + i) })]);

    private static byte[] Compressed(CompressionCode code, int count, byte[] body)
    {
        byte[] batch = [.. Batch(0, 1, _ => []).AsSpan(0, BatchHeader.Bytes), .. body];
        BatchHeader.TryRead(batch, out BatchHeader header).ShouldBeTrue();
        (header with
        {
            Attributes = (short)code,
            BatchLength = batch.Length - BatchHeader.UncountedBytes,
            Count = count,
            LastOffsetDelta = count - 1,
            MaxTimestamp = new EntryTimestamp(header.BaseTimestamp.UnixMilliseconds + count - 1),
        }).Write(batch);
        Samples.Reseal(batch);
        return batch;
    }

    private DecompressFault Decompress(byte[] batch, out byte[] plain)
    {
        using RecordBuffer records = new();
        BatchHeader.TryRead(batch, out BatchHeader header).ShouldBeTrue();
        DecompressFault fault = new BatchDecompressor(_codecs).TryDecompress(batch, header, records);
        plain = records.Bytes == 0 ? [] : records.Records[RecordFrame.Bytes..RecordFrame.LengthOf(records.Records)].ToArray();
        return fault;
    }

    private ICodec Find(string name)
    {
        ICodec? codec = _codecs.Find(Enum.Parse<CompressionCode>(name));
        Assert.SkipWhen(codec is null, $"{name} is not installed here");
        return codec;
    }
}
