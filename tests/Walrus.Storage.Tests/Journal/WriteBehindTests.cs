using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Tests.Journal;

public sealed class WriteBehindTests
{
    /// <summary>So a flush that comes behind a burst has little to write, whatever the burst was.</summary>
    [Fact]
    public void JournalFile_WrittenAsFastAsItGoes_HasLittleOnItsWayToTheDisk()
    {
        using RecordingFile file = new();
        var journal = new JournalFile(file, new Generation(1), JournalFileHeader.Bytes) { WritesBehind = new BehindWriter() };
        byte[] records = new byte[300_000];
        for (int i = 0; i < 200; i++)
        {
            journal.Append(records);
            (journal.Written - file.Awaited).ShouldBeLessThanOrEqualTo(Limits.JournalBehindBytesMax + records.Length);
        }

        journal.WriteBehind();
        (journal.Written - file.Begun).ShouldBeLessThan(Limits.JournalBehindBytes);
        file.Awaited.ShouldBeGreaterThan(50_000_000);
    }

    [Fact]
    public void JournalFile_WhereEachAppendIsFlushed_LeavesTheDiskToTheFlushes()
    {
        using RecordingFile file = new();
        var journal = new JournalFile(file, new Generation(1), JournalFileHeader.Bytes);
        journal.Append(new byte[50_000_000]);
        file.Begun.ShouldBe(0);
    }

    private sealed class RecordingFile : IJournalFile
    {
        private long _awaited;

        public long Begun { get; private set; }

        /// <summary>Read beside the thread that waits.</summary>
        public long Awaited => Volatile.Read(ref _awaited);

        public string Path => "journal";

        public long Length => Limits.JournalFileBytesDefault;

        public bool CanWriteBehind => true;

        public void BeginWriting(long position, long bytes)
        {
            position.ShouldBe(Begun, "each byte once, in order");
            Begun += bytes;
        }

        public void AwaitWriting(long position, long bytes)
        {
            position.ShouldBe(Awaited);
            Volatile.Write(ref _awaited, _awaited + bytes);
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
