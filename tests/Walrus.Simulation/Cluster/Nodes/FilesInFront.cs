using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;

namespace Walrus.Simulation.Cluster;

/// <summary>Wraps a disk, and forwards every call except the flush of a file, which a subclass implements.</summary>
internal abstract class FilesInFront(IFileSystem disk) : IFileSystem
{
    public void CreateDirectory(string directory) => disk.CreateDirectory(directory);

    public bool DirectoryExists(string directory) => disk.DirectoryExists(directory);

    public IReadOnlyList<string> List(string directory) => disk.List(directory);

    public IFile Open(string path, FileOpening opening) => new FileInFront(this, disk.Open(path, opening));

    public void Delete(string path) => disk.Delete(path);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void FlushDirectory(string directory) => disk.FlushDirectory(directory);

    public long FreeBytes(string directory) => disk.FreeBytes(directory);

    public long? TotalBytes(string directory) => disk.TotalBytes(directory);

    public IDisposable Lock(string path) => disk.Lock(path);

    public IJournalFile OpenJournalFile(string path, long length) => new PositionedJournalFile(Open(path, FileOpening.Existing), length);

    /// <summary>Flushes a file of the wrapped disk.</summary>
    protected abstract void Flush(IFile file);

    private sealed class FileInFront(FilesInFront owner, IFile file) : IFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public void Allocate(long length) => file.Allocate(length);

        public int Read(long position, Span<byte> into) => file.Read(position, into);

        public void Write(long position, ReadOnlySpan<byte> bytes) => file.Write(position, bytes);

        public bool PunchHole(long position, long bytes) => file.PunchHole(position, bytes);

        public void Flush() => owner.Flush(file);

        public void Dispose() => file.Dispose();
    }
}
