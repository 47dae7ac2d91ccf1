namespace Walrus.Storage.Files.Backends;

/// <summary>
/// One preallocated file of the journal ring as a backend sees it: a fixed length, written in order by one thread at a time, read by any
/// number of threads while it is written. Readers may read while the bytes change under them; they check what they read.
/// </summary>
internal interface IJournalFile : IDisposable
{
    /// <summary>
    /// Whether <see cref="Write"/> may find no room although the file has all its blocks: the file system writes what is overwritten to another place.
    /// </summary>
    bool MayLackRoom => false;

    /// <summary>Where the file is, for messages.</summary>
    string Path { get; }

    /// <summary>Bytes in the file; fixed.</summary>
    long Length { get; }

    /// <summary>
    /// Where the file's bytes lie in this process's memory, valid until disposed, when storing a byte there is writing it to the file; 0 when the file must be
    /// written by <see cref="Write"/>. The caller must not store there after the disposal.
    /// </summary>
    nint Memory => 0;

    /// <summary>Writes all of <paramref name="bytes"/>; on return the kernel has them: killing the process loses nothing.</summary>
    void Write(long position, ReadOnlySpan<byte> bytes);

    /// <summary>Whether <see cref="BeginWriting"/> and <see cref="AwaitWriting"/> do anything here.</summary>
    bool CanWriteBehind => false;

    /// <summary>Has the system begin to write these bytes to the disk, and does not wait. No flush: nothing is durable for it.</summary>
    void BeginWriting(long position, long bytes)
    {
    }

    /// <summary>Waits until these bytes, which it was asked to write, are no longer on their way. Tells nothing of errors: the next flush does.</summary>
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

    /// <summary>
    /// True where <see cref="WriteAndFlush"/> is one step and not two: then a group is better handed over whole than written first.
    /// </summary>
    bool LinksFlush => false;

    /// <summary>
    /// Writes, and makes durable this and all that was written before. On return it is; after a <see cref="FlushFailedException"/> that is unknown, and the
    /// file may not be flushed again.
    /// </summary>
    void WriteAndFlush(long position, ReadOnlySpan<byte> bytes)
    {
        Write(position, bytes);
        Flush();
    }
}
