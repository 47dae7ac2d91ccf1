using System.Buffers;
using Walrus.Storage.Format;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Engine.Faults;

/// <summary>A large batch fails in the commit queue of a full disk, and a small one still fits in the journal file.</summary>
public sealed class SequenceGapTests
{
    private const int LargeBytes = 17_000;
    private const int SmallBytes = 10;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Append_AfterTheProducersPreviousBatchFailed_FailsUntilTheRetry(bool isEncoded)
    {
        (LogEngine engine, PartitionLog log, int failed) = await FillAsync(isEncoded, preventsGaps: true);
        await using LogEngine owned = engine;

        await Should.ThrowAsync<DiskFullException>(() => AppendAsync(log, Stamp(failed + 1), SmallBytes, isEncoded));
        await Should.ThrowAsync<DiskFullException>(() => AppendAsync(log, Stamp(failed + 2), SmallBytes, isEncoded));
        log.End.Value.ShouldBe(failed);

        (await AppendAsync(log, Stamp(failed), SmallBytes, isEncoded)).ShouldBe(failed);
        (await AppendAsync(log, Stamp(failed + 1), SmallBytes, isEncoded)).ShouldBe(failed + 1);
    }

    [Theory]
    [InlineData(true, 8, 0)]
    [InlineData(true, 7, 1)]
    [InlineData(false, 7, 0)]
    public async Task Append_OfAnotherProducerOrEpochOrWithoutTheSetting_IsStored(bool preventsGaps, long producer, short epoch)
    {
        (LogEngine engine, PartitionLog log, int failed) = await FillAsync(isEncoded: true, preventsGaps);
        await using LogEngine owned = engine;

        (await AppendAsync(log, Stamp(failed + 1, producer, epoch), SmallBytes, isEncoded: true)).ShouldBe(failed);
    }

    private static ProducerStamp Stamp(int sequence, long producer = 7, short epoch = 0) =>
        new(new ProducerId(producer), new ProducerEpoch(epoch), new SequenceNumber(sequence));

    /// <summary>Appends large batches until one fails, and returns its sequence number.</summary>
    private static async Task<(LogEngine Engine, PartitionLog Log, int Failed)> FillAsync(bool isEncoded, bool preventsGaps)
    {
        TendedStore store = new(new SimFileSystem(512, 14 * LogOptions.JournalFileBytesMin));
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        (log.UsesDiskReserve, log.PreventsSequenceGaps) = (true, preventsGaps);
        for (int sequence = 0; ; sequence++)
        {
            try
            {
                _ = await AppendAsync(log, Stamp(sequence), LargeBytes, isEncoded);
            }
            catch (DiskFullException)
            {
                return (engine, log, sequence);
            }
        }
    }

    private static async Task<long> AppendAsync(PartitionLog log, ProducerStamp stamp, int bytes, bool isEncoded)
    {
        byte[] value = TestLog.Value(stamp.First.Value, bytes);
        ValueTask<AppendResult> append = isEncoded ? log.AppendAsync(Encode(stamp, value)) : log.AppendAsync([new NewEntry(value)], stamp);
        return (await append.Soon()).First.Value;
    }

    private static ReadyBatch Encode(ProducerStamp stamp, byte[] value)
    {
        using BatchBuilder builder = new(ArrayPool<byte>.Shared) { Producer = stamp };
        builder.Add(default(EntryTimestamp), value);
        ReadyBatch.TryTrust(builder.Seal(Offset.Zero).ToArray(), out ReadyBatch batch).ShouldBeTrue();
        return batch;
    }
}
