using Walrus.Storage.Files.Backends;

namespace Walrus.Storage.Files;

/// <summary>Applies <see cref="DiskFaults"/> to a file system. Disables mmap, because mapped writes cannot be intercepted.</summary>
internal sealed class FailingFileSystem(IFileSystem inner, DiskFaults faults) : IFileSystem
{
    public const string Flushing = "flush";

    /// <inheritdoc/>
    public void CreateDirectory(string directory)
    {
        using DiskFaults.Passage passage = faults.Enter("create", directory);
        inner.CreateDirectory(directory);
    }

    /// <inheritdoc/>
    public bool DirectoryExists(string directory) => inner.DirectoryExists(directory);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory)
    {
        using DiskFaults.Passage passage = faults.Enter("list", directory);
        return inner.List(directory);
    }

    /// <inheritdoc/>
    public IFile Open(string path, FileOpening opening)
    {
        using DiskFaults.Passage passage = faults.Enter("open", path);
        return new FailingFile(inner.Open(path, opening), faults);
    }

    /// <inheritdoc/>
    public void Delete(string path)
    {
        using DiskFaults.Passage passage = faults.Enter("delete", path);
        inner.Delete(path);
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        using DiskFaults.Passage passage = faults.Enter("rename", from);
        inner.Rename(from, to);
    }

    /// <inheritdoc/>
    public void FlushDirectory(string directory)
    {
        using DiskFaults.Passage passage = faults.Enter(Flushing, directory);
        inner.FlushDirectory(directory);
    }

    /// <inheritdoc/>
    public long FreeBytes(string directory) => faults.IsFull ? 0 : inner.FreeBytes(directory);

    public long? TotalBytes(string directory) => inner.TotalBytes(directory);

    /// <inheritdoc/>
    public IDisposable Lock(string path) => inner.Lock(path);

    /// <inheritdoc/>
    public IJournalFile OpenJournalFile(string path, long length) =>
        new PositionedJournalFile(Open(path, FileOpening.Existing), length) { IsCopyOnWrite = Volumes.CopiesOnWrite(path) };

    /// <inheritdoc/>
    public IJournalFile? OpenStage(string path, long length) => null;

    private sealed class FailingFile(IFile inner, DiskFaults faults) : IFile
    {
        public string Path => inner.Path;

        public long Length => inner.Length;

        public void Allocate(long length)
        {
            using DiskFaults.Passage passage = faults.Enter("allocate", Path);
            inner.Allocate(length);
        }

        public int Read(long position, Span<byte> into)
        {
            using DiskFaults.Passage passage = faults.Enter("read", Path);
            return inner.Read(position, into);
        }

        public void Write(long position, ReadOnlySpan<byte> bytes)
        {
            using DiskFaults.Passage passage = faults.Enter("write", Path);
            inner.Write(position, bytes);
        }

        public bool PunchHole(long position, long bytes)
        {
            using DiskFaults.Passage passage = faults.Enter("punch a hole into", Path);
            return inner.PunchHole(position, bytes);
        }

        public void LeaveCache() => inner.LeaveCache();

        public void Flush()
        {
            using DiskFaults.Passage passage = faults.Enter(Flushing, Path);
            inner.Flush();
        }

        public void Dispose() => inner.Dispose();
    }
}
