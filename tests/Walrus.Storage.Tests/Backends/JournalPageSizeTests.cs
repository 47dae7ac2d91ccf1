using System.Globalization;
using System.Runtime.Versioning;
using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Journal;
using Walrus.Storage.Scanning;
using Walrus.Testing;

namespace Walrus.Storage.Tests.Backends;

/// <summary>Linux charges a thread for the whole page that a write dirties, which shows the size of the journal's pages.</summary>
[SupportedOSPlatform("linux")]
public sealed class JournalPageSizeTests : IDisposable
{
    private const int MiB = 1024 * 1024;
    private const int FileBytes = 16 * MiB;

    private readonly TempDirectory _directory = new();
    private readonly JournalRing _ring;

    public JournalPageSizeTests() =>
        _ring = new JournalRing(new OsFileSystem(JournalBackend.MappedReads), _directory.Path, FileBytes, filesMax: 2, [], nextNumber: 0);

    public void Dispose()
    {
        _ring.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void SmallFlush_InANewFile_DirtiesASmallPage() => ShouldHaveSmallPages(Prepare(fills: true));

    [Fact]
    public void SmallFlush_AfterTheFileWasReadFromDisk_DirtiesASmallPage()
    {
        IJournalFile file = Prepare(fills: true);
        file.LeaveCache();
        byte[] window = new byte[ByteWindow.RecoveryWindowBytes];
        for (int at = 0; at < FileBytes; at += window.Length)
        {
            file.Read(at, window);
        }

        ShouldHaveSmallPages(file);
    }

    [Fact]
    public void SmallFlush_InAFileRecycledAfterBulkWrites_DirtiesASmallPage()
    {
        IJournalFile file = Prepare(fills: false);
        for (int at = 0; at < FileBytes; at += MiB)
        {
            file.Write(at, new byte[MiB]);
            file.Read(at, new byte[100]); // Maps the page.
        }

        file.Flush();
        _ring.AddFree(file);

        ShouldHaveSmallPages(Prepare(fills: true));
    }

    private static void ShouldHaveSmallPages(IJournalFile file)
    {
        long before = CountDirtiedBytes();
        file.Write(FileBytes - MiB, new byte[100]);
        file.Flush();

        (CountDirtiedBytes() - before).ShouldBeLessThanOrEqualTo(128 * 1024);
    }

    private static long CountDirtiedBytes()
    {
        string line = File.ReadLines("/proc/thread-self/io")
            .Single(static text => text.StartsWith("write_bytes", StringComparison.Ordinal));
        return long.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
    }

    private IJournalFile Prepare(bool fills)
    {
        _ring.TryPrepare(fills).ShouldBeTrue();
        return _ring.TakePrepared()!;
    }
}
