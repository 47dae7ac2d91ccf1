using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Tests.Compression;

/// <summary>Only batches that both Kafka's Java client and librdkafka can read are stored or served.</summary>
public sealed class ReadableBatchTests : IDisposable
{
    private static readonly IntakeRules Rules = new();

    private readonly BatchIntake _intake = new();

    public static TheoryData<string> Readable => [.. UnusualBatches.Readable.Keys];

    public static TheoryData<string> UnreadableFrames => [.. UnusualBatches.UnreadableFrames.Keys];

    public static TheoryData<string> PaddedVarInts => [.. UnusualBatches.PaddedVarInts.Keys];

    public void Dispose() => _intake.Dispose();

    [Theory]
    [MemberData(nameof(Readable))]
    public void Take_ReadableBatch_IsStoredAndServedUnchanged(string name)
    {
        byte[] batch = UnusualBatches.Readable[name];
        using Codecs codecs = new();

        _intake.Take(batch, Rules).Batch.Bytes.ToArray().ShouldBe(batch);
        new EntryCheck(codecs).Verify(batch).ShouldBe(BatchFault.None);
        foreach (FormatLevel level in new[] { FormatLevel.Four, FormatLevel.Five })
        {
            Tag(batch, level);
            ServedBatches.Convert(batch, int.MaxValue).ShouldBeNull();
        }
    }

    [Theory]
    [MemberData(nameof(UnreadableFrames))]
    public void Take_UnreadableFrame_IsRejected(string name) =>
        _intake.Take(UnusualBatches.UnreadableFrames[name], Rules).Fault.ShouldBe(IntakeFault.Compression);

    [Theory]
    [MemberData(nameof(PaddedVarInts))]
    public void Take_PaddedVarInt_IsRejected(string name) =>
        _intake.Take(UnusualBatches.PaddedVarInts[name], Rules).Fault.ShouldBe(IntakeFault.Entries);

    [Theory]
    [MemberData(nameof(PaddedVarInts))]
    public void Take_PaddedVarIntOfABackup_IsRepaired(string name) =>
        _intake.Take(UnusualBatches.PaddedVarInts[name], Rules with { RepairsVarInts = true }).Batch.Bytes.ToArray()
            .ShouldBe(UnusualBatches.Plain);

    [Theory]
    [MemberData(nameof(UnreadableFrames))]
    public void Convert_UnreadableFrameOfAnOlderRelease_IsUncompressed(string name) =>
        ServeAsOlderRelease(UnusualBatches.UnreadableFrames[name])
            .ShouldBe(name.Contains("above", StringComparison.Ordinal) ? UnusualBatches.PlainLarge : UnusualBatches.Plain);

    [Theory]
    [MemberData(nameof(PaddedVarInts))]
    public void Convert_PaddedVarIntOfAnOlderRelease_IsShortened(string name) =>
        ServeAsOlderRelease(UnusualBatches.PaddedVarInts[name]).ShouldBe(UnusualBatches.Plain);

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void Convert_BrotliWithALeaderEpochThatEqualsItsTag_IsUncompressed(int level)
    {
        byte[] batch = UnusualBatches.Compressed(new BrotliCodec(), UnusualBatches.Plain);
        Tag(batch, new FormatLevel(level));

        Serve(batch).ShouldBe(UnusualBatches.Plain);
    }

    [Fact]
    public void Convert_ManyHighlyCompressedBatchesOfAnOlderRelease_ChecksAtMostOneMaximumBatchSize()
    {
        using ZstdCodec codec = new();
        byte[] batch = UnusualBatches.Compressed(codec, UnusualBatches.PlainLarge);
        Tag(batch, FormatLevel.Four);

        using ServedBatches? served = ServedBatches.Convert([.. Enumerable.Repeat(batch, 1_000).SelectMany(copy => copy)], int.MaxValue);

        int count = (BatchLimits.BytesMax / UnusualBatches.PlainLarge.Length) + 1;
        served.ShouldNotBeNull().Batches.ToArray().ShouldBe([.. Enumerable.Repeat(batch, count).SelectMany(copy => copy)]);
    }

    /// <summary>Marks the batch as a node of that level has stored it.</summary>
    private static void Tag(byte[] batch, FormatLevel level)
    {
        ServedBatches.RecordProducerCodec(batch);
        if (level < FormatLevel.Five && BatchHeader.TryRead(batch, out BatchHeader header) && header.IsCompressed)
        {
            BatchHeader.WriteLeaderEpoch(batch, int.MinValue + (int)header.Compression);
        }
    }

    private static byte[] ServeAsOlderRelease(byte[] batch)
    {
        Tag(batch, FormatLevel.Four);
        return Serve(batch);
    }

    private static byte[] Serve(byte[] stored)
    {
        using ServedBatches? served = ServedBatches.Convert(stored, int.MaxValue);
        byte[] batch = served.ShouldNotBeNull().Batches.ToArray();
        BatchHeader.WriteLeaderEpoch(batch, 0);
        return batch;
    }
}
