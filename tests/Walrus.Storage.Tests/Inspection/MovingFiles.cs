using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;

namespace Walrus.Storage.Tests.Inspection;

/// <summary>
/// A disk for reading on which something happens between two calls: what an engine at work does while somebody else looks.
/// </summary>
internal sealed class MovingFiles(IFileSystem disk) : IFileSystem
{
    /// <summary>What is on the disk now.</summary>
    public IFileSystem Disk { get; set; } = disk;

    /// <summary>Called with the path before a file is opened.</summary>
    public Action<string> BeforeOpen { get; set; } = _ => { };

    /// <summary>Called with the path after a file was read from.</summary>
    public Action<string> AfterRead { get; set; } = _ => { };

    public void CreateDirectory(string directory) => throw new NotSupportedException();

    public bool DirectoryExists(string directory) => Disk.DirectoryExists(directory);

    public IReadOnlyList<string> List(string directory) => Disk.List(directory);

    public IFile Open(string path, FileOpening opening)
    {
        BeforeOpen(path);
        return new MovingFile(this, Disk.Open(path, opening));
    }

    public void Delete(string path) => throw new NotSupportedException();

    public void Rename(string from, string to) => throw new NotSupportedException();

    public void FlushDirectory(string directory) => throw new NotSupportedException();

    public long FreeBytes(string directory) => Disk.FreeBytes(directory);

    public IDisposable Lock(string path) => throw new NotSupportedException();

    public IJournalFile OpenJournalFile(string path, long length) => throw new NotSupportedException();

    private sealed class MovingFile(MovingFiles files, IFile file) : IFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public void Allocate(long length) => throw new NotSupportedException();

        public int Read(long position, Span<byte> into)
        {
            int read = file.Read(position, into);
            files.AfterRead(Path);
            return read;
        }

        public void Write(long position, ReadOnlySpan<byte> bytes) => throw new NotSupportedException();

        public bool PunchHole(long position, long bytes) => throw new NotSupportedException();

        public void Flush() => throw new NotSupportedException();

        public void Dispose() => file.Dispose();
    }
}
