using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Testing;

namespace Walrus.Storage.Tests.Journal;

public sealed class WriteBehindTests
{
    private const int RecordBytes = 100_000;

    private readonly ManualTime _time = new();

    /// <summary>So a flush that comes behind a burst has little to write, whatever the burst and the disk are.</summary>
    [Theory]
    [InlineData(20)]
    [InlineData(125)]
    [InlineData(5_000)]
    public void Journal_WrittenAsFastAsItGoes_HasUnder100MillisecondsOfTheDiskOnItsWay(int megabytesPerSecond)
    {
        using SteadyFile file = new(_time, megabytesPerSecond);
        (JournalFile journal, WritebackPacer behind) = Open(file);
        Burst(journal, behind, until: 10_000_000);
        while (journal.End < 200_000_000)
        {
            Burst(journal, behind, until: journal.End + 1);
            long missing = journal.End - file.Awaited;
            missing.ShouldBeLessThanOrEqualTo(WritebackPacer.JournalBehindBytesMax + RecordBytes);
            file.TimeFor(missing + behind.QueueBytes).ShouldBeLessThan(TimeSpan.FromMilliseconds(100));
        }

        behind.WindowBytes.ShouldBeGreaterThanOrEqualTo(
            Math.Min(megabytesPerSecond * 19_200, WritebackPacer.JournalBehindBytesMax), "the disk is kept busy");
        behind.IsDiskLate.ShouldBe(megabytesPerSecond < 1_000);
    }

    /// <summary>Writes into the disk's cache take next to no time, and say nothing of what a flush will take.</summary>
    [Theory]
    [InlineData(50, WritebackPacer.UnflushedBytesMin)]
    [InlineData(400, 16_000_000)]
    [InlineData(5_000, FsyncSchedule.UnflushedBytesMax)]
    public void UnflushedBytesMax_OnADiskWithAFastCache_FollowsTheRateOfItsFlushes(int megabytesPerSecond, long expected)
    {
        const int FlushedBytes = 2_000_000;
        using SteadyFile file = new(_time, megabytesPerSecond: 100_000);
        (JournalFile journal, WritebackPacer behind) = Open(file);
        behind.CountFlush(TimeSpan.FromMilliseconds(1));
        TimeSpan flush = TimeSpan.FromSeconds(FlushedBytes / (megabytesPerSecond * 1e6));
        while (journal.End < 400_000_000)
        {
            Burst(journal, behind, until: journal.End + FlushedBytes);
            _time.Advance(flush);
            behind.CountWait(flush);
        }

        ((double)behind.UnflushedBytesMax).ShouldBe(expected, tolerance: expected * 0.15);
    }

    [Fact]
    public void UnflushedBytesMax_UntilOneFlushWasQuick_DoesNotShrink()
    {
        WritebackPacer behind = new(_time);
        behind.CountFlush(TimeSpan.FromMilliseconds(15));
        behind.UnflushedBytesMax.ShouldBe(FsyncSchedule.UnflushedBytesMax);
        behind.CountFlush(TimeSpan.FromMilliseconds(3));
        behind.CountFlush(TimeSpan.FromMilliseconds(15));
        behind.UnflushedBytesMax.ShouldBe(WritebackPacer.UnflushedBytesMin);
    }

    /// <summary>Closing an open batch relies on it: readers wait for that.</summary>
    [Fact]
    public void AwaitWindow_AgainWithTheSameEnd_DoesNotWait()
    {
        using SteadyFile file = new(_time, megabytesPerSecond: 5);
        (JournalFile journal, WritebackPacer behind) = Open(file);
        while (journal.End < 10_000_000)
        {
            journal.Append(new byte[RecordBytes]);
            behind.AwaitWindow(journal.End);
            long awaited = file.Awaited;
            behind.AwaitWindow(journal.End);
            file.Awaited.ShouldBe(awaited);
        }

        behind.WindowBytes.ShouldBe(DiskThroughputEstimator.JournalBehindBytesMin, "the window has shrunk on the way");
    }

    [Fact]
    public void Execute_OnThePool_BeginsWhatIsWrittenAndNeverWaits()
    {
        using SteadyFile file = new(_time, megabytesPerSecond: 20);
        (JournalFile journal, WritebackPacer behind) = Open(file);
        journal.Append(new byte[50_000_000]);
        behind.Execute();
        (journal.Written - file.Begun).ShouldBeLessThan(behind.WindowBytes / 5);
        file.Awaited.ShouldBe(0);
    }

    [Fact]
    public void JournalFile_WhereEachAppendIsFlushed_LeavesTheDiskToTheFlushes()
    {
        using SteadyFile file = new(_time, megabytesPerSecond: 20);
        var journal = new JournalFile(file, new Generation(1), JournalFileHeader.Bytes);
        journal.Append(new byte[50_000_000]);
        file.Begun.ShouldBe(0);
    }

    private static void Burst(JournalFile journal, WritebackPacer behind, int until)
    {
        byte[] record = new byte[RecordBytes];
        while (journal.End < until)
        {
            behind.AwaitWindow(journal.End);
            journal.Append(record);
        }
    }

    private (JournalFile Journal, WritebackPacer Behind) Open(SteadyFile file)
    {
        WritebackPacer behind = new(_time);
        var journal = new JournalFile(file, new Generation(1), JournalFileHeader.Bytes) { WritesBehind = behind };
        behind.Follow(journal);
        return (journal, behind);
    }

    /// <summary>A file on a disk of one speed. Only waiting for it takes time.</summary>
    private sealed class SteadyFile(ManualTime time, int megabytesPerSecond) : IJournalFile
    {
        private long _begun;

        /// <summary>Read beside the pool's thread.</summary>
        public long Begun => Volatile.Read(ref _begun);

        public long Awaited { get; private set; }

        public string Path => "journal";

        public long Length => LogOptions.JournalFileBytesDefault;

        public bool CanWriteBehind => true;

        public TimeSpan TimeFor(long bytes) => TimeSpan.FromSeconds(bytes / (megabytesPerSecond * 1e6));

        public void BeginWriting(long position, long bytes)
        {
            position.ShouldBe(Begun, "each byte once, in order");
            Volatile.Write(ref _begun, position + bytes);
        }

        public void AwaitWriting(long position, long bytes)
        {
            position.ShouldBe(Awaited);
            Awaited += bytes;
            Awaited.ShouldBeLessThan(Begun, "the disk has the next piece meanwhile");
            time.Advance(TimeFor(bytes));
        }

        public void Write(long position, ReadOnlySpan<byte> bytes)
        {
            // Fast.
        }

        public void Read(long position, Span<byte> into) => into.Clear();

        public void Flush() => throw new InvalidOperationException("Nobody asked for it.");

        public void Dispose()
        {
            // Nothing is open.
        }
    }
}
