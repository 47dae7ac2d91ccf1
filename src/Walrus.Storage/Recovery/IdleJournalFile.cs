using Walrus.Storage.Files.Backends;

namespace Walrus.Storage.Recovery;

/// <summary>A placeholder for an archived journal file. Avoids holding thousands of retained files open.</summary>
internal sealed class IdleJournalFile(string path, long length) : IJournalFile
{
    /// <inheritdoc/>
    public string Path => path;

    /// <inheritdoc/>
    public long Length => length;

    /// <inheritdoc/>
    public void Write(long position, ReadOnlySpan<byte> bytes) => throw NotOpen();

    /// <inheritdoc/>
    public void Read(long position, Span<byte> into) => throw NotOpen();

    /// <inheritdoc/>
    public void Flush() => throw NotOpen();

    /// <inheritdoc/>
    public void Dispose()
    {
        // Nothing is open.
    }

    private InvalidOperationException NotOpen() => new(
        $"'{path}' cannot be read or written: it is an archived journal file, which is not kept open.");
}
