using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;

namespace Walrus.Storage.Inspection;

/// <summary>
/// A read-only view of a file system for dry-run recovery. Writes go to an in-memory overlay. Deletes and flushes do nothing.
/// </summary>
internal sealed class ReadOnlyFiles(IFileSystem inner) : IFileSystem
{
    private readonly Dictionary<string, List<(long Position, byte[] Bytes)>> _written = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public void CreateDirectory(string directory)
    {
        // Inspection creates nothing.
    }

    /// <inheritdoc/>
    public bool DirectoryExists(string directory) => inner.DirectoryExists(directory);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory) => inner.DirectoryExists(directory) ? inner.List(directory) : [];

    /// <inheritdoc/>
    public IFile Open(string path, FileOpening opening) => opening is FileOpening.New or FileOpening.NewOutput
        ? throw new InvalidOperationException($"'{path}' cannot be created: the store is opened for inspection only.")
        : new ReadOnlyFile(inner.Open(path, FileOpening.ExistingReadOnly), _written.GetValueOrDefault(path) ?? (_written[path] = []));

    /// <summary>Opens a file, or records the error and returns null. A running engine may delete packs during inspection.</summary>
    public IFile? TryOpen(string path, List<FoundCorruption> damages)
    {
        try
        {
            return Open(path, FileOpening.ExistingReadOnly);
        }
        catch (FileAccessException gone)
        {
            damages.Add(new FoundCorruption(path, 0, gone.Message));
            return null;
        }
    }

    /// <inheritdoc/>
    public void Delete(string path)
    {
        // Inspection deletes nothing. The engine removes leftover files.
    }

    /// <inheritdoc/>
    public void Rename(string from, string to) =>
        throw new InvalidOperationException($"'{from}' cannot be renamed: the store is opened for inspection only.");

    /// <inheritdoc/>
    public void FlushDirectory(string directory)
    {
        // Inspection never changes a directory, so there is nothing to flush.
    }

    /// <inheritdoc/>
    public long FreeBytes(string directory) => inner.FreeBytes(directory);

    /// <inheritdoc/>
    public IDisposable Lock(string path) => throw new InvalidOperationException("A store that is opened for inspection cannot be locked.");

    /// <inheritdoc/>
    public IJournalFile OpenJournalFile(string path, long length) =>
        new PositionedJournalFile(Open(path, FileOpening.ExistingReadOnly), length);

    /// <summary>A read-only file with an in-memory write overlay.</summary>
    private sealed class ReadOnlyFile(IFile file, List<(long Position, byte[] Bytes)> written) : IFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public void Allocate(long length) => throw new InvalidOperationException($"'{Path}' is opened for inspection only.");

        public int Read(long position, Span<byte> into)
        {
            int read = file.Read(position, into);
            foreach ((long at, byte[] bytes) in written)
            {
                long from = Math.Max(at, position);
                long to = Math.Min(at + bytes.Length, position + read);
                if (from < to)
                {
                    bytes.AsSpan((int)(from - at), (int)(to - from)).CopyTo(into[(int)(from - position)..]);
                }
            }

            return read;
        }

        public void Write(long position, ReadOnlySpan<byte> bytes) => written.Add((position, bytes.ToArray()));

        public bool PunchHole(long position, long bytes) => throw new InvalidOperationException($"'{Path}' is opened for inspection only.");

        public void Flush()
        {
            // Writes go only to memory, so there is nothing to flush.
        }

        public void Dispose() => file.Dispose();
    }
}
