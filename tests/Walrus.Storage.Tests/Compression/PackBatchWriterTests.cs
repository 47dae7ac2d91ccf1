using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;
using Walrus.Storage.Packs;
using Walrus.Storage.Tests.Format;
using Walrus.Storage.Tests.Packs;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Compression;

/// <summary>What a pack gets of the batches that are fed to it.</summary>
public sealed class PackBatchWriterTests
{
    private static readonly PackPressure Calm = new(FullFiles: 1, FilesMax: 4, CurrentBytes: 0, FileBytes: 100);
    private static readonly PackPressure Behind = Calm with { FullFiles = 3 };

    [Fact]
    public void Feed_CompressedBatch_CountsWithItsPlainBytes()
    {
        byte[] compressed = GoldenFile.Load("compressed-zstd.hex");
        (PackRun run, _) = Feed("none", Calm, compressed);
        run.PlainBytes.ShouldBe(RecordFrame.PaddedBytes(RecordFrame.Bytes + Samples.GoldenBatch().Length));
        run.Bytes.ShouldBe(RecordFrame.PaddedBytes(RecordFrame.Bytes + compressed.Length));
    }

    [Fact]
    public void Feed_DamagedCompressedBatch_IsRefused()
    {
        byte[] damaged = GoldenFile.Load("compressed-gzip.hex");
        damaged[70] ^= 1;
        Should.Throw<StoreCorruptException>(() => Feed("none", Calm, damaged)).Offset.ShouldBe(new Offset(1000));
    }

    [Fact]
    public void Feed_SmallBatches_AreJoinedAndCompressedWhileThereIsTime()
    {
        byte[][] small = [.. Enumerable.Range(0, 1000).Select(i => Samples.Batch(new Offset(i), Samples.Time + i, new byte[500]))];
        (PackRun calm, List<byte[]> compressed) = Feed("gzip", Calm, small);
        compressed.Count.ShouldBe(2, "of 256 KiB");
        compressed.ShouldAllBe(batch => Header(batch).Compression == CompressionCode.Gzip);
        (calm.Entries, calm.Next).ShouldBe((1000L, new Offset(1000)));
        (calm.MinTimestamp, calm.MaxTimestamp).ShouldBe((new EntryTimestamp(Samples.Time), new EntryTimestamp(Samples.Time + 999)));
        calm.PlainBytes.ShouldBeGreaterThan(calm.Bytes * 10);

        (PackRun behind, List<byte[]> plain) = Feed("gzip", Behind, small);
        plain.ShouldAllBe(batch => Header(batch).Compression == CompressionCode.None);
        plain.Count.ShouldBeInRange(8, 9, "of 64 KiB");
        plain.SelectMany(batch => Samples.ReadAll(batch))
            .Select(entry => entry.Offset.Value)
            .ShouldBe(Enumerable.Range(0, 1000).Select(i => (long)i));
        behind.PlainBytes.ShouldBe(behind.Bytes);
    }

    [Fact]
    public void Feed_DamagedBatchAmongSmallOnes_IsRefusedNotJoined()
    {
        byte[] damaged = Samples.Batch(new Offset(1), Samples.Time, "b"u8);
        damaged[^3] ^= 1;
        Should.Throw<StoreCorruptException>(() => Feed("none", Calm, Samples.Batch(Offset.Zero, Samples.Time, "a"u8), damaged))
            .Offset.ShouldBe(new Offset(1));
    }

    [Fact]
    public void TryCopy_BatchesAcrossTheOutputBuffers_StoresWhatAddStores()
    {
        byte[][] batches = [Samples.Batch(Offset.Zero, Samples.Time, "a"u8), .. Enumerable.Range(1, 4).Select(Large)];

        (PackRun run, List<byte[]> stored) = Feed("none", Calm, Copy, batches);

        run.ShouldBe(Feed("none", Calm, batches).Run);
        stored.Zip(batches, static (left, right) => left.SequenceEqual(right)).ShouldBe(batches.Select(static _ => true));
    }

    [Theory]
    [InlineData(30)]
    [InlineData(BatchHeader.Bytes)]
    [InlineData(700_000)]
    public void TryCopy_CorruptBatch_IsRejected(int at)
    {
        byte[] corrupt = Large(7);
        corrupt[at] ^= 1;
        Should.Throw<StoreCorruptException>(() => Feed("none", Calm, Copy, [corrupt])).Offset.ShouldBe(new Offset(7));
    }

    private static byte[] Large(int offset)
    {
        byte[] value = new byte[700_000 + offset];
        new Random(offset).NextBytes(value);
        return Samples.Batch(new Offset(offset), Samples.Time, value);
    }

    private static void Copy(PackBatchWriter feed, byte[] batch)
    {
        if (batch.Length <= PackEncoding.JoinedPlainBytesMax)
        {
            feed.Add(batch);
            return;
        }

        SimFileSystem disk = new();
        disk.CreateDirectory("/store");
        using (IFile file = disk.Open("/store/journal", FileOpening.New))
        {
            file.Write(0, batch);
        }

        using IJournalFile journal = disk.OpenJournalFile("/store/journal", batch.Length);
        feed.TryCopy(batch.AsSpan(0, BatchHeader.Bytes), journal, BatchHeader.Bytes).ShouldBeTrue();
    }

    private static BatchHeader Header(byte[] batch)
    {
        BatchHeader.TryRead(batch, out BatchHeader header).ShouldBeTrue();
        return header;
    }

    private static (PackRun Run, List<byte[]> Stored) Feed(
        string compression, PackPressure pressure, params byte[][] batches) =>
        Feed(compression, pressure, static (feed, batch) => feed.Add(batch), batches);

    private static (PackRun Run, List<byte[]> Stored) Feed(
        string compression, PackPressure pressure, Action<PackBatchWriter, byte[]> add, byte[][] batches)
    {
        PackCompression.TryParse(compression, out PackCompression asked).ShouldBeTrue();
        using Codecs codecs = new();
        PackEncoding encoding = new(codecs, CodecChoice.Of(asked), () => pressure, new StorageLog(NullLogger.Instance));
        MemoryFile file = new();
        PackSummary summary;
        using (PackWriter writer = new(file, Samples.Store, PackSamples.Id, Samples.Generation))
        using (PackBatchWriter feed = new(writer, encoding))
        {
            feed.Begin(Samples.One, Header(batches[0]).BaseOffset);
            foreach (byte[] batch in batches)
            {
                add(feed, batch);
            }

            feed.Flush();
            summary = writer.Finish();
        }

        using PackReader reader = PackSamples.Open(file, summary);
        return (reader.Runs[0], PackSamples.ReadRun(reader, reader.Runs[0], 1 << 20));
    }
}
