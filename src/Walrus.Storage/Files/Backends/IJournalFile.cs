namespace Walrus.Storage.Files.Backends;

/// <summary>
/// A preallocated, fixed-length journal file with one writer and concurrent readers. Readers may see bytes change and must validate them.
/// </summary>
internal interface IJournalFile : IDisposable
{
    /// <summary>True on copy-on-write file systems, where overwriting preallocated blocks can fail with ENOSPC.</summary>
    bool IsCopyOnWrite => false;

    string Path { get; }

    /// <summary>Bytes in the file; fixed.</summary>
    long Length { get; }

    /// <summary>The address of the writable memory map, valid until disposal. Zero if writes must use <see cref="Write"/>.</summary>
    nint Memory => 0;

    /// <summary>Writes all of <paramref name="bytes"/>; on return the kernel has them: killing the process loses nothing.</summary>
    void Write(long position, ReadOnlySpan<byte> bytes);

    /// <summary>
    /// True if this file supports explicit writeback. Otherwise <see cref="BeginWriting"/> and <see cref="AwaitWriting"/> do nothing.
    /// </summary>
    bool CanWriteBehind => false;

    /// <summary>Starts asynchronous writeback of a range. Gives no durability guarantee.</summary>
    void BeginWriting(long position, long bytes)
    {
    }

    /// <summary>Waits for writeback of a range. Errors are reported by the next flush.</summary>
    void AwaitWriting(long position, long bytes)
    {
    }

    /// <summary>Reads exactly <paramref name="into"/>.Length bytes. Safe beside <see cref="Write"/>.</summary>
    void Read(long position, Span<byte> into);

    /// <summary>
    /// Makes durable all that was written before the call. Throws <see cref="FlushFailedException"/>, after which the file may not be
    /// flushed again.
    /// </summary>
    void Flush();

    /// <summary>True if <see cref="WriteAndFlush"/> is a single submission to the kernel.</summary>
    bool LinksFlush => false;

    /// <summary>Writes the bytes and flushes the file. Must not be retried after <see cref="FlushFailedException"/>.</summary>
    void WriteAndFlush(long position, ReadOnlySpan<byte> bytes)
    {
        Write(position, bytes);
        Flush();
    }
}
