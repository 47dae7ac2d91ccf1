namespace Walrus.Storage.Files;

/// <summary>One file as its readers see it. Positions are bytes from the start; any number of threads may read at a time.</summary>
internal interface IReadOnlyFile : IDisposable
{
    /// <summary>Where the file is, for messages.</summary>
    string Path { get; }

    /// <summary>Bytes in the file now.</summary>
    long Length { get; }

    /// <summary>Reads until <paramref name="into"/> is full or the file ends; returns the bytes read.</summary>
    int Read(long position, Span<byte> into);

    /// <summary>
    /// Whether reading this byte would not wait for the disk; true also where that cannot be asked. Never fails. Measured: <see cref="WillNeed"/> for bytes that
    /// are in the cache costs a third of reading them.
    /// </summary>
    bool IsCached(long position) => true;

    /// <summary>Lets the system read these bytes into its cache if it can. Does not wait for them, changes nothing, never fails.</summary>
    void WillNeed(long position, long bytes)
    {
    }
}

/// <summary>Reading a file whose content is known to be there.</summary>
internal static class ExactReads
{
    /// <summary>Fills <paramref name="into"/>.</summary>
    /// <exception cref="StoreCorruptException">The file ends before.</exception>
    public static void ReadExactly(this IReadOnlyFile file, long position, Span<byte> into)
    {
        int read = file.Read(position, into);
        if (read != into.Length)
        {
            throw file.Corrupt(position + read, "the file ends too early");
        }
    }

    /// <summary>The exception for damage at a byte of the file.</summary>
    public static StoreCorruptException Corrupt(this IReadOnlyFile file, long position, string reason) => new(file.Path, position, reason);
}
