namespace Walrus.Storage.Files;

/// <summary>Stands for a file that does not exist, and reads as an empty one.</summary>
internal sealed class MissingFile(string path) : IReadOnlyFile
{
    public string Path => path;

    public long Length => 0;

    public int Read(long position, Span<byte> into) => 0;

    public void Dispose()
    {
        // Nothing is open.
    }
}
