using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;

namespace Walrus.Storage.Inspection;

/// <summary>
/// A file system on which nothing can be changed, for looking at a store with the engine's own code. What only prepares (directories,
/// flushes) does nothing, what removes leftovers does nothing either, and a folder that is not there is empty. What recovery writes to a file
/// is kept in memory and seen by later reads here.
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

    /// <summary>Null, with the damage noted, for a file that is gone: an engine that has the store open merges packs while they are looked at.</summary>
    public IFile? TryOpen(string path, List<FoundDamage> damages)
    {
        try
        {
            return Open(path, FileOpening.ExistingReadOnly);
        }
        catch (FileAccessException gone)
        {
            damages.Add(new FoundDamage(path, 0, gone.Message));
            return null;
        }
    }

    /// <inheritdoc/>
    public void Delete(string path)
    {
        // A leftover stays for the engine to remove.
    }

    /// <inheritdoc/>
    public void Rename(string from, string to) => throw new InvalidOperationException($"'{from}' cannot be renamed: the store is opened for inspection only.");

    /// <inheritdoc/>
    public void FlushDirectory(string directory)
    {
        // Nothing was changed.
    }

    /// <inheritdoc/>
    public long FreeBytes(string directory) => inner.FreeBytes(directory);

    /// <inheritdoc/>
    public IDisposable Lock(string path) => throw new InvalidOperationException("A store that is opened for inspection is not locked.");

    /// <inheritdoc/>
    public IJournalFile OpenJournalFile(string path, long length) => new PositionedJournalFile(Open(path, FileOpening.ExistingReadOnly), length);

    /// <summary>A file that stays as it is. Its flushes do nothing: on a file that was opened for reading a flush may be refused.</summary>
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
            // Nothing was written.
        }

        public void Dispose() => file.Dispose();
    }
}
