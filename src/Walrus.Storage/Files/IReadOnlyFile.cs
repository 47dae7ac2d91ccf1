namespace Walrus.Storage.Files;

/// <summary>A file that supports concurrent positioned reads.</summary>
internal interface IReadOnlyFile : IDisposable
{
    string Path { get; }

    long Length { get; }

    /// <summary>Reads until <paramref name="into"/> is full or the file ends; returns the bytes read.</summary>
    int Read(long position, Span<byte> into);

    /// <summary>
    /// True if the byte at <paramref name="position"/> is in the page cache, or if the OS cannot report whether it is. Callers use this to
    /// skip needless <see cref="WillNeed"/> calls.
    /// </summary>
    bool IsCached(long position) => true;

    /// <summary>Hints that the OS should prefetch a range. Never blocks or throws.</summary>
    void WillNeed(long position, long bytes)
    {
    }
}

internal static class ExactReads
{
    /// <summary>Fills <paramref name="into"/>.</summary>
    /// <exception cref="StoreCorruptException">The file is too short.</exception>
    public static void ReadExactly(this IReadOnlyFile file, long position, Span<byte> into)
    {
        int read = file.Read(position, into);
        if (read != into.Length)
        {
            throw file.Corrupt(position + read, "unexpected end of file");
        }
    }

    public static StoreCorruptException Corrupt(this IReadOnlyFile file, long position, string reason) => new(file.Path, position, reason);
}
