using Walrus.Storage.Format;
using Walrus.Storage.Tests.Engine;
using Walrus.Storage.Tests.Engine.Places;
using Walrus.Storage.Tests.Engine.Replicas;
using Walrus.Storage.Tests.Format;
using Walrus.Testing;

namespace Walrus.Storage.Tests.Compression;

/// <summary>
/// Batches that clients have compressed: checked once, stored and handed on as they came, and readable for those who want entries.
/// </summary>
public sealed class StoredAsTheyCameTests
{
    private const int Batches = 3;

    [Theory]
    [InlineData("gzip")]
    [InlineData("snappy")]
    [InlineData("lz4")]
    [InlineData("zstd")]
    public async Task Append_CompressedBatches_AreGivenAsTheyCameAndPlain(string codec)
    {
        byte[] came = Golden(codec);
        byte[] plain = ReplicaTests.At(Samples.GoldenBatch(), 0);
        using BatchIntake intake = new();
        using TestStore store = new(PlaceKind.Simulated);
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        for (int i = 0; i < Batches; i++)
        {
            IntakeResult taken = intake.Take(came, new IntakeRules());
            taken.Fault.ShouldBe(IntakeFault.None);
            (await log.AppendAsync(taken.Batch).Soon()).First.ShouldBe(new Offset(i * 3));
        }

        for (int round = 0; round < 2; round++)
        {
            using (BatchReadResult stored = log.ReadStoredBatches(Offset.Zero, 1 << 20, Visibility.Durable))
            {
                stored.Batches.ToArray().ShouldBe([.. Enumerable.Range(0, Batches).SelectMany(i => ReplicaTests.At(came, i * 3))]);
            }

            using (BatchReadResult inflated = log.ReadBatches(Offset.Zero, 1 << 20, Visibility.Durable))
            {
                inflated.Batches.ToArray().ShouldBe([.. Enumerable.Range(0, Batches).SelectMany(i => ReplicaTests.At(plain, i * 3))]);
            }

            for (int at = 0; at < Batches * 3; at++)
            {
                log.ReadEntry(new Offset(at), Visibility.Durable).ShouldNotBeNull().Value.ToArray()
                    .ShouldBe(Samples.GoldenEntries[at % 3].Value.ToArray());
            }

            // Once from the journal, once from packs.
            await engine.DisposeAsync().Soon();
            (engine, log) = await store.OpenLogAsync();
        }

        await engine.DisposeAsync().Soon();
    }

    [Fact]
    public async Task ReadStoredBatches_FromTheMiddleOfACompressedOne_GivesItsRestPlain()
    {
        using TestStore store = new(PlaceKind.Simulated);
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using (engine)
        {
            _ = await log.AppendReplicaAsync(Offset.Zero, Golden("zstd")).Soon();
            using BatchReadResult read = log.ReadStoredBatches(new Offset(1), 1 << 20, Visibility.Durable);
            Samples.ReadAll(read.Batches.ToArray()).Select(entry => entry.Offset.Value).ShouldBe([1, 2]);
        }
    }

    [Fact]
    public async Task Cut_ThroughACompressedBatch_LeavesTheEntriesBefore()
    {
        using TestStore store = new(PlaceKind.Simulated);
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        _ = await log.AppendReplicaAsync(Offset.Zero, Golden("lz4")).Soon();
        _ = await log.CutAsync(new Offset(2)).Soon();
        _ = await log.AppendReplicaAsync(new Offset(2), ReplicaTests.At(Golden("gzip"), 2)).Soon();
        for (int round = 0; round < 2; round++)
        {
            using (BatchReadResult read = log.ReadStoredBatches(Offset.Zero, 1 << 20, Visibility.Durable))
            {
                Samples.ReadAll(read.Batches.ToArray()).Select(entry => entry.Offset.Value).ShouldBe([0, 1]);
            }

            log.ReadEntry(new Offset(4), Visibility.Durable).ShouldNotBeNull().Value.ToArray()
                .ShouldBe(Samples.GoldenEntries[2].Value.ToArray());
            await engine.DisposeAsync().Soon();
            (engine, log) = await store.OpenLogAsync();
        }

        await engine.DisposeAsync().Soon();
    }

    [Fact]
    public async Task Append_CompressedBatchAtTheFirstLevel_IsStoredPlain()
    {
        using BatchIntake intake = new();
        using TestStore store = new(PlaceKind.Simulated) { Level = FormatLevel.First };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using (engine)
        {
            _ = Should.Throw<BatchRefusedException>(() => log.AppendReplica(Offset.Zero, Golden("gzip"))).Reason.ShouldNotBeNull();
            _ = await log.AppendAsync(intake.Take(Golden("gzip"), new IntakeRules()).Batch).Soon();
            using BatchReadResult read = log.ReadStoredBatches(Offset.Zero, 1 << 20, Visibility.Durable);
            read.Batches.ToArray().ShouldBe(ReplicaTests.At(Samples.GoldenBatch(), 0));
        }
    }

    [Fact]
    public void Take_CompressedBatchesThatAreWrong_SaysWhy()
    {
        using BatchIntake intake = new();
        intake.Take(Golden("brotli"), new IntakeRules()).Fault.ShouldBe(IntakeFault.Compression, "no Kafka client knows it");
        byte[] damaged = Golden("zstd");
        damaged[BatchHeader.Bytes] ^= 1;
        intake.Take(damaged, new IntakeRules()).Fault.ShouldBe(IntakeFault.Checksum);
        Samples.Reseal(damaged);
        intake.Take(damaged, new IntakeRules()).Fault.ShouldBe(IntakeFault.Compression);
        byte[] fewer = Golden("gzip");
        fewer[60] = 2;
        fewer[26] = 1;
        Samples.Reseal(fewer);
        intake.Take(fewer, new IntakeRules()).Fault.ShouldBe(IntakeFault.Entries);
    }

    [Fact]
    public void Take_CompressedBatchWithTheBrokersTime_StaysCompressed()
    {
        using BatchIntake intake = new();
        IntakeResult taken = intake.Take(Golden("gzip"), new IntakeRules { AppendTime = new EntryTimestamp(1_700_000_000_000) });
        taken.Fault.ShouldBe(IntakeFault.None);
        BatchHeader.TryRead(taken.Batch.Bytes.Span, out BatchHeader header).ShouldBeTrue();
        (header.IsCompressed, header.IsLogAppendTime, header.MaxTimestamp.UnixMilliseconds).ShouldBe((true, true, 1_700_000_000_000));
        BatchCheck.Verify(taken.Batch.Bytes.Span).ShouldBe(BatchFault.None);
    }

    /// <summary>The golden batch in that form, as a producer sends it.</summary>
    internal static byte[] Golden(string codec) => ReplicaTests.At(GoldenFile.Load($"compressed-{codec}.hex"), 0);
}
